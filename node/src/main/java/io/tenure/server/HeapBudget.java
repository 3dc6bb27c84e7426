package io.tenure.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import io.tenure.config.Settings;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.replica.Replica;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Divides the memory of a process. A quarter of the heap is for the garbage collector, clients and watches. The
 * replicas share the rest equally, and each gives its keys and values what its log window, session table and buffers
 * leave.
 *
 * @param directBytes the limit on direct memory
 * @param regionBytes the size of G1's regions, which large arrays occupy whole; 0 for other collectors
 */
public record HeapBudget(long heapBytes, long directBytes, int regionBytes) {
    /** Twice what an empty replica uses for code, queues and buffers. */
    private static final long OVERHEAD_BYTES = 16 << 20;

    /**
     * The session table gets 1/32 of a replica's memory. A snapshot that is being written and one that is being
     * received may each hold as much. A leader receives no snapshot, and uses up to half of that share for the hashes
     * of writes, and the other half for its notes of renewals.
     */
    private static final int SESSIONS_SHARE = 32;

    /** The data always gets at least a quarter, because the other consumers of memory seldom reach their limits. */
    private static final int DATA_SHARE_MIN = 4;

    /** Past versions of keys get 1/16 of a replica's memory, and a setting may give them up to a third. */
    private static final int VERSIONS_SHARE = 16;

    private static final int VERSIONS_SHARE_MAX = 3;

    /** Clients get a quarter of the direct memory. The rest is for peers and the disk. */
    private static final int CLIENTS_DIRECT_SHARE = 4;

    private static final int CLIENTS_HEAP_SHARE = 8;

    public static HeapBudget ofThisJvm() {
        return of(
                Runtime.getRuntime().maxMemory(),
                () -> ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class));
    }

    static HeapBudget of(long heapBytes, Supplier<HotSpotDiagnosticMXBean> jvm) {
        long directBytes = Long.parseLong(option(jvm, "MaxDirectMemorySize", "0"));
        boolean isG1 = Boolean.parseBoolean(option(jvm, "UseG1GC", "false"));
        return new HeapBudget(
                heapBytes,
                directBytes == 0 ? heapBytes : directBytes,
                isG1 ? Integer.parseInt(option(jvm, "G1HeapRegionSize", "0")) : 0);
    }

    private static String option(Supplier<HotSpotDiagnosticMXBean> jvm, String name, String otherwise) {
        try {
            return Optional.ofNullable(jvm.get())
                    .map(bean -> bean.getVMOption(name))
                    .map(VMOption::getValue)
                    .orElse(otherwise);
        } catch (IllegalArgumentException | UnsupportedOperationException e) {
            return otherwise; // Other JVMs, such as OpenJ9, do not have HotSpot's options.
        }
    }

    /**
     * The request queue takes its memory only as it is used, so the JVM would not notice at startup that it is too
     * large.
     */
    void requireRoomForQueue(Settings settings) {
        long bytes = Replica.requestQueueBytes(settings.limits());
        if (bytes >= directBytes) {
            throw settings.source()
                    .refuse(
                            "limits",
                            "a request queue of " + (bytes >> 20) + " MiB",
                            "the JVM has only " + (directBytes >> 20) + " MiB of direct memory",
                            "a smaller clientRingBytes or valueBytesMax, or a larger -Xmx or -XX:MaxDirectMemorySize");
        }
    }

    /**
     * Returns the memory limits for each replica. Past versions of keys, for the etcd port, reduce the data's share.
     */
    public MemoryBounds forReplica(int replicas, Settings settings) {
        long logWindowBytesMax = settings.limits().logWindowBytesMax();
        if (!settings.etcd().isOn()) {
            return forReplica(replicas, logWindowBytesMax);
        }
        long bytes = heapBytes / replicas;
        long versionBytesMax = settings.etcd().versionBytesMax().orElse(bytes / VERSIONS_SHARE);
        if (versionBytesMax > bytes / VERSIONS_SHARE_MAX) {
            throw settings.source()
                    .refuse(
                            "etcd.versionBytesMax",
                            (versionBytesMax >> 20) + " MiB",
                            "it is more than a third of the heap",
                            "auto, up to " + ((bytes / VERSIONS_SHARE_MAX) >> 20) + " MiB, or a larger -Xmx");
        }
        return forReplica(replicas, logWindowBytesMax, versionBytesMax).withVersionBytesMax(versionBytesMax);
    }

    /** Returns the memory limits for each replica without an etcd port. */
    public MemoryBounds forReplica(int replicas, long logWindowBytesMax) {
        return forReplica(replicas, logWindowBytesMax, 0);
    }

    private MemoryBounds forReplica(int replicas, long logWindowBytesMax, long versionBytesMax) {
        long bytes = heapBytes / replicas;
        long heldBytesMax = bytes / 4 * 3 - versionBytesMax;
        long otherBytes = OVERHEAD_BYTES + 3 * bytes / SESSIONS_SHARE + logWindowBytesMax;
        return new MemoryBounds(
                Math.max(bytes / DATA_SHARE_MIN, heldBytesMax - otherBytes),
                heldBytesMax,
                regionBytes,
                bytes / SESSIONS_SHARE / Long.BYTES);
    }

    /**
     * Returns the memory budget for clients. Clients may use their budget on the heap or off it, so it has to fit both.
     */
    long clientBytesMax() {
        return Math.min(directBytes / CLIENTS_DIRECT_SHARE, heapBytes / CLIENTS_HEAP_SHARE);
    }
}
