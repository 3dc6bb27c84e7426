import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The work of each Java client before, during and after the failover. bench/clients/redis.sh documents the steps and
 * arguments.
 */
final class Job {
    static final String HOST = "127.0.0.1";
    static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

    private static final int ROUNDS = 20;
    private static final Pattern NOT_DONE = Pattern.compile("CLUSTERDOWN|TRYAGAIN");

    interface Client {
        /** Runs the typical commands of this library, and throws if a result is wrong. */
        void usualWork(String prefix) throws Exception;

        void increment(String key);

        void set(String key, String value);

        String get(String key);
    }

    private final Path folder;
    private final String name;
    private final boolean resends;
    private final List<Integer> written = new ArrayList<>();
    private int rounds;
    private int acknowledged;
    private int unknown;
    private int refused;

    private Job(Path folder, String name, boolean resends) {
        this.folder = folder;
        this.name = name;
        this.resends = resends;
    }

    /** Runs the plain client and the cluster client concurrently, and then exits the process. */
    static void run(
            String[] args, String title, Function<Integer, Client> plain, Function<List<Integer>, Client> cluster)
            throws InterruptedException {
        Path folder = Path.of(args[0]);
        List<Integer> seeds = List.of(args).subList(3, args.length).stream()
                .map(Integer::valueOf)
                .toList();
        AtomicBoolean failed = new AtomicBoolean();
        Thread first = new Job(folder, args[1] + "-plain", false)
                .start(title + ", plain", () -> plain.apply(Integer.valueOf(args[2])), failed);
        Thread second = new Job(folder, args[1] + "-cluster", true)
                .start(title + ", cluster", () -> cluster.apply(seeds), failed);
        first.join();
        second.join();
        System.exit(failed.get() ? 1 : 0);
    }

    /** Reads a library's version from the name of its jar, because some manifests lack it. */
    static String versionOf(Class<?> type) {
        String jar = type.getProtectionDomain().getCodeSource().getLocation().getPath();
        return jar.replaceAll(".*-(\\d+(\\.\\d+)+)[^/]*\\.jar", "$1");
    }

    static void expect(String what, Object expected, Object got) {
        if (!Objects.equals(expected, got)) {
            throw new IllegalStateException(what + ": expected " + expected + ", got " + got);
        }
    }

    private Thread start(String title, Callable<Client> connect, AtomicBoolean failed) {
        Thread thread = new Thread(() -> {
            try {
                System.out.println("ok " + title + ": " + work(connect.call()));
            } catch (Throwable e) {
                failed.set(true);
                System.out.println("FAILED " + title + ": " + e);
                e.printStackTrace();
            } finally {
                folder.resolve(name + ".ready").toFile().mkdir();
            }
        });
        thread.start();
        return thread;
    }

    private String work(Client client) throws Exception {
        client.usualWork("{" + name + "}:before:");
        writeRounds(client);
        Files.createDirectory(folder.resolve(name + ".ready"));
        while (!Files.exists(folder.resolve("failed-over"))) {
            writeRound(client);
        }
        writeRounds(client);
        client.usualWork("{" + name + "}:after:");
        for (int round : written) {
            expect("acknowledged SET", "value " + round, client.get(name + ":" + round));
        }
        long counter = Long.parseLong(client.get(name + ":counter"));
        String counts = "counter %d of %d acknowledged and %d unknown; %d refused; all %d acknowledged SETs read back"
                .formatted(counter, acknowledged, unknown, refused, written.size());
        long doubled = counter - acknowledged - unknown;
        if (counter < acknowledged || doubled > (resends ? 1 : 0)) {
            throw new IllegalStateException(counts);
        }
        return counts + (doubled > 0 ? "; the client sent one INCR twice" : "");
    }

    private void writeRounds(Client client) throws InterruptedException {
        int enough = written.size() + ROUNDS;
        while (written.size() < enough) {
            writeRound(client);
        }
    }

    private void writeRound(Client client) throws InterruptedException {
        int round = rounds++;
        try {
            client.increment(name + ":counter");
            acknowledged++;
        } catch (RuntimeException e) {
            e.printStackTrace();
            if (NOT_DONE.matcher(String.valueOf(e.getMessage())).lookingAt()) {
                refused++;
            } else {
                unknown++;
            }
        }
        try {
            client.set(name + ":" + round, "value " + round);
            written.add(round);
        } catch (RuntimeException e) {
            e.printStackTrace();
        }
        Thread.sleep(25); // This paces the load, so that many clients can share two cores.
    }
}
