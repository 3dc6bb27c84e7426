package io.tenure.bench.process;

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

/** Counts what a running JVM allocates, asked through its own management interface on loopback. One thread. */
public final class HeapAllocation implements AutoCloseable {
    private final JMXConnector connector;
    private final ThreadMXBean threads;
    private final Map<Long, Long> bytesByThread = new HashMap<>();

    private HeapAllocation(JMXConnector connector) throws IOException {
        this.connector = connector;
        this.threads = ManagementFactory.newPlatformMXBeanProxy(
                connector.getMBeanServerConnection(), ManagementFactory.THREAD_MXBEAN_NAME, ThreadMXBean.class);
    }

    /** Connects to a process; empty if that is no JVM, or one that does not want to be found. */
    @SuppressWarnings("BanJNDI") // The other side is a process of this machine and this user.
    public static Optional<HeapAllocation> of(long pid) throws IOException {
        String id = Long.toString(pid);
        // Whoever is not listed must be left alone: the signal that a JVM is called by ends other programs.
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
     * Bytes that its threads have allocated. One that has ended counts with what it had at the last call before.
     *
     * @throws IOException if the JVM does not answer any more
     */
    public long bytes() throws IOException {
        try {
            long[] ids = threads.getAllThreadIds();
            long[] bytes = threads.getThreadAllocatedBytes(ids);
            for (int i = 0; i < ids.length; i++) {
                // -1 stands for one that has just ended.
                bytesByThread.merge(ids[i], Math.max(0, bytes[i]), Math::max);
            }
            return bytesByThread.values().stream().mapToLong(Long::longValue).sum();
        } catch (UndeclaredThrowableException e) {
            throw new IOException("a JVM does not tell what it allocates: " + e.getCause(), e);
        }
    }

    /** Has all garbage collected, which stops the JVM for a while; the bytes of its heap that are in use then. */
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
