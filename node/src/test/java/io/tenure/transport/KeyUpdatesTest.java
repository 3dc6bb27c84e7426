package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.tenure.protocol.Channels;
import io.tenure.protocol.tls.Dialer;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.tls.TlsProvider;
import java.io.EOFException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The JDK updates the keys of a busy connection by itself. It reads its limit only once, so a lower one needs another
 * JVM.
 */
@Tag("full")
final class KeyUpdatesTest {
    @Test
    void busyConnectionsSurviveManyTlsKeyUpdates(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BusyConnection.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Sends many records without waiting, and expects all their bytes back. */
    static final class BusyConnection extends SimpleChannelInboundHandler<ByteBuf> {
        private static final int BYTES = 2 << 20;

        private final CompletableFuture<Void> echoed = new CompletableFuture<>();
        private final int writeBytes;
        private int receivedBytes = -"node\n".length();

        private BusyConnection(int writeBytes) {
            this.writeBytes = writeBytes;
        }

        public static void main(String[] args) throws Exception {
            Security.setProperty("jdk.tls.keyLimits", "AES/GCM/NoPadding KeyUpdate 2^15");
            // BoringSSL may refuse the JDK's bursts of updates. SecuredListenerTest covers the updates that it accepts.
            try (EchoPort port = EchoPort.start(Path.of(args[0]), TlsProvider.JDK)) {
                for (Dialer dialer : List.of(port.tls.dialer(), SecuredCluster.dialer(port.files, ""))) {
                    for (int writeBytes : List.of(512, 1 << 20)) {
                        BusyConnection busy = new BusyConnection(writeBytes);
                        Channel channel = new Channels(port.network.loop(), port.network.transport(), dialer)
                                .connect(
                                        port.address(),
                                        20_000,
                                        opened -> opened.pipeline().addLast(busy))
                                .channel();
                        busy.echoed.get(1, TimeUnit.MINUTES);
                        assertThat(channel.isActive()).isTrue();
                    }
                }
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
            receivedBytes += bytes.readableBytes();
            if (receivedBytes == 0) {
                for (int sent = 0; sent < BYTES; sent += writeBytes) {
                    ctx.writeAndFlush(ctx.alloc().buffer(writeBytes).writeZero(writeBytes))
                            .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
                }
            } else if (receivedBytes == BYTES) {
                echoed.complete(null);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            echoed.completeExceptionally(cause);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            echoed.completeExceptionally(new EOFException("closed after " + receivedBytes + " bytes"));
        }
    }
}
