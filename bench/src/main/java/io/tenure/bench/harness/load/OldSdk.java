package io.tenure.bench.harness.load;

import io.tenure.client.Condition;
import io.tenure.client.TenureClient;
import io.tenure.client.logic.value.Result.Failure;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.KeepAlive;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The SDK of the previous version. It runs in this JVM, so that its operations are timed on the clock of the history.
 */
public final class OldSdk implements Target {
    private final ClassLoader loader;
    private final Object client;
    private final Method set;
    private final Method get;
    private final Method close;

    /**
     * Loads the old SDK from its jar. The jar stays open, because the client's threads may still load classes after it
     * is closed.
     */
    public OldSdk(Path kvJar, String addresses) throws IOException {
        loader = new URLClassLoader(new URL[] {kvJar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
        try {
            Class<?> type = loader.loadClass(TenureClient.class.getName());
            set = type.getMethod("setAsync", String.class, String.class);
            get = type.getMethod("getAsync", String.class);
            close = type.getMethod("close");
            client = type.getMethod("connect", String.class).invoke(null, addresses);
        } catch (ReflectiveOperationException e) {
            throw new IOException(kvJar + " has no usable SDK: " + e, e);
        }
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return (CompletableFuture<?>) call(set, key, value);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return ((CompletableFuture<?>) call(get, key)).thenApply(value -> (String) ((Optional<?>) value).orElse(null));
    }

    /** Acquires a free {@link FencedLock}, which the old SDK renews until it is closed. */
    public Lock lock(String key, Duration timeToLive) {
        try {
            Object keepAlive = old(KeepAlive.class)
                    .getConstructor(old(TenureClient.class), Duration.class)
                    .newInstance(client, timeToLive);
            Object lock = old(FencedLock.class)
                    .getConstructor(old(KeepAlive.class), String.class, String.class)
                    .newInstance(keepAlive, key, "owner");
            return new Lock(keepAlive, ((Optional<?>) invoke(lock, "tryAcquire")).orElseThrow());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the old SDK cannot take a lock: " + e.getCause(), e);
        }
    }

    /** A lock that the old SDK has acquired. */
    public final class Lock implements AutoCloseable {
        private final Object keepAlive;
        private final Object held;

        private Lock(Object keepAlive, Object held) {
            this.keepAlive = keepAlive;
            this.held = held;
        }

        public long token() {
            return (Long) invoke(held, "token");
        }

        /** Returns whether the SDK has never lost the lock, and the cluster accepts a write of this key under it. */
        public boolean guardsWrite(String key) {
            Object guard = invoke(held, "guard");
            try {
                Method guardedSet =
                        old(TenureClient.class).getMethod("set", String.class, String.class, old(Condition.class));
                return (Boolean) invoke(held, "isHeld") && (Boolean) invoke(call(guardedSet, key, "x", guard), "held");
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the old SDK has no guarded set", e);
            }
        }

        @Override
        public void close() {
            invoke(keepAlive, "close");
        }
    }

    private Class<?> old(Class<?> type) throws ClassNotFoundException {
        return loader.loadClass(type.getName());
    }

    private static Object invoke(Object target, String name) {
        try {
            return target.getClass().getMethod(name).invoke(target);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the old SDK has failed in " + name + ": " + e.getCause(), e);
        }
    }

    private Object call(Method method, Object... arguments) {
        try {
            return method.invoke(client, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the old SDK has failed in " + method.getName() + ": " + e.getCause(), e);
        }
    }

    @Override
    public Failure failure(Throwable error) {
        return switch (error.getClass().getSimpleName()) {
            case "OutcomeUnknownException" -> Failure.UNKNOWN;
            case "InvalidRequestException" -> Failure.INVALID;
            default -> Failure.NOT_DONE;
        };
    }

    @Override
    public void close() {
        call(close);
    }
}
