package io.tenure.peers.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.tenure.bench.measure.compare.ComparedClient;
import io.tenure.peers.ClusterLayout;
import io.tenure.peers.MapRequest;
import io.tenure.peers.NotAppliedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends requests to the last known leader. A redirected request fails, and the next one goes to the new leader. */
final class JRaftClient implements ComparedClient {
    private static final int TIMEOUT_MILLIS = 5000;

    private final ClusterLayout layout;
    private final RpcClient client = RpcFactoryHelper.rpcFactory().createRpcClient();
    private final List<Endpoint> nodes = new ArrayList<>();
    private final AtomicInteger leader = new AtomicInteger();

    JRaftClient(ClusterLayout layout) {
        this.layout = layout;
        KvSerializer.register();
        for (int id = 0; id < ClusterLayout.NODES; id++) {
            nodes.add(new Endpoint(ClusterLayout.HOST, layout.port(id, 0)));
        }
        client.init(new RpcOptions());
    }

    @Override
    public ComparedClient connectAnother() {
        return new JRaftClient(layout);
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return submit(MapRequest.set(key, value));
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return submit(MapRequest.get(key)).thenApply(MapRequest::value);
    }

    private CompletableFuture<byte[]> submit(byte[] request) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        int asked = leader.get();
        try {
            client.invokeAsync(
                    nodes.get(asked),
                    new KvMessage(request),
                    (result, error) -> {
                        try {
                            complete(response, asked, result, error);
                        } catch (RuntimeException e) {
                            response.completeExceptionally(e);
                        }
                    },
                    TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            response.completeExceptionally(e);
        } catch (RemotingException e) {
            leader.compareAndSet(asked, (asked + 1) % nodes.size());
            response.completeExceptionally(new NotAppliedException(e.getMessage()));
        }
        return response;
    }

    private void complete(CompletableFuture<byte[]> response, int asked, Object result, Throwable error) {
        if (error != null) {
            leader.compareAndSet(asked, (asked + 1) % nodes.size());
            response.completeExceptionally(error);
            return;
        }
        byte[] bytes = ((KvMessage) result).bytes;
        switch (bytes[0]) {
            case JRaftResponses.DONE -> response.complete(Arrays.copyOfRange(bytes, 1, bytes.length));
            case JRaftResponses.NOT_LEADER -> {
                follow(asked, ByteBuffer.wrap(bytes, 1, bytes.length - 1).getInt());
                response.completeExceptionally(new NotAppliedException("node " + asked + " does not lead"));
            }
            default ->
                response.completeExceptionally(
                        new IOException(new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8)));
        }
    }

    private void follow(int asked, int leaderPort) {
        int next = (asked + 1) % nodes.size();
        for (int id = 0; id < nodes.size(); id++) {
            if (nodes.get(id).getPort() == leaderPort) {
                next = id;
            }
        }
        leader.compareAndSet(asked, next);
    }

    @Override
    public int leader() {
        return leader.get();
    }

    @Override
    public Failure failure(Throwable error) {
        return error instanceof NotAppliedException ? Failure.NOT_DONE : Failure.UNKNOWN;
    }

    @Override
    public void close() {
        client.shutdown();
    }
}
