package io.tenure.server.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns unused memory to the operating system once the node is nearly idle. G1 shrinks the heap only in a concurrent
 * cycle, which an idle process never starts. So this class turns on G1's periodic cycles (JEP 346) for a moment. If
 * they stayed on, they would keep waking the node, and the lower free ratio would shrink the heap under load too.
 *
 * <p>It never causes a full GC, and changes no option that the user has set. Confined to its own thread.
 */
final class IdleMemory {
    private static final Logger LOGGER = LoggerFactory.getLogger(IdleMemory.class);

    private static final long CHECK_MILLIS = 5_000;

    /** A node that allocates less than this between two checks counts as idle. */
    static final long IDLE_BYTES_MAX = 8 << 20;

    /** If the heap has grown, cycles are worth their CPU time after this much allocation. */
    static final long DUE_BYTES = 128 << 20;

    /** Otherwise they only find deleted data. Heartbeats alone take over an hour to allocate this much. */
    private static final long OVERDUE_BYTES = 2L << 30;

    /**
     * The defaults are 40 and 70. Free regions stay resident, so the heap shrinks further. It grows again under load.
     */
    private static final int FREE_PERCENT_MIN = 10;

    private static final int FREE_PERCENT_MAX = 20;

    /** Several collections follow each other: G1 marks, then compacts, and shrinks the heap when it marks again. */
    private static final int INTERVAL_MILLIS = 1_000;

    /** The cycles go on while the size or the use of the heap changes by this much, for a limited number of checks. */
    private static final long PROGRESS_BYTES_MIN = 16 << 20;

    private static final int ACTIVE_CHECKS_MAX = 6;

    static final String INTERVAL = "G1PeriodicGCInterval";
    private static final String FREE_MIN = "MinHeapFreeRatio";
    static final String FREE_MAX = "MaxHeapFreeRatio";

    private final HotSpotDiagnosticMXBean jvm;
    private final Runnable trimNativeHeap;

    /** The options that are changed at the moment, with their former values, in the order of restoring them. */
    private final List<VMOption> changed = new ArrayList<>();

    private final boolean maySetRatios;
    private final List<String> valuesAtStart;

    /** The allocation since the last cycle. The first cycle frees what the start has left behind. */
    private long unreleasedBytes = DUE_BYTES;

    private long lastHeapBytes;
    private long lastUsedBytes;
    private int activeChecks;

    /** The smallest size of the heap since the cycles were last turned on. */
    private long smallestHeapBytes;

    IdleMemory(HotSpotDiagnosticMXBean jvm, Runnable trimNativeHeap) {
        this.jvm = jvm;
        this.trimNativeHeap = trimNativeHeap;
        maySetRatios = isDefault(FREE_MIN) && isDefault(FREE_MAX);
        valuesAtStart = values();
    }

    static void startInBackground() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "tenure-memory");
            thread.setDaemon(true);
            return thread;
        });
        runLater(timer, () -> {
            IdleMemory memory = new IdleMemory(
                    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class), IdleMemory::trimNativeHeap);
            if (memory.isAllowed()) {
                memory.measure(timer, 0);
            } else {
                timer.shutdown();
            }
        });
    }

    private static void runLater(ScheduledExecutorService timer, Runnable task) {
        Runnable logged = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOGGER.info("this JVM will not return unused memory to the operating system: {}", e.toString());
            }
        };
        var _ = timer.schedule(logged, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** A heap that was pre-touched or has a fixed size is meant to stay resident. */
    boolean isAllowed() {
        return isOn("UseG1GC")
                && isOn("G1PeriodicGCInvokesConcurrent")
                && isDefault(INTERVAL)
                && !isOn("AlwaysPreTouch")
                && !valueOf("MinHeapSize").equals(valueOf("MaxHeapSize"));
    }

    private void measure(ScheduledExecutorService timer, long lastBytes) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = LongStream.of(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                .sum();
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        // The sum drops when a thread ends, and then says nothing about the load.
        check(bytes < lastBytes ? IDLE_BYTES_MAX : bytes - lastBytes, heap.getCommitted(), heap.getUsed());
        runLater(timer, () -> measure(timer, bytes));
    }

    /**
     * Turns the periodic cycles on or off.
     *
     * @param allocatedBytes what all threads have allocated since the last call
     * @param heapBytes the committed size of the heap
     */
    void check(long allocatedBytes, long heapBytes, long usedBytes) {
        unreleasedBytes += allocatedBytes;
        boolean isIdle = allocatedBytes < IDLE_BYTES_MAX;
        boolean hasSettled =
                Math.abs(heapBytes - lastHeapBytes) + Math.abs(usedBytes - lastUsedBytes) < PROGRESS_BYTES_MIN;
        lastHeapBytes = heapBytes;
        lastUsedBytes = usedBytes;
        smallestHeapBytes = Math.min(smallestHeapBytes, heapBytes);
        if (changed.isEmpty()) {
            long dueBytes = heapBytes - smallestHeapBytes >= PROGRESS_BYTES_MIN ? DUE_BYTES : OVERDUE_BYTES;
            // The user may also have set an option with jcmd.
            if (isIdle && unreleasedBytes >= dueBytes && values().equals(valuesAtStart)) {
                turnOn();
            }
        } else if (!isIdle) {
            turnOff();
            smallestHeapBytes = 0; // The work is unfinished, so it stays due.
        } else if (hasSettled || ++activeChecks == ACTIVE_CHECKS_MAX) {
            turnOff();
            unreleasedBytes = 0;

            trimNativeHeap.run();
        }
    }

    private void turnOn() {
        activeChecks = 0;
        smallestHeapBytes = lastHeapBytes;
        if (maySetRatios) {
            set(FREE_MIN, FREE_PERCENT_MIN);
            set(FREE_MAX, FREE_PERCENT_MAX);
        }
        set(INTERVAL, INTERVAL_MILLIS);
    }

    private void turnOff() {
        changed.forEach(option -> jvm.setVMOption(option.getName(), option.getValue()));
        changed.clear();
    }

    private void set(String name, long value) {
        changed.add(0, jvm.getVMOption(name));
        jvm.setVMOption(name, Long.toString(value));
    }

    private List<String> values() {
        return List.of(valueOf(INTERVAL), valueOf(FREE_MIN), valueOf(FREE_MAX));
    }

    private String valueOf(String name) {
        return jvm.getVMOption(name).getValue();
    }

    private boolean isOn(String name) {
        return Boolean.parseBoolean(valueOf(name));
    }

    private boolean isDefault(String name) {
        return jvm.getVMOption(name).getOrigin() == VMOption.Origin.DEFAULT;
    }

    /** The C library keeps the memory that the JIT compiler and the network buffers have freed, until it is asked. */
    private static void trimNativeHeap() {

        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "systemTrimNativeHeap",
                            null,
                            null);
        } catch (JMException e) {
            LOGGER.debug("this JVM cannot trim its native heap: {}", e.toString());
        }
    }
}
