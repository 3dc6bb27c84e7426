package io.tenure.api.etcd.client;

import com.google.protobuf.MessageLite;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContextBuilder;
import io.tenure.protocol.Channels;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Transport;
import io.tenure.protocol.tls.Dialer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * Calls one server over one HTTP/2 connection. It connects on first use, and again for the first call after the
 * connection has ended. It never retries a call. Any thread may use it. Futures and callbacks run on its event loop, so
 * they must not block.
 */
public final class GrpcClient implements AutoCloseable {
    private static final CallOptions PATIENT = CallOptions.NONE.withTimeout(Duration.ofSeconds(60));

    private final Channels channels;
    private final HostPort address;
    private final boolean ownsLoop;

    /** Null before the first call. Confined to the event loop. */
    private ClientConnection connection;

    /**
     * Uses the caller's event loop, which many clients can share. For TLS, give {@code channels} a {@link #tls} dialer.
     */
    public GrpcClient(Channels channels, HostPort address) {
        this(channels, address, false);
    }

    private GrpcClient(Channels channels, HostPort address, boolean ownsLoop) {
        this.channels = channels;
        this.address = address;
        this.ownsLoop = ownsLoop;
    }

    /** Returns a plaintext client for {@code HOST:PORT} that has a thread of its own. */
    public static GrpcClient to(String address) {
        return to(address, Dialer.PLAINTEXT);
    }

    public static GrpcClient to(String address, Dialer dialer) {
        Transport transport = Transport.bestForClients();
        EventLoop loop =
                transport.newGroup(1, task -> new Thread(task, "grpc-client")).next();
        return new GrpcClient(new Channels(loop, transport, dialer), HostPort.parse(address), true);
    }

    /** Returns a dialer that uses the certificates of {@code builder}, and offers HTTP/2 through ALPN. */
    public static Dialer tls(SslContextBuilder builder) throws SSLException {
        ApplicationProtocolConfig http2 = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2);
        return Dialer.of(builder.applicationProtocolConfig(http2).build(), "");
    }

    /** Makes a unary call, and waits up to a minute for its response. It throws {@link GrpcException}. */
    public <Q extends MessageLite, R> R await(Rpc<Q, R> rpc, Q request) {
        return await(rpc, request, PATIENT);
    }

    public <Q extends MessageLite, R> R await(Rpc<Q, R> rpc, Q request, CallOptions options) {
        try {
            return call(rpc, request, options).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof GrpcException status ? status : e;
        }
    }

    /** Starts a unary call. The future fails with a {@link GrpcException}. To cancel a call, use {@link #open}. */
    public <Q extends MessageLite, R> CompletableFuture<R> call(Rpc<Q, R> rpc, Q request, CallOptions options) {
        GrpcStream<Q, R> stream = new GrpcStream<>(this, rpc, options, null);
        run(() -> {
            stream.start(connection());
            stream.sendLast(request);
        });
        return stream.ended();
    }

    /** Starts a call of any kind, whose responses wait for {@link GrpcStream#next}. */
    public <Q extends MessageLite, R> GrpcStream<Q, R> open(Rpc<Q, R> rpc, CallOptions options) {
        return start(new GrpcStream<>(this, rpc, options));
    }

    /** Starts a call of any kind. {@code onResponse} runs on the event loop. */
    public <Q extends MessageLite, R> GrpcStream<Q, R> open(
            Rpc<Q, R> rpc, CallOptions options, Consumer<R> onResponse) {
        return start(new GrpcStream<>(this, rpc, options, onResponse));
    }

    private <Q extends MessageLite, R> GrpcStream<Q, R> start(GrpcStream<Q, R> stream) {
        run(() -> stream.start(connection()));
        return stream;
    }

    private ClientConnection connection() {
        if (connection == null || !connection.acceptsCalls()) {
            connection = new ClientConnection(channels, address);
        }
        return connection;
    }

    public EventLoop loop() {
        return channels.loop();
    }

    void run(Runnable task) {
        if (loop().inEventLoop()) {
            task.run();
        } else {
            loop().execute(task);
        }
    }

    /** Closes the connection, which fails its calls as {@code UNAVAILABLE}, and ends the client's own thread. */
    @Override
    public void close() {
        if (loop().isShuttingDown()) {
            return;
        }
        run(() -> {
            if (connection != null) {
                connection.close();
            }
        });
        if (ownsLoop) {
            loop().parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}
