package io.tenure.server;

import static io.tenure.config.RequiredSecurity.isLoopback;

import com.sun.management.OperatingSystemMXBean;
import io.tenure.config.Settings;
import io.tenure.protocol.HostPort;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** What an operator must know at the start of a node that runs Lua scripts, which are on by default. */
final class ScriptWarnings {
    /** The memory that the node uses outside its heap (docs/production-checklist.md). */
    private static final long NODE_BYTES = 140L << 20;

    /** The most memory that the JVM of a Lua worker uses. */
    private static final long WORKER_BYTES = 200L << 20;

    private ScriptWarnings() {}

    /** Returns the warnings for this process. */
    static List<String> of(Settings settings) {
        return of(settings, ScriptWarnings::outsideHeapBytes);
    }

    static long outsideHeapBytes() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize() - Runtime.getRuntime().maxMemory()
                : Long.MAX_VALUE;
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
        ofMemory(settings, 1, outsideHeapBytes).ifPresent(warnings::add);
        return List.copyOf(warnings);
    }

    /**
     * Returns the memory warning for the second Lua worker, which serves read-only users. Few nodes start it, so the
     * warning is deferred until then.
     */
    static Optional<String> ofSecondWorker(Settings settings, LongSupplier outsideHeapBytes) {
        return ofMemory(settings, 2, outsideHeapBytes);
    }

    private static Optional<String> ofMemory(Settings settings, int workers, LongSupplier outsideHeapBytes) {
        long neededBytes =
                NODE_BYTES + workers * (WORKER_BYTES + settings.redis().scriptMemoryBytesMax());
        long availableBytes = Math.max(0, outsideHeapBytes.getAsLong());
        if (availableBytes >= neededBytes) {
            return Optional.empty();
        }
        return Optional.of("a Lua script could get this node killed for lack of memory: the node and its "
                + (workers == 1 ? "Lua worker" : "two Lua workers (one is for read-only users)") + " may need "
                + (neededBytes >> 20) + " MiB besides the heap, but the machine or container has "
                + (availableBytes >> 20) + " MiB. Add memory, lower -Xmx, or set redis.scripts: false");
    }
}
