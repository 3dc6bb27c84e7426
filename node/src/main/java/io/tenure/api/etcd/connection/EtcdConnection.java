package io.tenure.api.etcd.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.security.Caller;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.ClientTurns;
import io.tenure.transport.ConnectionMeter;
import io.tenure.transport.Network;
import io.tenure.transport.Places;
import io.tenure.transport.RateLimitedLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * What a connection has whatever its protocol is: a caller, memory, and a place among the port's connections. It is the
 * last handler of its channel. Confined to the port's loop.
 */
public final class EtcdConnection extends ChannelInboundHandlerAdapter {
    /** How long a connection stays open to be told that it is refused. */
    public static final int REFUSED_MILLIS_MAX = 1_000;

    /** Counts the calls of a port. */
    public interface Meter {
        void onCallEnded(EtcdMethod method, StatusCode code, long nanos);
    }

    /**
     * What the connections of a port share.
     *
     * @param version the version of etcd that the port claims to be
     */
    public record Port(
            Network network, Service service, String version, Places places, Meter meter, RateLimitedLog log) {}

    private final Port port;
    private final Channel channel;
    private final ConnectionMeter meter;
    private final ConnectionMemory memory;
    private final Caller caller;
    private final ConnectionLogin login;
    private Runnable stop = this::close;
    private boolean isStopping;

    public EtcdConnection(Port port, Channel channel, ConnectionMeter meter) {
        this.port = port;
        this.channel = channel;
        this.meter = meter;
        InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
        caller = new Caller(
                Caller.Port.ETCD,
                remote.getHostString() + ":" + remote.getPort(),
                ChannelSecurity.of(channel).identity());
        login = new ConnectionLogin(channel, meter, caller, this::stop);
        memory = new ConnectionMemory(port.network().memory(), channel, login::isStranger);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        meter.countFor(caller);
        if (!tryAdmit()) {
            port.log().warn("refused etcd connection {}: {}", caller.address(), whyRefused());
            var _ = later(REFUSED_MILLIS_MAX, () -> {
                if (!tryAdmit()) {
                    close();
                }
            });
        }
    }

    /** Runs a task later, unless the connection has closed by then. */
    public Future<?> later(int delayMillis, Runnable task) {
        Future<?> timer = loop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
        return timer;
    }

    /** A connection beyond the limit moves up if another has closed meanwhile. */
    public boolean tryAdmit() {
        return port.places().tryTake(channel);
    }

    /** Go's client resumes its watches and repeats its reads only after {@code Unavailable}. */
    public void requireAdmission() throws BadCallException {
        if (!tryAdmit()) {
            throw new BadCallException(StatusCode.UNAVAILABLE, "etcdserver: " + whyRefused());
        }
    }

    private String whyRefused() {
        return "too many connections: this node's etcd port accepts "
                + port.places().countMax() + ", because of limits.connectionsMax or the size of its heap,"
                + " and one address gets nine tenths of them";
    }

    public Port port() {
        return port;
    }

    EventLoop loop() {
        return port.network().loop();
    }

    public ClientTurns turns() {
        return port.network().turns();
    }

    public Caller caller() {
        return caller;
    }

    public ConnectionLogin login() {
        return login;
    }

    public ConnectionMemory memory() {
        return memory;
    }

    /** Counts a request for {@code kv clients}. */
    void count(EtcdMethod method, Message request) {
        if (meter.onRequests(1)) {
            meter.sample(method.name(), keyOf(request));
        }
    }

    private static ByteString keyOf(Message request) {
        if (request instanceof RangeRequest range) {
            return range.getKey();
        }
        if (request instanceof PutRequest put) {
            return put.getKey();
        }
        if (request instanceof TxnRequest txn && txn.getCompareCount() > 0) {
            return txn.getCompare(0).getKey();
        }
        return request instanceof DeleteRangeRequest delete ? delete.getKey() : null;
    }

    public void countRefusal() {
        meter.onRefusal();
    }

    /** Sets how the connection's protocol stops. Until then, it just closes. */
    public void stopWith(Runnable protocol) {
        stop = protocol;
    }

    /** Closes the connection once its calls in flight have their responses. */
    public void stop() {
        if (!isStopping) {
            isStopping = true;
            stop.run();
        }
    }

    public void logClosing(String why) {
        port.log().warn("closed etcd connection {}: {}", caller.address(), why);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException)) {
            port.log().warn("closed etcd connection {}", caller.address(), cause);
        }
        close();
    }

    public void close() {
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
}
