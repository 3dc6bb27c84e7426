package io.tenure.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.tenure.protocol.Channels;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.tls.CommonKeys;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.RevocationFile;
import io.tenure.protocol.tls.TestCertificates;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.tls.NodeKeys;
import io.tenure.transport.tls.NodeTls;
import io.tenure.transport.tls.TlsProvider;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A TLS port that sends each client's identity as one line, and then echoes its input. The byte '!' stands for a valid
 * token.
 */
public final class EchoPort implements AutoCloseable {
    static final String REALM = "test";

    /** The port uses the revocation lists in this file, if it exists beside the CA's at the start. */
    static final String CRL = "revoked.crl";

    public final TestCertificates certificates;
    final TlsFiles files;
    final NodeTls tls;
    final Network network;

    /** The bytes that have reached the port's handlers. */
    final AtomicLong receivedBytes = new AtomicLong();

    final BlockingQueue<Channel> served = new LinkedBlockingQueue<>();

    private final ScheduledExecutorService reloads = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new ArrayList<>();
    private final IoThreads ioThreads;
    private final Listener listener;

    /** No handshake makes progress before {@link #runHandshakes}. */
    public EchoPort(
            Path folder,
            TlsProvider provider,
            boolean acceptsPlaintext,
            PortRules.Kind kind,
            int connectionsMax,
            long memoryBytesMax)
            throws IOException, TlsFileException {
        this(
                new TestCertificates(folder, REALM),
                TestCertificates::node,
                provider,
                acceptsPlaintext,
                kind,
                connectionsMax,
                memoryBytesMax);
    }

    EchoPort(
            TestCertificates certificates,
            Function<TestCertificates, TlsFiles> node,
            TlsProvider provider,
            boolean acceptsPlaintext,
            PortRules.Kind kind,
            int connectionsMax,
            long memoryBytesMax)
            throws IOException, TlsFileException {
        this.certificates = certificates;
        files = node.apply(certificates);
        Optional<RevocationFile> crl = Optional.of(files.ca().resolveSibling(CRL))
                .filter(Files::exists)
                .map(RevocationFile::new);
        tls = new NodeTls(
                new NodeKeys.Source(files, REALM, List.of("127.0.0.1"), Optional.empty(), crl),
                new NodeTls.Rules(acceptsPlaintext, true),
                provider,
                reloads);
        network = Network.open(Thread::new, System::nanoTime, new ClientMemory(memoryBytesMax, System::nanoTime))
                .with(Optional.of(tls));
        PortRules rules = new PortRules(
                "a test", kind, connectionsMax, 2, () -> new FixedRecvByteBufAllocator(16 << 10).maxMessagesPerRead(1));
        ioThreads = DefaultIoThreads.start(network);
        listener = Listener.open(network.with(ioThreads), new HostPort("127.0.0.1", 0), rules, channel -> {
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            channel.pipeline().addLast(new Echo());
            served.add(channel);
        });
    }

    /** Starts a client port that requires TLS, together with its handshake threads. */
    static EchoPort start(Path folder, TlsProvider provider) throws IOException, TlsFileException {
        return new EchoPort(folder, provider, false, PortRules.Kind.CLIENTS, 100, Long.MAX_VALUE).runHandshakes();
    }

    public EchoPort runHandshakes() {
        workers.execute(tls::servePeerHandshakes);
        workers.execute(tls::serveClientHandshakes);
        return this;
    }

    InetSocketAddress address() {
        return listener.address();
    }

    Socket plaintext() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), address().getPort());
        socket.setSoTimeout(20_000);
        sockets.add(socket);
        return socket;
    }

    public SSLSocket connect(TlsFiles client) throws IOException {
        return connect(SecuredCluster.sslContext(client));
    }

    /** Connects as the SDK does, so that the port may choose BoringSSL. */
    SSLSocket connect(SSLContext context) throws IOException {
        SSLSocket socket = connectUnannounced(context);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {CommonKeys.ANNOUNCEMENT});
        socket.setSSLParameters(parameters);
        return socket;
    }

    /** Connects as Redis and HTTP clients do, which may have any key, and may close their side early. */
    SSLSocket connectUnannounced(SSLContext context) throws IOException {
        SSLSocket socket = SecuredCluster.socket(context, address().getPort());
        sockets.add(socket);
        return socket;
    }

    /** The first bytes that arrive, or the message of the failure. */
    @SuppressWarnings("FutureReturnValueIgnored") // The server is listening.
    CompletableFuture<String> dial(Dialer dialer, SocketAddress address) {
        CompletableFuture<String> result = new CompletableFuture<>();
        new Channels(network.loop(), network.transport(), dialer)
                .connect(
                        address,
                        20_000,
                        channel -> channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext ctx, Object message) {
                                result.complete(((ByteBuf) message).toString(US_ASCII));
                                ((ByteBuf) message).release();
                            }

                            @Override
                            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                                if (cause instanceof SSLException) {
                                    result.complete(cause.getMessage());
                                }
                            }
                        }));
        return result;
    }

    /** Sends an empty line, and returns the client's identity as the port reports it. */
    public static String greet(Socket socket) throws IOException {
        socket.getOutputStream().write('\n');
        String identity = readLine(socket);
        assertThat(readLine(socket)).isEmpty();
        return identity;
    }

    static String readLine(Socket socket) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = socket.getInputStream().read();
                next != '\n';
                next = socket.getInputStream().read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString();
    }

    static boolean echoes(Socket socket) throws IOException {
        socket.getOutputStream().write('?');
        return socket.getInputStream().read() == '?';
    }

    /** Fails if the port has not closed the connection within the socket's timeout. */
    static void awaitClosed(Socket socket) throws SocketTimeoutException {
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            assertThat(e).isInstanceOfAny(SocketException.class, SSLException.class);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        ioThreads.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        reloads.shutdownNow();
        workers.shutdownNow();
        network.close();
        tls.close();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The tests see what arrives.
    private final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.writeAndFlush(
                    Unpooled.copiedBuffer(ChannelSecurity.of(ctx.channel()).identity() + "\n", US_ASCII));
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            receivedBytes.addAndGet(bytes.readableBytes());
            if (bytes.bytesBefore((byte) '!') >= 0) {
                // Like the real ports, this one checks the token in a later turn of the event loop.
                ctx.executor().execute(ChannelSecurity.of(ctx.channel())::onAuthenticated);
            }
            ctx.writeAndFlush(bytes);
            ctx.channel().config().setAutoRead(ctx.channel().isWritable());
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            ctx.channel().config().setAutoRead(ctx.channel().isWritable());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                ctx.writeAndFlush(Unpooled.copiedBuffer("end", US_ASCII)).addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
