package io.tenure.protocol;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names so that a failure of DNS stops nothing that has worked before. Callers share a running lookup,
 * and its answer is kept even if they have all given up. A name's last addresses stand in for a lookup that fails or is
 * slow. That is safe because each handshake checks who responds. Thread-safe.
 */
public final class Resolver {
    /** How long after its start a lookup is awaited, if the name has earlier addresses. */
    public static final long PATIENCE_MILLIS = 250;

    /** The names that were used least recently are forgotten beyond this many. */
    static final int NAMES_MAX = 1024;

    /** Asks the name service. */
    public interface Lookup {
        /** Returns all addresses of a host, in the order in which to try them. It may block. */
        InetAddress[] lookUp(String host) throws UnknownHostException;
    }

    /**
     * The addresses of a host.
     *
     * @param addresses empty if the name has never resolved
     * @param problem why DNS has given no fresh answer, or the empty string
     */
    public record Answer(List<InetSocketAddress> addresses, String problem) {
        /** Returns a remark for a message about these addresses, which is empty if they are fresh. */
        public String remark() {
            return problem.isEmpty() ? "" : " (its last known address was used, because " + problem + ")";
        }

        /** Explains an answer without addresses. */
        public String whyEmpty() {
            return "unknown host: " + problem;
        }
    }

    private static final Resolver OF_PROCESS = new Resolver(
            new HostNames()::lookUp, Executors.newCachedThreadPool(new DefaultThreadFactory("tenure-resolve", true)));

    private final Lookup lookup;
    private final Executor threads;
    private final Map<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);

    /** Creates a resolver that runs each lookup as a task of {@code threads}. */
    public Resolver(Lookup lookup, Executor threads) {
        this.lookup = lookup;
        this.threads = threads;
    }

    /** The resolver that all nodes, clients and commands of this process share. It has threads only while in use. */
    public static Resolver ofProcess() {
        return OF_PROCESS;
    }

    /**
     * Resolves an address without blocking. The future never fails, and may complete on any thread. For a name that has
     * never resolved, it takes as long as the lookup.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // Completing a future twice has no effect.
    public CompletableFuture<Answer> resolve(HostPort address, ScheduledExecutorService timer) {
        if (isNumeric(address)) {
            return CompletableFuture.completedFuture(parse(address));
        }
        Name name = nameOf(address.host());
        CompletableFuture<Void> awaited = name.lookUp().copy();
        long waitNanos = name.waitNanos();
        if (waitNanos <= 0) {
            awaited.complete(null);
        } else if (waitNanos != Long.MAX_VALUE && !awaited.isDone()) {
            timer.schedule(() -> awaited.complete(null), waitNanos, TimeUnit.NANOSECONDS);
        }
        return awaited.thenApply(over -> name.answer(address.port()));
    }

    /** Like {@link #resolve}, but blocks, for at most a minute. An interrupt ends the wait, and stays set. */
    public Answer await(HostPort address) {
        return await(address, Duration.ofMinutes(1));
    }

    Answer await(HostPort address, Duration longest) {
        if (isNumeric(address)) {
            return parse(address);
        }
        Name name = nameOf(address.host());
        CountDownLatch over = new CountDownLatch(1);
        var _ = name.lookUp().thenRun(over::countDown);
        try {
            over.await(Math.min(name.waitNanos(), TimeUnit.NANOSECONDS.convert(longest)), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return name.answer(address.port());
    }

    private static boolean isNumeric(HostPort address) {
        return NetUtil.createByteArrayFromIpAddressString(address.host()) != null;
    }

    /** Only an IPv6 address with an unknown zone does not parse. */
    private static Answer parse(HostPort address) {
        InetSocketAddress parsed = new InetSocketAddress(address.host(), address.port());
        return parsed.isUnresolved()
                ? new Answer(List.of(), address.host() + " names no network interface of this machine")
                : new Answer(List.of(parsed), "");
    }

    private synchronized Name nameOf(String host) {
        Name name = names.computeIfAbsent(host, Name::new);
        if (names.size() > NAMES_MAX) {
            names.remove(names.keySet().iterator().next());
        }
        return name;
    }

    /** What is known about one host name. */
    private final class Name {
        private final String host;
        private List<InetAddress> addresses = List.of();
        private String problem = "";
        private CompletableFuture<Void> latest = CompletableFuture.completedFuture(null);
        private boolean isRunning;
        private long startNanos;

        Name(String host) {
            this.host = host;
        }

        /** Starts a lookup unless one runs, and returns its end. */
        CompletableFuture<Void> lookUp() {
            CompletableFuture<Void> started = new CompletableFuture<>();
            synchronized (this) {
                if (isRunning) {
                    return latest;
                }
                isRunning = true;
                latest = started;
                startNanos = System.nanoTime();
            }
            try {
                threads.execute(this::run);
            } catch (OutOfMemoryError | RejectedExecutionException noThread) {
                end(List.of(), "no thread could be started for the DNS lookup of " + host);
            }
            return started;
        }

        private void run() {
            List<InetAddress> found = List.of();
            String failure = "the DNS lookup of " + host + " has failed";
            try {
                found = List.of(lookup.lookUp(host));
            } catch (UnknownHostException e) {
                // The JDK's own text varies with its cache, and each new text would be logged.
                failure = "DNS has no address for " + host + ", or does not respond";
            } finally {
                end(found, found.isEmpty() ? failure : "");
            }
        }

        private void end(List<InetAddress> found, String failure) {
            CompletableFuture<Void> ended;
            synchronized (this) {
                addresses = found.isEmpty() ? addresses : found;
                problem = failure;
                isRunning = false;
                ended = latest;
            }
            ended.complete(null);
        }

        /** How much longer to wait for the latest lookup. */
        synchronized long waitNanos() {
            return addresses.isEmpty()
                    ? Long.MAX_VALUE
                    : startNanos + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS) - System.nanoTime();
        }

        synchronized Answer answer(int port) {
            boolean isOverdue = isRunning && (addresses.isEmpty() || waitNanos() <= 0);
            return new Answer(
                    addresses.stream()
                            .map(each -> new InetSocketAddress(each, port))
                            .toList(),
                    isOverdue && problem.isEmpty() ? "the DNS lookup of " + host + " is slow" : problem);
        }
    }
}
