import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/**
 * The jobs of Spring's RedisLockRegistry and of Bucket4j. bench/clients/redis-libraries.sh passes the library, a
 * directory and two ports.
 */
public final class Jobs {
    private static final AtomicInteger acknowledged = new AtomicInteger();
    private static final AtomicInteger unknown = new AtomicInteger();
    private static Path ready;

    public static void main(String[] arguments) {
        ready = Path.of(arguments[1], arguments[0] + ".ready");
        List<Integer> ports = List.of(Integer.valueOf(arguments[2]), Integer.valueOf(arguments[3]));
        try {
            System.out.println(arguments[0].equals("spring-lock") ? lock(ports) : limit(ports));
            System.exit(0);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    /** Runs Spring's lock in the mode in which pub/sub messages wake the waiters. */
    private static String lock(List<Integer> ports) throws Exception {
        AtomicInteger holders = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        throughFailover(ports.stream()
                .<Callable<?>>map(port -> {
                    LettuceConnectionFactory connections = new LettuceConnectionFactory("127.0.0.1", port);
                    connections.afterPropertiesSet();
                    RedisLockRegistry registry = new RedisLockRegistry(connections, "spring", 10_000);
                    registry.setRedisLockType(RedisLockRegistry.RedisLockType.PUB_SUB_LOCK);
                    return () -> {
                        Lock lock = registry.obtain("lock");
                        require(lock.tryLock(3, TimeUnit.SECONDS), "the lock was not free in time");
                        overlaps.addAndGet(holders.getAndIncrement());
                        Thread.sleep(20); // The lock is held long enough for a second holder to be noticed.
                        holders.decrementAndGet();
                        lock.unlock();
                        return null;
                    };
                })
                .toList());
        require(overlaps.get() == 0, overlaps + " times the lock had two holders");
        return "held " + acknowledged + " times, by one at a time; " + unknown + " errors";
    }

    private static String limit(List<Integer> ports) throws Exception {
        long capacity = 1_000_000;
        BucketConfiguration configuration = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(capacity).refillIntervally(1, Duration.ofDays(1)))
                .build();
        List<Bucket> buckets = ports.stream()
                .<Bucket>map(port -> Bucket4jLettuce.casBasedBuilder(RedisClient.create("redis://127.0.0.1:" + port))
                        .build()
                        .getProxy("bucket".getBytes(), () -> configuration))
                .toList();
        throughFailover(buckets.stream()
                .<Callable<?>>map(bucket -> () -> bucket.tryConsume(1))
                .toList());
        long left = buckets.get(0).getAvailableTokens();
        long taken = capacity - left;
        String report = "counted " + taken + " of " + acknowledged + " acknowledged and " + unknown + " unknown";
        require(taken >= acknowledged.get() && taken <= acknowledged.get() + unknown.get(), report);
        require(buckets.get(0).tryConsume(left) && !buckets.get(1).tryConsume(1), "the limit does not hold");
        return report;
    }

    private static void throughFailover(List<Callable<?>> rounds) throws Exception {
        runUntil(rounds, () -> acknowledged.get() >= 20);
        Files.createFile(ready);
        runUntil(rounds, () -> Files.exists(ready.resolveSibling("failed-over")));
        int enough = acknowledged.get() + 20;
        runUntil(rounds, () -> acknowledged.get() >= enough);
    }

    /** Repeats each round on a thread of its own. */
    private static void runUntil(List<Callable<?>> rounds, BooleanSupplier isDone) throws InterruptedException {
        List<Thread> threads = rounds.stream()
                .map(round -> new Thread(() -> {
                    while (!isDone.getAsBoolean()) {
                        try {
                            Thread.sleep(20); // This paces the load.
                            round.call();
                            acknowledged.incrementAndGet();
                        } catch (Exception e) {
                            unknown.incrementAndGet();
                            System.err.println(e + ", caused by " + e.getCause());
                        }
                    }
                }))
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }
}
