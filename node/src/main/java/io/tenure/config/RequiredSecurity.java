package io.tenure.config;

import io.tenure.protocol.HostPort;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refuses to give away data without authentication, unless the settings ask for that with {@code security: none}. */
public final class RequiredSecurity {
    private RequiredSecurity() {}

    /**
     * Throws a {@link SettingsException} if the settings lack {@code security}, and a port listens beyond loopback. It
     * may look up host names, and one that does not resolve counts as beyond loopback.
     */
    public static void checkPorts(Settings settings) {
        if (isDecided(settings)) {
            return;
        }
        Stream<HostPort> optional = Stream.of(
                        settings.redis().bind(),
                        settings.redis().clusterBind(),
                        settings.http().bind(),
                        settings.etcd().bind())
                .flatMap(Optional::stream);
        Optional<HostPort> exposed = Stream.concat(Stream.of(settings.clientBind(), settings.peerBind()), optional)
                .filter(address -> !isLoopback(address))
                .findFirst();
        if (exposed.isPresent()) {
            throw refusal(settings, "anyone who can reach " + exposed.get() + " could read and write every key");
        }
    }

    /** For a cluster that has users. Throws a {@link SettingsException} if the settings lack {@code security}. */
    public static void checkForUsers(Settings settings) {
        if (!isDecided(settings)) {
            throw refusal(settings, "the cluster has users, whose keys anyone could read and write without a token");
        }
    }

    /** Whether only this machine can reach a port with this address. It may look up a host name. */
    public static boolean isLoopback(HostPort address) {
        InetAddress host = address.resolve().getAddress();
        return host != null && host.isLoopbackAddress();
    }

    private static boolean isDecided(Settings settings) {
        return settings.security().isPresent() || settings.declinesSecurity();
    }

    private static SettingsException refusal(Settings settings, String danger) {
        String hosts = settings.members().stream()
                .flatMap(member ->
                        Stream.of(member.client().host(), member.peer().host()))
                .distinct()
                .collect(Collectors.joining(","));
        String own = "certs/" + settings.self().client().host().toLowerCase(Locale.ROOT);
        return new SettingsException(String.join(
                "\n",
                settings.source().fileName() + ": security is missing, and " + danger + ". Choose one of these:",
                "- To use TLS and authentication, create the certificates of all nodes once, on your own machine:",
                "      tenure certs --out certs --realm " + settings.clusterId() + " --nodes " + hosts,
                "  Copy ca.pem and each node's two files into a directory certs next to its settings, and add this line:",
                "      security: {ca: certs/ca.pem, certificate: " + own + ".pem, key: " + own + ".key}",
                "  If other members already run without TLS, see docs/security.md#secure-a-running-cluster.",
                "- If everyone who can reach this node may read and write every key, add this line:",
                "      security: none"));
    }
}
