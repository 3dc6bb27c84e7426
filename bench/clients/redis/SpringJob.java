import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.StringRedisTemplate;

/**
 * Runs Spring Data Redis on Lettuce, with a cached method and with the default template, whose keys and values are
 * binary.
 */
final class SpringJob implements Job.Client {
    record Book(String title) implements Serializable {}

    @EnableCaching
    static class Library {
        private final AtomicInteger lookUps = new AtomicInteger();

        @Cacheable(cacheNames = "books", key = "#p0")
        public Book find(String title) {
            lookUps.incrementAndGet();
            return new Book(title);
        }

        @CacheEvict(cacheNames = "books", key = "#p0")
        public void forget(String title) {}

        @CacheEvict(cacheNames = "books", allEntries = true)
        public void forgetAll() {}

        public int takeLookUps() {
            return lookUps.getAndSet(0);
        }
    }

    private final StringRedisTemplate strings;
    private final RedisTemplate<Object, Object> objects = new RedisTemplate<>();
    private final Library library;

    private SpringJob(LettuceConnectionFactory connections, String cachePrefix) {
        connections.afterPropertiesSet();
        strings = new StringRedisTemplate(connections);
        objects.setConnectionFactory(connections);
        objects.afterPropertiesSet();
        // By default, the cache writes and evicts in the background, which would make the look-up counts unpredictable.
        RedisCacheWriter writer = RedisCacheWriter.create(connections, settings -> settings.immediateWrites());
        RedisCacheConfiguration cache = RedisCacheConfiguration.defaultCacheConfig()
                .prefixCacheNameWith(cachePrefix)
                .entryTtl(Duration.ofMinutes(5))
                .enableTimeToIdle();
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(CacheManager.class, () -> new RedisCacheManager(writer, cache));
        context.register(Library.class);
        context.refresh();
        library = context.getBean(Library.class);
    }

    public static void main(String[] args) throws InterruptedException {
        String title = "Spring Data Redis " + Job.versionOf(RedisTemplate.class) + " with Spring Cache";
        Job.run(
                args,
                title,
                port -> new SpringJob(new LettuceConnectionFactory(Job.HOST, port), "plain:"),
                SpringJob::cluster);
    }

    private static SpringJob cluster(List<Integer> ports) {
        RedisClusterConfiguration seeds = new RedisClusterConfiguration(
                ports.stream().map(port -> Job.HOST + ":" + port).toList());
        LettuceClientConfiguration lettuce = LettuceClientConfiguration.builder()
                .commandTimeout(LettuceJob.TIMEOUT)
                .clientOptions(LettuceJob.followingFailovers())
                .build();
        return new SpringJob(new LettuceConnectionFactory(seeds, lettuce), "cluster:");
    }

    public void usualWork(String prefix) {
        expectLookUps("at first", prefix, 1);
        expectLookUps("when cached", prefix, 0);
        library.forget(prefix);
        expectLookUps("after an eviction", prefix, 1);
        library.forgetAll();
        expectLookUps("after all were evicted", prefix, 1);
        Book key = new Book(prefix);
        Job.expect("SET NX", true, objects.opsForValue().setIfAbsent(key, List.of(key), Duration.ofMinutes(1)));
        Job.expect("TTL", true, objects.getExpire(key) > 0);
        Job.expect("GETDEL", List.of(key), objects.opsForValue().getAndDelete(key));
        Job.expect("EXISTS", false, objects.hasKey(key));
    }

    private void expectLookUps(String when, String title, int count) {
        Job.expect("the book " + when, new Book(title), library.find(title));
        Job.expect("look-ups " + when, count, library.takeLookUps());
    }

    public void increment(String key) {
        strings.opsForValue().increment(key);
    }

    public void set(String key, String value) {
        objects.opsForValue().set(key, value);
    }

    public String get(String key) {
        return key.endsWith(":counter")
                ? strings.opsForValue().get(key)
                : (String) objects.opsForValue().get(key);
    }
}
