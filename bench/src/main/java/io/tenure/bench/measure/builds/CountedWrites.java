package io.tenure.bench.measure.builds;

import io.tenure.client.TenureClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The client process of {@link CostMeter}. For each number on its standard input, it makes that many SETs and then
 * prints {@value #DONE}. It runs with the SDK of the measured build, so it may use only what every version of the SDK
 * offers.
 */
public final class CountedWrites {
    static final String DONE = "done";

    private static final String VALUE = "v".repeat(MeasuredCluster.VALUE_BYTES);

    private final TenureClient client;
    private final AtomicInteger unsent;
    private final AtomicInteger unfinished;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private CountedWrites(TenureClient client, int count) {
        this.client = client;
        unsent = new AtomicInteger(count);
        unfinished = new AtomicInteger(count);
    }

    /** The only argument is the list of the cluster's addresses. The first write that fails ends the process. */
    public static void main(String[] arguments) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (TenureClient client = TenureClient.connect(arguments[0])) {
            for (String count = in.readLine(); count != null; count = in.readLine()) {
                new CountedWrites(client, Integer.parseInt(count)).run();
                System.out.println(DONE);
            }
        }
    }

    private void run() {
        for (int i = 0; i < MeasuredCluster.BULK_IN_FLIGHT; i++) {
            sendNext();
        }
        end.join();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback reports a failure.
    private void sendNext() {
        if (unsent.getAndDecrement() > 0) {
            String key =
                    MeasuredCluster.KEY_PREFIX + ThreadLocalRandom.current().nextInt(MeasuredCluster.KEYS);
            client.setAsync(key, VALUE).whenComplete((result, error) -> onFinished(error));
        }
    }

    private void onFinished(Throwable error) {
        if (error != null) {
            end.completeExceptionally(error);
        } else if (unfinished.decrementAndGet() == 0) {
            end.complete(null);
        } else {
            sendNext();
        }
    }
}
