package io.tenure.protocol;

import io.tenure.protocol.proto.NodeStatus;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The names and readers of the metrics in a node's status, which travel as a list. The names are part of the wire
 * protocol. Any of them may be missing: the previous version may report fewer, and secured nodes report none to callers
 * without the monitor role. Any thread.
 */
public final class NamedNumbers {
    public static final String CA_EXPIRES_SECONDS = "caExpiresSeconds";
    public static final String CERTIFICATE_EXPIRES_SECONDS = "certificateExpiresSeconds";
    public static final String CHECK_AGE_MILLIS = "checkAgeMillis";
    public static final String CHECK_DIFFERED_AT_INDEX = "checkDifferedAtIndex";
    public static final String CHECK_DIFFERENCES = "checkDifferences";
    public static final String CHECK_DIFFERENT = "checkDifferent";
    public static final String CHECK_EQUAL = "checkEqual";
    public static final String CHECK_INDEX = "checkIndex";
    public static final String CHECK_NOT_CHECKED = "checkNotChecked";
    public static final String AWAITS_INIT = "awaitsInit";
    public static final String DATA_BYTES = "dataBytes";
    public static final String DATA_BYTES_MAX = "dataBytesMax";
    public static final String DUMP_ERRORS = "dumpErrors";
    public static final String EXPIRING_KEYS = "expiringKeys";
    public static final String KEPT_KEYS = "keptKeys";
    public static final String FORMAT = "format";
    public static final String HELD_BYTES = "heldBytes";
    public static final String HISTORY_BYTES = "historyBytes";
    public static final String HISTORY_BYTES_MAX = "historyBytesMax";
    public static final String HISTORY_OLDEST_MILLIS = "historyOldestMillis";
    public static final String HISTORY_OLDEST_REVISION = "historyOldestRevision";
    public static final String GEO_TIMING = "geoTiming";
    public static final String KEYS = "keys";
    public static final String PLAINTEXT_CONNECTIONS = "plaintextConnections";
    public static final String QUORUM_READS = "quorumReads";
    public static final String READ_LEASE = "readLease";
    public static final String REFUSED = "refused";
    public static final String REFUSED_LINKS = "refusedLinks";
    public static final String REJOINING = "rejoining";
    public static final String TLS_CONNECTIONS = "tlsConnections";
    public static final String TLS_HANDSHAKES = "tlsHandshakes";
    public static final String SCRUB_PASSES = "scrubPasses";
    public static final String SECURITY_STAGE = "securityStage";
    public static final String WATCHERS = "watchers";

    /** The start of a name, which ends with the user whose certificate expires first among the connected clients. */
    public static final String CLIENT_CERTIFICATE_EXPIRES_SECONDS_OF = "clientCertificateExpiresSeconds:";

    /** The start of a name, which ends with the host that the node's etcd port announces. */
    public static final String ETCD_PORT_OF = "etcdPort:";

    /** The start of a name, which ends with the profile in the node's own settings, such as {@code auto}. */
    public static final String PROFILE_OF = "profile:";

    /** What a running node reports about its ability to vote. */
    public enum Voting {
        ABLE,
        /** It has lost its data, and has not caught up yet. */
        REJOINING,
        /** Its peers refuse its data directory. */
        REFUSED,
        /** It does not say, so it may be in any of the other states. */
        UNREPORTED
    }

    /** The result of a consistency check. The last three components count members. */
    public record Check(long ageMillis, long index, long equal, long different, long notChecked) {}

    private NamedNumbers() {}

    /** Returns the numbers by name. For a repeated name the last value wins, as in a protobuf map. */
    public static SortedMap<String, Long> of(NodeStatus status) {
        SortedMap<String, Long> numbers = new TreeMap<>();
        status.getNumbersList().forEach(number -> numbers.put(number.getName(), number.getValue()));
        return numbers;
    }

    /** Whether a node reports the setting {@code quorumReads}. */
    public static boolean hasQuorumReads(Map<String, Long> numbers) {
        return numbers.getOrDefault(QUORUM_READS, 0L) != 0;
    }

    /**
     * Returns the profile in a node's own settings, or empty if the node does not say. With any profile but
     * {@code auto}, the timing in its status is that of its settings.
     */
    public static Optional<String> profile(Map<String, Long> numbers) {
        return numbers.keySet().stream()
                .filter(name -> name.startsWith(PROFILE_OF))
                .findAny()
                .map(name -> name.substring(PROFILE_OF.length()));
    }

    /** Returns the profile whose timing a node has chosen or is fixed to, or empty if the node does not say. */
    public static Optional<String> profileInForce(Map<String, Long> numbers) {
        String chosen = numbers.getOrDefault(GEO_TIMING, 0L) != 0 ? "geo" : "lan";
        return profile(numbers).map(own -> own.equals("auto") ? chosen : own);
    }

    /** Returns the address that a node's etcd port announces, or empty if it has none. */
    public static Optional<String> etcdAddress(Map<String, Long> numbers) {
        return address(numbers, ETCD_PORT_OF);
    }

    /** Returns the start of a name, which ends with the host that another member last announced for its etcd port. */
    public static String etcdPortOf(int node) {
        return "etcdPortOfNode" + node + ':';
    }

    /** Returns the address that another member last announced to this node, or empty if there is none. */
    public static Optional<String> etcdAddress(Map<String, Long> numbers, int node) {
        return address(numbers, etcdPortOf(node));
    }

    private static Optional<String> address(Map<String, Long> numbers, String prefix) {
        return numbers.entrySet().stream()
                .filter(number -> number.getKey().startsWith(prefix))
                .findAny()
                .map(port -> new HostPort(
                                port.getKey().substring(prefix.length()),
                                port.getValue().intValue())
                        .toString());
    }

    /** Returns the start of a URL of a node's etcd port, which has TLS if the node has a certificate. */
    public static String etcdScheme(Map<String, Long> numbers) {
        return numbers.containsKey(CERTIFICATE_EXPIRES_SECONDS) ? "https://" : "http://";
    }

    /** Whether the node has no data, and waits for {@code kv init}. */
    public static boolean awaitsInit(Map<String, Long> numbers) {
        return numbers.getOrDefault(AWAITS_INIT, 0L) != 0;
    }

    /** Whether the node has lost its data, or a handshake with a peer has been refused, so that its links are down. */
    public static boolean isRefused(Map<String, Long> numbers) {
        return numbers.getOrDefault(REFUSED, 0L) != 0 || numbers.getOrDefault(REFUSED_LINKS, 0L) != 0;
    }

    public static Voting voting(Map<String, Long> numbers) {
        if (numbers.getOrDefault(REFUSED, 0L) != 0) {
            return Voting.REFUSED;
        }
        Long rejoining = numbers.get(REJOINING);
        if (rejoining == null) {
            return Voting.UNREPORTED;
        }
        return rejoining == 0 ? Voting.ABLE : Voting.REJOINING;
    }

    /** Returns the latest consistency check that any of these nodes has seen. */
    public static Optional<Check> lastCheck(Stream<Map<String, Long>> nodes) {
        return nodes.filter(numbers -> numbers.getOrDefault(CHECK_AGE_MILLIS, -1L) >= 0)
                .map(numbers -> new Check(
                        numbers.get(CHECK_AGE_MILLIS),
                        numbers.getOrDefault(CHECK_INDEX, 0L),
                        numbers.getOrDefault(CHECK_EQUAL, 0L),
                        numbers.getOrDefault(CHECK_DIFFERENT, 0L),
                        numbers.getOrDefault(CHECK_NOT_CHECKED, 0L)))
                .min(Comparator.comparingLong(Check::ageMillis));
    }
}
