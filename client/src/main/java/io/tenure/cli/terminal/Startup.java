package io.tenure.cli.terminal;

import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Turns off the parts of the libraries that cost a short-lived process more CPU time than its actual work. */
public final class Startup {
    private Startup() {}

    /** Changes settings of the whole JVM, so only a main method may call it, before it uses Netty or picocli. */
    public static void configureLibraries() {
        // Registering Netty's events starts the flight recorder's machinery and generates a class for each event.
        setDefault("io.netty.jfr.enabled", "false");
        // A few requests need no buffer pools, leak detection or globally unique channel IDs.
        setDefault("io.netty.allocator.type", "unpooled");
        setDefault("io.netty.leakDetection.level", "disabled");
        setDefault("io.netty.machineId", "02:00:00:00:00:01");
        setDefault("io.netty.processId", "1");
        // Picocli loads these types by reflection, and no option uses its converters for them.
        setDefault("picocli.converters.excludes", "java.(sql|time|nio).*");
        setDefault("picocli.disable.closures", "true");
        // The SDK's log lines would repeat the messages of kv, if the class path has a logger.
        setDefault("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        setDefault("slf4j.internal.verbosity", "WARN");
        InternalLoggerFactory.setDefaultFactory(new NoLogging());
    }

    private static void setDefault(String property, String value) {
        System.getProperties().putIfAbsent(property, value);
    }

    /**
     * A logger factory that discards everything. Without it, Netty initializes SLF4J, looks for Log4j, and then starts
     * java.util.logging. kv writes no log.
     */
    private static final class NoLogging extends InternalLoggerFactory implements InvocationHandler {
        private final InternalLogger logger = (InternalLogger)
                Proxy.newProxyInstance(Startup.class.getClassLoader(), new Class<?>[] {InternalLogger.class}, this);

        @Override
        protected InternalLogger newInstance(String name) {
            return logger;
        }

        /** Every level is disabled, and every message is dropped. */
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws ReflectiveOperationException {
            if (method.getDeclaringClass() == Object.class) {
                return method.invoke(this, arguments);
            }
            if (method.getReturnType() == boolean.class) {
                return false;
            }
            return method.getReturnType() == String.class ? "kv" : null;
        }
    }
}
