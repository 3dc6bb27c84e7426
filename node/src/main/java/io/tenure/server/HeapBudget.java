package io.tenure.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.tenure.config.SettingsLimits;
import io.tenure.kv.store.MemoryBounds;
import java.lang.management.ManagementFactory;

/**
 * How the JVM's heap is shared out. Keys and values get what is left of three quarters once the entries kept for slow peers, the table
 * of sessions, and all that has a limit of its own have had theirs; a quarter is for the collector to work in, and for watches, which take 20 MiB at most.
 */
public final class HeapBudget {
    /** Code, queues, buffers, what a snapshot is written from: what a node takes though it holds nothing, and twice that. */
    private static final long REST_BYTES = 16 << 20;

    /** Of the heap, for what is known of sessions; a snapshot that is written may keep as much, and so may one that is received. */
    private static final int SESSIONS_SHARE = 32;

    /** However much the others may take, as they seldom do. */
    private static final int DATA_SHARE_MIN = 4;

    /** Of the direct memory. The rest is for peers, the queue of requests and the disk. */
    private static final int CLIENTS_DIRECT_SHARE = 4;

    /** Of the heap: half of the quarter that keys and values never get. */
    private static final int CLIENTS_HEAP_SHARE = 8;

    private HeapBudget() {}

    /** What keys and values may take in this JVM. */
    static MemoryBounds forData(SettingsLimits limits) {
        return forData(bytes(), regionBytes(), limits.logWindowBytesMax());
    }

    /** The same in any JVM. */
    static MemoryBounds forData(long heapBytes, int regionBytes, long logWindowBytesMax) {
        long others = REST_BYTES + 3 * heapBytes / SESSIONS_SHARE + logWindowBytesMax;
        long left = heapBytes / 4 * 3 - others;
        return new MemoryBounds(Math.max(heapBytes / DATA_SHARE_MIN, left), heapBytes / 4 * 3, regionBytes);
    }

    /** Request numbers that may be remembered, of all sessions together. */
    public static long numbersMax() {
        return bytes() / SESSIONS_SHARE / Long.BYTES;
    }

    /** The budget for clients. It may be used on the heap or off it, so it has to fit both. */
    static long bytesHeldByClientsMax() {
        HotSpotDiagnosticMXBean machine = machine();
        long set = machine == null
                ? 0
                : Long.parseLong(machine.getVMOption("MaxDirectMemorySize").getValue());
        return Math.min((set == 0 ? bytes() : set) / CLIENTS_DIRECT_SHARE, bytes() / CLIENTS_HEAP_SHARE);
    }

    /** What to do if keys and values don't fit. */
    public static String tooSmall() {
        return "the keys and values do not fit in the heap of " + (bytes() >> 20)
                + " MiB. Restart this node with a larger heap (-Xmx), as large as that of the other members";
    }

    private static long bytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** G1 gives an array of half a region or more whole regions; other collectors have none. */
    private static int regionBytes() {
        HotSpotDiagnosticMXBean machine = machine();
        boolean regions = machine != null
                && Boolean.parseBoolean(machine.getVMOption("UseG1GC").getValue());
        return regions
                ? Integer.parseInt(machine.getVMOption("G1HeapRegionSize").getValue())
                : 0;
    }

    /** Null in a JVM of another kind. */
    private static HotSpotDiagnosticMXBean machine() {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }
}
