package io.tenure.bench.harness.load;

import io.tenure.client.ClientOptions;
import io.tenure.client.Condition;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;
import io.tenure.client.security.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends a load to Tenure through the public SDK. */
public class TenureTarget implements Target {
    private final TenureClient client;
    private final ReadOptions reads;

    private TenureTarget(TenureClient client, ReadOptions reads) {
        this.client = client;
        this.reads = reads;
    }

    /** Connects a client that uses lease reads. */
    protected TenureTarget(String addresses) {
        this(TenureClient.connect(ClientOptions.of(addresses)), ReadOptions.of(ReadMode.LEASE));
    }

    /** Makes a client of the cluster with these client addresses, {@code "host:port,host:port"}. */
    public static TenureTarget connect(String addresses) {
        return new TenureTarget(addresses);
    }

    /** Connects with these credentials instead of those in the environment. */
    public static TenureTarget connect(String addresses, Credentials credentials) {
        return of(TenureClient.connect(addresses, credentials), ReadOptions.of(ReadMode.LEASE));
    }

    /** Connects a client that reads with these options. */
    public static TenureTarget connect(String addresses, ReadOptions reads) {
        return of(TenureClient.connect(ClientOptions.of(addresses)), reads);
    }

    /** Wraps an SDK client, which is closed together with the target. */
    public static TenureTarget of(TenureClient client, ReadOptions reads) {
        return new TenureTarget(client, reads);
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return client.setAsync(key, value);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return client.readAsync(key, reads).thenApply(result -> result.value().orElse(null));
    }

    @Override
    public CompletableFuture<?> setBytes(String key, byte[] value) {
        return client.setBytesAsync(key.getBytes(StandardCharsets.UTF_8), value);
    }

    @Override
    public CompletableFuture<byte[]> getBytes(String key) {
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        return reads.mode() == ReadMode.LEASE
                ? client.getBytesAsync(keyBytes).thenApply(value -> value.orElse(null))
                : client.readAllBytesAsync(List.of(keyBytes), reads)
                        .thenApply(all -> all.get(0).bytes().orElse(null));
    }

    @Override
    public CompletableFuture<ConditionalResult> compareAndSet(String key, long revision, String value) {
        return client.setAsync(key, value, Condition.hasRevision(key, revision)).thenApply(TenureTarget::toResult);
    }

    @Override
    public CompletableFuture<ConditionalResult> increment(String key) {
        return client.addAsync(key, 1).thenApply(TenureTarget::toResult);
    }

    private static ConditionalResult toResult(WriteResult result) {
        return new ConditionalResult(
                result.held(),
                result.conflict().isPresent() ? result.conflict().get().found().revision() : result.revision());
    }

    /** Deletes a key. The result says whether the key existed. */
    public CompletableFuture<Boolean> delete(String key) {
        return client.deleteAsync(key).thenApply(WriteResult::changed);
    }

    @Override
    public Failure failure(Throwable error) {
        if (error instanceof OutcomeUnknownException) {
            return Failure.UNKNOWN;
        }
        return error instanceof InvalidRequestException ? Failure.INVALID : Failure.NOT_DONE;
    }

    @Override
    public void close() {
        client.close();
    }
}
