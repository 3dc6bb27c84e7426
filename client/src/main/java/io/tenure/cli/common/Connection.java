package io.tenure.cli.common;

import io.tenure.client.ClientInternals;
import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.security.Credentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Chooses the cluster's addresses, and keeps the client from one line of a shell to the next. */
public final class Connection implements AutoCloseable {
    public static final String VARIABLE = "TENURE_CLUSTER";
    static final String ID_VARIABLE = "TENURE_CLUSTER_ID";
    static final String LOCAL_ADDRESSES = "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202";

    /** The value of the environment variable; null if it is not set. */
    private final String variable;

    private boolean usesVariable;
    private boolean wantsReserve;
    private boolean usesReserve;
    private TenureClient client;
    /** The options requested for the current client, without the cluster ID inherited from the previous client. */
    private ClientOptions requested;

    Connection(String variable) {
        this.variable = variable;
    }

    /**
     * Returns a client with these options. A new client for the same addresses keeps the cluster and the session of the
     * previous one.
     *
     * @param option the value of {@code --cluster}, or null
     * @param clusterId the cluster to pin, or null
     * @throws IllegalArgumentException if the addresses, the timeout or the files of the credentials are invalid
     */
    TenureClient client(String option, String clusterId, Duration timeout, Credentials credentials) {
        // Loading the native transport takes longer than it can save in one command.
        ClientOptions wanted = addresses(option).withTimeout(timeout).withNativeTransport(false);
        wanted = clusterId == null ? wanted : wanted.withClusterId(clusterId);
        if (client == null) {
            client = connect(wanted, credentials);
        } else if ((wantsReserve && !usesReserve)
                || !wanted.equals(requested)
                || !credentials.equals(client.credentials())) {
            boolean continues = requested.addresses().equals(wanted.addresses())
                    && requested.clusterId().equals(wanted.clusterId());
            long seen = continues ? client.sessionIndex() : 0;
            ClientOptions options =
                    continues ? client.clusterId().map(wanted::withClusterId).orElse(wanted) : wanted;
            TenureClient next = connect(options, credentials); // If this fails, the shell keeps its client.
            client.close();
            client = next;
            client.continueSession(seen);
        }
        requested = wanted;
        return client;
    }

    private TenureClient connect(ClientOptions options, Credentials credentials) {
        TenureClient connected = wantsReserve
                ? ClientInternals.connectAsOperator(options, credentials)
                : TenureClient.connect(options, credentials);
        usesReserve = wantsReserve;
        return connected;
    }

    /** Lets all later clients use the connections that nodes reserve for operators. */
    public void useReserve() {
        wantsReserve = true;
    }

    /** The client of the last command that needed one. */
    Optional<TenureClient> current() {
        return Optional.ofNullable(client);
    }

    /** The global options with which another command gets the cluster and the identity of the current client. */
    List<String> options() {
        List<String> words = new ArrayList<>();
        String addresses = String.join(",", requested.addresses());
        if (variable != null || !addresses.equals(LOCAL_ADDRESSES)) {
            words.addAll(List.of("--cluster", addresses));
        }
        requested.clusterId().ifPresent(id -> words.addAll(List.of("--cluster-id", id)));
        BiConsumer<String, Optional<Path>> addFile = (option, file) -> file.ifPresent(
                path -> words.addAll(List.of(option, path.toAbsolutePath().toString())));
        addFile.accept("--ca", client.credentials().ca());
        addFile.accept("--cert", client.credentials().certificate());
        addFile.accept("--key", client.credentials().key());
        addFile.accept("--token-file", client.credentials().tokenFile());
        return words;
    }

    private ClientOptions addresses(String option) {
        usesVariable = option == null && variable != null;
        if (!usesVariable) {
            return ClientOptions.of(option == null ? LOCAL_ADDRESSES : option);
        }
        if (variable.isBlank()) {
            // A script that failed to set the variable must not write to whichever cluster runs on this machine.
            throw new IllegalArgumentException(VARIABLE + " is empty; set it to host:port,host:port or unset it");
        }
        try {
            return ClientOptions.of(variable);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(VARIABLE + " is invalid: " + e.getMessage(), e);
        }
    }

    /**
     * A suffix for errors, because the user may not know that the variable is set. It is empty if the variable was not
     * used.
     */
    public String origin() {
        return usesVariable ? " (addresses from " + VARIABLE + ")" : "";
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
