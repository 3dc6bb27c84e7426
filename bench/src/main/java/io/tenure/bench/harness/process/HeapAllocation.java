package io.tenure.bench.harness.process;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Measures the heap allocation of another JVM on this machine through JMX. Not thread-safe. */
public final class HeapAllocation implements AutoCloseable {
    private final JMXConnector connector;
    private final ThreadMXBean threads;
    private final Map<Long, Long> bytesByThread = new HashMap<>();

    private HeapAllocation(JMXConnector connector) throws IOException {
        this.connector = connector;
        this.threads = ManagementFactory.newPlatformMXBeanProxy(
                connector.getMBeanServerConnection(), ManagementFactory.THREAD_MXBEAN_NAME, ThreadMXBean.class);
    }

    /** Attaches to a process. Returns nothing if the process is not a JVM or does not allow attaching. */
    @SuppressWarnings("BanJNDI") // JMX connects only to a local process of the same user.
    public static Optional<HeapAllocation> of(long pid) throws IOException {
        String id = Long.toString(pid);
        // Attaching sends SIGQUIT, which would terminate a process that is not a JVM.
        if (VirtualMachine.list().stream().noneMatch(jvm -> jvm.id().equals(id))) {
            return Optional.empty();
        }
        try {
            VirtualMachine jvm = VirtualMachine.attach(id);
            try {
                JMXServiceURL address = new JMXServiceURL(jvm.startLocalManagementAgent());
                return Optional.of(new HeapAllocation(JMXConnectorFactory.connect(address)));
            } finally {
                jvm.detach();
            }
        } catch (AttachNotSupportedException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the bytes that all threads have allocated. A terminated thread counts with its last known value.
     *
     * @throws IOException if the JVM no longer responds
     */
    public long bytes() throws IOException {
        try {
            long[] ids = threads.getAllThreadIds();
            long[] bytes = threads.getThreadAllocatedBytes(ids);
            for (int i = 0; i < ids.length; i++) {
                // A thread that has just terminated reports -1.
                bytesByThread.merge(ids[i], Math.max(0, bytes[i]), Math::max);
            }
            return bytesByThread.values().stream().mapToLong(Long::longValue).sum();
        } catch (UndeclaredThrowableException e) {
            throw new IOException("cannot read the allocation counters of a JVM: " + e.getCause(), e);
        }
    }

    /** Runs a full GC, which pauses the JVM, and returns the heap usage after it. */
    public long liveBytes() throws IOException {
        MemoryMXBean memory = ManagementFactory.newPlatformMXBeanProxy(
                connector.getMBeanServerConnection(), ManagementFactory.MEMORY_MXBEAN_NAME, MemoryMXBean.class);
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
