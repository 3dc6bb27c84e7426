package io.tenure.config;

import io.tenure.protocol.Limits;

/**
 * The limits that an operator may set. Sizes may be written with KiB, MiB or GiB.
 *
 * @param connectionsMax the number of client connections
 * @param tunnelsMax the number of connections that the node carries from clients to members; 0 allows none
 * @param clientRingBytes the request queue from the network to the core; enlarged to fit eight of the largest requests
 * @param sessionsMax the number of client sessions remembered
 * @param requestWindow how many request numbers of a session may be in flight
 * @param outstandingRequestsMax the requests in flight in the node; further ones get BUSY
 * @param outstandingPerConnectionMax the requests in flight on one connection; at this limit, reading pauses
 * @param peerQueueBytesMax the bytes queued for one peer; further messages are dropped
 * @param batchBytesMax the bytes of entries in one message to a peer; a larger entry is sent alone
 * @param inflightBytesMax the bytes of entries sent to a peer and not yet durable there
 * @param uncommittedBytesMax the bytes of uncommitted entries; further writes get BUSY
 * @param logWindowBytesMax the memory, including overhead, for entries cached for lagging peers
 * @param segmentBytes the size at which logs.txt is rolled
 * @param diskDeadlineMillis the age of the oldest pending write at which the disk counts as stalled
 * @param diskReserveBytes the disk space reserved for term, vote and leases; with less free, writes are refused
 * @param dataBytesMax the quota of the data directory, including the reserve, or {@link #NO_QUOTA}
 */
public record SettingsLimits(
        int keyBytesMax,
        int valueBytesMax,
        int connectionsMax,
        int tunnelsMax,
        int clientRingBytes,
        int sessionsMax,
        int requestWindow,
        int outstandingRequestsMax,
        int outstandingPerConnectionMax,
        int peerQueueBytesMax,
        int batchBytesMax,
        long inflightBytesMax,
        long uncommittedBytesMax,
        long logWindowBytesMax,
        long segmentBytes,
        long diskDeadlineMillis,
        long diskReserveBytes,
        long dataBytesMax) {

    /** With more uncommitted keys than this, a new leader's lease covers no key. It is not configurable. */
    public static final int LIMBO_KEYS_MAX = 10_000;

    static final int CONNECTIONS_MAX = 10_000;
    static final int TUNNELS_MAX = 2_500;
    static final int CLIENT_RING_BYTES = 16 << 20;
    static final int SESSIONS_MAX = 10_000;
    static final int REQUEST_WINDOW = 4096;
    /** The highest allowed limit on requests in flight. The response queue holds four times as many. */
    public static final int OUTSTANDING_REQUESTS_HIGHEST = 65_536;

    static final int OUTSTANDING_REQUESTS_MAX = OUTSTANDING_REQUESTS_HIGHEST;
    static final int OUTSTANDING_PER_CONNECTION_MAX = 8192;
    static final int PEER_QUEUE_BYTES_MAX = 64 << 20;
    static final int BATCH_BYTES_MAX = 1 << 20;
    static final long INFLIGHT_BYTES_MAX = 8 << 20;
    static final long UNCOMMITTED_BYTES_MAX = 64 << 20;
    static final long LOG_WINDOW_BYTES_MAX = 16 << 20;
    static final long SEGMENT_BYTES = 64 << 20;
    static final int DISK_DEADLINE_MILLIS = 3000;
    static final long DISK_RESERVE_BYTES = 64 << 20;

    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final long GIB = 1L << 30;

    /** The value for "no disk quota", which is more bytes than any disk has. */
    public static final long NO_QUOTA = 1024 * 1024 * GIB;

    /** A byte of a key or value takes up to six in its log line, when written as an escape. */
    private static final int ESCAPED_BYTES_MAX = 6;

    /** What a log line holds besides key and value. */
    private static final int LINE_REST_BYTES_MAX = 64;

    static SettingsLimits read(SettingsSection section) {
        SettingsLimits limits = new SettingsLimits(
                section.bytes("keyBytesMax", Limits.KEY_BYTES_MAX, 1, Limits.KEY_BYTES_MAX),
                section.bytes("valueBytesMax", Limits.VALUE_BYTES_MAX_DEFAULT, 1, Limits.VALUE_BYTES_MAX_HIGHEST),
                section.whole("connectionsMax", CONNECTIONS_MAX, 1, 100_000),
                section.whole("tunnelsMax", TUNNELS_MAX, 0, 25_000),
                section.bytes("clientRingBytes", CLIENT_RING_BYTES, 64 * KIB, 512 * MIB),
                section.whole("sessionsMax", SESSIONS_MAX, 1, 1_000_000),
                section.whole("requestWindow", REQUEST_WINDOW, 1, 65_536),
                section.whole("outstandingRequestsMax", OUTSTANDING_REQUESTS_MAX, 1, OUTSTANDING_REQUESTS_HIGHEST),
                section.whole(
                        "outstandingPerConnectionMax", OUTSTANDING_PER_CONNECTION_MAX, 1, OUTSTANDING_REQUESTS_HIGHEST),
                section.bytes("peerQueueBytesMax", PEER_QUEUE_BYTES_MAX, MIB, 512 * MIB),
                section.bytes("batchBytesMax", BATCH_BYTES_MAX, KIB, 32 * MIB),
                section.bytes("inflightBytesMax", INFLIGHT_BYTES_MAX, KIB, GIB),
                section.bytes("uncommittedBytesMax", UNCOMMITTED_BYTES_MAX, KIB, 4 * GIB),
                section.bytes("logWindowBytesMax", LOG_WINDOW_BYTES_MAX, KIB, 4 * GIB),
                section.bytes("segmentBytes", SEGMENT_BYTES, 4 * KIB, 64 * GIB),
                section.whole("diskDeadlineMillis", DISK_DEADLINE_MILLIS, 100, 600_000),
                section.bytes("diskReserveBytes", DISK_RESERVE_BYTES, 64 * KIB, 64 * GIB),
                section.bytes("dataBytesMax", NO_QUOTA, MIB, NO_QUOTA));
        limits.check(section);
        return limits;
    }

    /** The longest line that an entry can have in logs.txt, in bytes. */
    long lineBytesMax() {
        return (long) ESCAPED_BYTES_MAX * (keyBytesMax + valueBytesMax) + LINE_REST_BYTES_MAX;
    }

    String summary() {
        return "limits: keyBytesMax " + keyBytesMax + ", valueBytesMax " + SettingsSection.inBytes(valueBytesMax)
                + ", connectionsMax " + connectionsMax
                + ", tunnelsMax " + tunnelsMax
                + ", clientRingBytes " + SettingsSection.inBytes(clientRingBytes)
                + ", sessionsMax " + sessionsMax
                + ", requestWindow " + requestWindow
                + ", outstandingRequestsMax " + outstandingRequestsMax
                + ", outstandingPerConnectionMax " + outstandingPerConnectionMax
                + ", peerQueueBytesMax " + SettingsSection.inBytes(peerQueueBytesMax)
                + ", batchBytesMax " + SettingsSection.inBytes(batchBytesMax)
                + ", inflightBytesMax " + SettingsSection.inBytes(inflightBytesMax)
                + ", uncommittedBytesMax " + SettingsSection.inBytes(uncommittedBytesMax)
                + ", logWindowBytesMax " + SettingsSection.inBytes(logWindowBytesMax)
                + ", segmentBytes " + SettingsSection.inBytes(segmentBytes)
                + ", diskDeadlineMillis " + diskDeadlineMillis
                + ", diskReserveBytes " + SettingsSection.inBytes(diskReserveBytes)
                + (dataBytesMax == NO_QUOTA ? "" : ", dataBytesMax " + SettingsSection.inBytes(dataBytesMax));
    }

    private void check(SettingsSection section) {
        checkPair(section, "batchBytesMax", batchBytesMax, "inflightBytesMax", inflightBytesMax, GIB);
        checkPair(
                section,
                "outstandingPerConnectionMax",
                outstandingPerConnectionMax,
                "outstandingRequestsMax",
                outstandingRequestsMax,
                OUTSTANDING_REQUESTS_HIGHEST);
        checkLine(section, "uncommittedBytesMax", uncommittedBytesMax, 4 * GIB);
        checkLine(section, "peerQueueBytesMax", peerQueueBytesMax, 512 * MIB);
        if (peerQueueBytesMax < batchBytesMax) {
            checkPair(section, "batchBytesMax", batchBytesMax, "peerQueueBytesMax", peerQueueBytesMax, 512 * MIB);
        }
        if (dataBytesMax <= diskReserveBytes) {
            String reserve = SettingsSection.inBytes(diskReserveBytes);
            throw section.refuse(
                    "dataBytesMax",
                    SettingsSection.inBytes(dataBytesMax),
                    "it leaves no space beyond diskReserveBytes " + reserve,
                    "more than " + reserve);
        }
    }

    /**
     * Checks that one setting does not exceed another. The error names the one that the file sets, preferring the upper
     * one.
     */
    private static void checkPair(
            SettingsSection section, String smaller, long smallerValue, String larger, long largerValue, long max) {
        if (smallerValue <= largerValue) {
            return;
        }
        boolean bytes = larger.contains("Bytes");
        String small = bytes ? SettingsSection.inBytes(smallerValue) : Long.toString(smallerValue);
        String large = bytes ? SettingsSection.inBytes(largerValue) : Long.toString(largerValue);
        if (section.has(larger)) {
            String allowed = small + ".." + (bytes ? SettingsSection.inBytes(max) : Long.toString(max));
            throw section.refuse(larger, large, "less than " + smaller + " " + small, allowed);
        }
        throw section.refuse(smaller, small, "more than " + larger + " " + large, "up to " + large);
    }

    /** The limit must fit the log line of the largest value, or such a write could never succeed. */
    private void checkLine(SettingsSection section, String key, long value, long max) {
        if (value >= lineBytesMax()) {
            return;
        }
        String need = "the largest write may need " + lineBytesMax() + " bytes";
        if (section.has(key)) {
            throw section.refuse(
                    key, SettingsSection.inBytes(value), need, lineBytesMax() + ".." + SettingsSection.inBytes(max));
        }
        long fits = (value - LINE_REST_BYTES_MAX) / ESCAPED_BYTES_MAX - keyBytesMax;
        throw section.refuse(
                "valueBytesMax",
                SettingsSection.inBytes(valueBytesMax),
                need + ", more than " + key + " " + SettingsSection.inBytes(value),
                "1.." + fits);
    }
}
