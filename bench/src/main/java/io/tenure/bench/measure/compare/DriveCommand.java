package io.tenure.bench.measure.compare;

import io.tenure.bench.load.Target;
import io.tenure.bench.load.TenureTarget;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench.jar drive}, the client process that {@code bench.jar compare} controls. */
@Command(
        name = "drive",
        mixinStandardHelpOptions = true,
        hidden = true,
        description = "Loads a cluster as standard input says; started by compare.")
public final class DriveCommand implements Callable<Integer> {
    @Option(names = "--cluster", paramLabel = "H:P,...", required = true, description = "client addresses")
    private String cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Contender contender = new TenureContender(TenureTarget.connect(cluster), cluster);
                BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            new Driver(contender, orders, System.out).serve();
        }
        return 0;
    }

    /** This client never reports a leader, because the comparison asks Tenure's nodes directly. */
    private record TenureContender(TenureTarget target, String addresses) implements Contender {
        @Override
        public int leader() {
            return -1;
        }

        @Override
        public Target connectAnother() {
            return target.connectAnother(addresses);
        }

        @Override
        public CompletableFuture<?> set(String key, String value) {
            return target.set(key, value);
        }

        @Override
        public CompletableFuture<String> get(String key) {
            return target.get(key);
        }

        @Override
        public CompletableFuture<Judged> compareAndSet(String key, long revision, String value) {
            return target.compareAndSet(key, revision, value);
        }

        @Override
        public CompletableFuture<?> setBytes(String key, byte[] value) {
            return target.setBytes(key, value);
        }

        @Override
        public CompletableFuture<byte[]> getBytes(String key) {
            return target.getBytes(key);
        }

        @Override
        public Failure failure(Throwable error) {
            return target.failure(error);
        }

        @Override
        public void close() {
            target.close();
        }
    }
}
