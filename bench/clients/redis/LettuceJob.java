import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs Lettuce, using only the API that versions 5 to 7 share. */
final class LettuceJob {
    /** How long a command for a failed master waits. Lettuce's default is a minute. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    public static void main(String[] args) throws InterruptedException {
        Job.run(args, "Lettuce " + Job.versionOf(RedisClient.class), LettuceJob::plain, LettuceJob::cluster);
    }

    /**
     * Before version 7, Lettuce refreshes the topology only if configured to, and by default at most every 30 seconds.
     */
    static ClusterClientOptions followingFailovers() {
        return ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enableAllAdaptiveRefreshTriggers()
                        .adaptiveRefreshTriggersTimeout(Duration.ofSeconds(1))
                        .build())
                .build();
    }

    private static RedisURI uri(int port) {
        return RedisURI.Builder.redis(Job.HOST, port).withTimeout(TIMEOUT).build();
    }

    private static Job.Client plain(int port) {
        RedisCommands<String, String> redis =
                RedisClient.create(uri(port)).connect().sync();
        return new Client(redis) {
            @Override
            public void usualWork(String prefix) {
                super.usualWork(prefix);
                String key = prefix + "watched";
                redis.watch(key);
                redis.multi();
                redis.incr(key);
                redis.get(key);
                Job.expect("EXEC", List.of(1L, "1"), redis.exec().stream().toList());
                redis.watch(key);
                redis.set(key, "changed");
                redis.multi();
                redis.del(key);
                Job.expect(
                        "EXEC after a change is discarded", true, redis.exec().wasDiscarded());
            }
        };
    }

    private static Job.Client cluster(List<Integer> ports) {
        RedisClusterClient client =
                RedisClusterClient.create(ports.stream().map(LettuceJob::uri).toList());
        client.setOptions(followingFailovers());
        return new Client(client.connect().sync());
    }

    private static class Client implements Job.Client {
        private final RedisClusterCommands<String, String> redis;

        Client(RedisClusterCommands<String, String> redis) {
            this.redis = redis;
        }

        public void usualWork(String prefix) {
            String lock = prefix + "lock";
            Job.expect(
                    "SET NX", "OK", redis.set(lock, "mine", SetArgs.Builder.nx().px(60_000)));
            Job.expect("SET NX again", null, redis.set(lock, "yours", SetArgs.Builder.nx()));
            Job.expect("PTTL", true, redis.pttl(lock) > 0);
            Job.expect("release", 1L, redis.eval(Job.RELEASE, ScriptOutputType.INTEGER, new String[] {lock}, "mine"));
            redis.mset(Map.of(prefix + 1, "a", prefix + 2, "b"));
            Job.expect("MGET", "b", redis.mget(prefix + 1, prefix + 2).get(1).getValue());
            Set<String> keys = new HashSet<>();
            ScanIterator.scan(redis, ScanArgs.Builder.matches(prefix + "*").limit(1000))
                    .forEachRemaining(keys::add);
            Job.expect("SCAN", Set.of(prefix + 1, prefix + 2), keys);
        }

        public void increment(String key) {
            redis.incr(key);
        }

        public void set(String key, String value) {
            redis.set(key, value);
        }

        public String get(String key) {
            return redis.get(key);
        }
    }
}
