package io.tenure.server;

import com.sun.management.OperatingSystemMXBean;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** What an operator must know at the start of a node that runs Lua scripts, which are on by default. */
final class ScriptWarnings {
    /** What the node uses outside its heap, and what the worker's JVM uses at worst (docs/production-checklist.md). */
    private static final long OVERHEAD_BYTES = (140 + 200L) << 20;

    private ScriptWarnings() {}

    /** Returns the warnings for this process. */
    static List<String> of(Settings settings) {
        return of(
                settings,
                () -> ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getTotalMemorySize() - Runtime.getRuntime().maxMemory()
                        : Long.MAX_VALUE);
    }

    /** {@code outsideHeapBytes} is the memory of the machine or container that the heap leaves. */
    static List<String> of(Settings settings, LongSupplier outsideHeapBytes) {
        Optional<HostPort> port = settings.redis().bind().or(settings.redis()::clusterBind);
        if (port.isEmpty() || !settings.redis().scripts()) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>();
        boolean isOpen = settings.security()
                .map(security -> security.stage().acceptsPlaintext())
                .orElse(true);
        // The client port accepts scripts too, because followers send them to the leader.
        if (isOpen && !(isLoopback(port.get()) && isLoopback(settings.clientBind()))) {
            warnings.add(
                    "anyone who can reach this node can run Lua scripts. Lua 5.1 is no longer maintained, and a bug in it could"
                            + " let a script run any code as this node's user (SECURITY.md). Set redis.scripts: false, or secure the cluster");
        }
        long neededBytes = OVERHEAD_BYTES + settings.redis().scriptMemoryBytesMax();
        long availableBytes = Math.max(0, outsideHeapBytes.getAsLong());
        if (availableBytes < neededBytes) {
            warnings.add(
                    "a Lua script could get this node killed for lack of memory: the node and its Lua worker may need "
                            + (neededBytes >> 20) + " MiB besides the heap, but the machine or container has "
                            + (availableBytes >> 20)
                            + " MiB. Add memory, lower -Xmx, or set redis.scripts: false");
        }
        return warnings;
    }

    private static boolean isLoopback(HostPort address) {
        InetAddress host = address.resolve().getAddress();
        return host != null && host.isLoopbackAddress();
    }
}
