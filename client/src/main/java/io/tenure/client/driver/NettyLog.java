package io.tenure.client.driver;

import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Sends Netty's lines through the queue of {@link ClientLog}, because Netty logs on the threads that renew keys. */
public final class NettyLog extends InternalLoggerFactory {
    private NettyLog() {}

    /**
     * Applies to the loggers that Netty creates from now on. It changes only the relocated Netty in the SDK's jar,
     * which the application does not share, and keeps a factory that a program such as kv has set.
     */
    public static void install() {
        String netty = InternalLoggerFactory.class.getPackageName();
        if (netty.startsWith("io.tenure.")
                && getDefaultFactory().getClass().getPackageName().equals(netty)) {
            setDefaultFactory(new NettyLog());
        }
    }

    @Override
    @SuppressWarnings("deprecation") // The constant that replaces this constructor hides newInstance.
    protected InternalLogger newInstance(String name) {
        InternalLogger direct = new Slf4JLoggerFactory().newInstance(name);
        return (InternalLogger) Proxy.newProxyInstance(
                NettyLog.class.getClassLoader(), new Class<?>[] {InternalLogger.class}, (proxy, method, arguments) -> {
                    if (method.getReturnType() != void.class) {
                        return call(direct, method, arguments);
                    }
                    if (isEnabled(direct, method.getName())) {
                        ClientLog.add(false, arguments, () -> call(direct, method, arguments));
                    }
                    return null;
                });
    }

    /** Netty has many lines at these levels, which should not start a thread in vain. */
    private static boolean isEnabled(InternalLogger logger, String level) {
        return switch (level) {
            case "trace" -> logger.isTraceEnabled();
            case "debug" -> logger.isDebugEnabled();
            default -> true;
        };
    }

    private static Object call(InternalLogger logger, Method method, Object[] arguments) {
        try {
            return method.invoke(logger, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the logger failed", e);
        }
    }
}
