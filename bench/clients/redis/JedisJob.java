import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.JedisPool;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.SetParams;

/** Runs Jedis with its default settings, using only the API that versions 3 to 8 share. */
final class JedisJob {
    public static void main(String[] args) throws InterruptedException {
        Job.run(args, "Jedis " + Job.versionOf(Jedis.class), JedisJob::plain, JedisJob::cluster);
    }

    private record Client(
            Consumer<String> work,
            Consumer<String> incr,
            BiConsumer<String, String> setter,
            UnaryOperator<String> getter)
            implements Job.Client {
        public void usualWork(String prefix) {
            work.accept(prefix);
        }

        public void increment(String key) {
            incr.accept(key);
        }

        public void set(String key, String value) {
            setter.accept(key, value);
        }

        public String get(String key) {
            return getter.apply(key);
        }
    }

    private static Job.Client plain(int port) {
        JedisPool pool = new JedisPool(Job.HOST, port);
        return new Client(
                prefix -> with(pool, jedis -> plainWork(jedis, prefix)),
                key -> with(pool, jedis -> jedis.incr(key)),
                (key, value) -> with(pool, jedis -> jedis.set(key, value)),
                key -> {
                    try (Jedis jedis = pool.getResource()) {
                        return jedis.get(key);
                    }
                });
    }

    private static void with(JedisPool pool, Consumer<Jedis> work) {
        try (Jedis jedis = pool.getResource()) {
            work.accept(jedis);
        }
    }

    private static void plainWork(Jedis jedis, String prefix) {
        String key = prefix + "key";
        String lock = prefix + "lock";
        Job.expect(
                "SET NX",
                "OK",
                jedis.set(lock, "mine", SetParams.setParams().nx().px(60_000)));
        Job.expect(
                "SET NX again",
                null,
                jedis.set(lock, "yours", SetParams.setParams().nx()));
        Job.expect("release", 1L, jedis.eval(Job.RELEASE, List.of(lock), List.of("mine")));
        Pipeline pipeline = jedis.pipelined();
        pipeline.set(key, "1");
        pipeline.incr(key);
        pipeline.get(key);
        Job.expect("pipeline", List.of("OK", 2L, "2"), pipeline.syncAndReturnAll());
        jedis.watch(key);
        Transaction transaction = jedis.multi();
        transaction.incr(key);
        transaction.get(key);
        Job.expect("EXEC", List.of(3L, "3"), transaction.exec());
        jedis.watch(key);
        jedis.set(key, "changed");
        transaction = jedis.multi();
        transaction.del(key);
        Job.expect("EXEC after a change", null, transaction.exec());
        Job.expect("MGET", Arrays.asList("changed", null), jedis.mget(key, lock));
    }

    private static Job.Client cluster(List<Integer> ports) {
        JedisCluster jedis = new JedisCluster(
                ports.stream().map(port -> new HostAndPort(Job.HOST, port)).collect(Collectors.toSet()));
        return new Client(prefix -> clusterWork(jedis, prefix), jedis::incr, jedis::set, jedis::get);
    }

    private static void clusterWork(JedisCluster jedis, String prefix) {
        String key = prefix + "key";
        String lock = prefix + "lock";
        Job.expect(
                "SET NX",
                "OK",
                jedis.set(lock, "mine", SetParams.setParams().nx().px(60_000)));
        Job.expect("PTTL", true, jedis.pttl(lock) > 0);
        Job.expect("release", 1L, jedis.eval(Job.RELEASE, List.of(lock), List.of("mine")));
        jedis.mset(key + 1, "a", key + 2, "b");
        Job.expect("MGET", Arrays.asList("a", "b", null), jedis.mget(key + 1, key + 2, lock));
    }
}
