package io.tenure.server.cli;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and ignores the signals that operators send to make a server reload or reopen its log. They would end a JVM. The
 * JVM needs SIGUSR2 for itself.
 */
final class IgnoredSignals {
    private static final Logger LOGGER = LoggerFactory.getLogger(IgnoredSignals.class);

    private IgnoredSignals() {}

    /** Changes the whole JVM. */
    static void install() {
        for (String name : List.of("HUP", "USR1")) {
            try {
                handle(
                        name,
                        () -> LOGGER.info(
                                "ignored SIG{}: a node reloads its certificates by itself, and reads its settings only"
                                        + " when it starts. SIGTERM stops it",
                                name));
            } catch (ReflectiveOperationException e) {
                // Windows lacks these signals, and -Xrs forbids a handler for SIGHUP.
                LOGGER.debug("cannot handle SIG{}", name, e);
            }
        }
    }

    /** This uses reflection, because the compiler's warning about {@code sun.misc.Signal} cannot be suppressed. */
    private static void handle(String name, Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        MethodHandle run = MethodHandles.publicLookup()
                .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                .bindTo(action);
        signal.getMethod("handle", signal, handler)
                .invoke(
                        null,
                        signal.getConstructor(String.class).newInstance(name),
                        MethodHandleProxies.asInterfaceInstance(handler, MethodHandles.dropArguments(run, 0, signal)));
    }
}
