package io.tenure.api.etcd;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.JsonClient;
import io.tenure.api.etcd.connection.Service;
import io.tenure.protocol.HostPort;
import io.tenure.transport.Await;
import io.tenure.transport.ClientMemory;
import io.tenure.transport.FreePorts;
import io.tenure.transport.Network;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A real etcd port without a node. The test plays the service. */
public final class ScriptedPort implements AutoCloseable {
    /** The service's side of one call. */
    public static final class Served implements Call.Listener {
        public final Call call;
        public final EtcdMethod method;
        public final BlockingQueue<Message> requests = new LinkedBlockingQueue<>();
        public final CompletableFuture<Void> inputEnded = new CompletableFuture<>();
        public final CompletableFuture<Void> canceled = new CompletableFuture<>();
        public volatile Consumer<Message> onRequest = requests::add;
        public volatile Runnable onWritable = () -> {};

        Served(EtcdMethod method, Call call) {
            this.method = method;
            this.call = call;
        }

        @Override
        public void onRequest(Message request) {
            onRequest.accept(request);
        }

        @Override
        public void onInputEnd() {
            inputEnded.complete(null);
        }

        @Override
        public void onWritable() {
            onWritable.run();
        }

        @Override
        public void onCancel() {
            canceled.complete(null);
        }

        public Message nextRequest() throws InterruptedException {
            return take(requests);
        }
    }

    public final ClientMemory memory;
    public final EtcdPort port;
    public final int portNumber;

    /** Runs on the port's loop for each new call. */
    public volatile Consumer<Served> onCall;

    public volatile String whyUnhealthy = "";
    public volatile boolean isFull;
    public volatile boolean isLearner;

    private final BlockingQueue<Served> calls = new LinkedBlockingQueue<>();
    private final List<GrpcClient> clients = new ArrayList<>();
    private final List<JsonClient> jsonClients = new ArrayList<>();
    private final Network network;

    public ScriptedPort(long memoryBytes, int connectionsMax) throws IOException {
        portNumber = FreePorts.find(1).get(0);
        onCall = calls::add;
        memory = new ClientMemory(memoryBytes, System::nanoTime);
        network = Network.open(Thread::new, System::nanoTime, memory);
        Service service = new Service() {
            @Override
            public Call.Listener open(EtcdMethod method, Call call) {
                Served served = new Served(method, call);
                onCall.accept(served);
                return served;
            }

            @Override
            public String whyUnhealthy(boolean needsLeader) {
                return needsLeader ? whyUnhealthy : "";
            }

            @Override
            public boolean isFull() {
                return isFull;
            }

            @Override
            public boolean isLearner() {
                return isLearner;
            }

            @Override
            public boolean divertsClients() {
                return false;
            }
        };
        port = new EtcdPort(network, service, new EtcdMeter(), connectionsMax);
        port.open(new HostPort("127.0.0.1", portNumber));
    }

    public GrpcClient connect() {
        GrpcClient client = GrpcClient.to("127.0.0.1:" + portNumber);
        clients.add(client);
        return client;
    }

    public JsonClient connectJson() {
        JsonClient client = JsonClient.to(portNumber);
        jsonClients.add(client);
        return client;
    }

    public Served nextCall() throws InterruptedException {
        return take(calls);
    }

    private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(Await.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        if (next == null) {
            throw new AssertionError("nothing has reached the service");
        }
        return next;
    }

    public void run(Runnable onLoop) {
        CompletableFuture.runAsync(onLoop, network.loop()).join();
    }

    public <T> T get(Supplier<T> onLoop) {
        return CompletableFuture.supplyAsync(onLoop, network.loop()).join();
    }

    @Override
    public void close() {
        clients.forEach(GrpcClient::close);
        jsonClients.forEach(JsonClient::close);
        port.close();
        network.close();
    }
}
