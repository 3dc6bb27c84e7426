package io.tenure.config;

import io.tenure.protocol.HostPort;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The settings of the Redis listeners ({@code redis}). A port of 0 means that the listener is off.
 *
 * @param port the listener that forwards commands to the leader
 * @param clusterPort the listener that redirects Redis Cluster clients to the leader
 * @param optional whether the node starts without a listener whose port it cannot bind
 * @param timeoutMillis the time after which a command fails with an error
 * @param readOnlyStalenessMillis how stale a GET after READONLY may be; 0 makes it linearizable
 * @param databases the key prefix of each database number
 * @param keyspaceNotifications whether clients can subscribe to changes of keys
 * @param scripts whether Lua scripts run; the recognized lock scripts work either way
 * @param scriptMillisMax how long one script may run, not counting its waits for keys
 * @param scriptMemoryBytesMax how much memory the Lua values of one script may use
 */
public record SettingsRedis(
        int port,
        int clusterPort,
        String bindAddress,
        boolean optional,
        ByTiming<Integer> timeoutMillis,
        int readOnlyStalenessMillis,
        Map<Integer, String> databases,
        boolean keyspaceNotifications,
        boolean scripts,
        int scriptMillisMax,
        int scriptMemoryBytesMax) {
    private static final int HOUR_MILLIS = 3_600_000;

    private static final List<String> DATABASE_NUMBERS =
            IntStream.range(0, 16).mapToObj(Integer::toString).toList();
    private static final Pattern PREFIX = Pattern.compile("[!-~]{1,64}");

    static SettingsRedis read(SettingsSection section, SettingsPorts ports, Settings.Profile profile) {
        return new SettingsRedis(
                ports.read(section, "port"),
                ports.read(section, "clusterPort"),
                SettingsPorts.bindAddress(section),
                section.bool("optional", false),
                ByTiming.read(
                        profile, each -> section.whole("timeoutMillis", defaultTimeoutMillis(each), 100, HOUR_MILLIS)),
                section.whole("readOnlyStalenessMillis", 0, 0, HOUR_MILLIS),
                readDatabases(section.section("databases", DATABASE_NUMBERS, "a key prefix for any of the numbers ")),
                section.bool("keyspaceNotifications", true),
                section.bool("scripts", true),
                section.whole("scriptMillisMax", 1_000, 10, 60_000),
                section.bytes("scriptMemoryBytesMax", 64 << 20, 8 << 20, 1 << 30));
    }

    /**
     * Returns a command timeout that outlasts a failover. On a LAN, it is also below the 2 s after which Jedis resends
     * a command.
     */
    private static int defaultTimeoutMillis(Settings.Profile profile) {
        return switch (profile) {
            case AUTO, LAN -> 1_500;
            case GEO -> 5_000;
            case ASSIGNMENT -> 15_000;
        };
    }

    private static Map<Integer, String> readDatabases(SettingsSection section) {
        Map<Integer, String> prefixes = new TreeMap<>();
        for (String number : DATABASE_NUMBERS.stream().filter(section::has).toList()) {
            String prefix = section.matching(
                    number, true, PREFIX, "1 to 64 ASCII characters without spaces, such as \"cache:\"");
            prefixes.forEach((other, taken) -> {
                if (prefix.startsWith(taken) || taken.startsWith(prefix)) {
                    throw section.refuse(
                            number,
                            prefix,
                            "it overlaps the prefix of database " + other + ", so FLUSHDB would delete keys of both",
                            "a prefix that does not start with another, and that no other starts with");
                }
            });
            prefixes.put(Integer.valueOf(number), prefix);
        }
        return Collections.unmodifiableMap(prefixes);
    }

    /** Where to listen for plain clients, if anywhere. */
    public Optional<HostPort> bind() {
        return port == SettingsPorts.OFF ? Optional.empty() : Optional.of(new HostPort(bindAddress, port));
    }

    /** Where to listen for cluster clients, if anywhere. */
    public Optional<HostPort> clusterBind() {
        return clusterPort == SettingsPorts.OFF
                ? Optional.empty()
                : Optional.of(new HostPort(bindAddress, clusterPort));
    }

    String summary() {
        return bind().map(address -> "Redis on " + address).orElse("no Redis port")
                + clusterBind().map(address -> ", Redis Cluster on " + address).orElse("");
    }
}
