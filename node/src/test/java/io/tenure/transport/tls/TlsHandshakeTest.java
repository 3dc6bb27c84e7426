package io.tenure.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

final class TlsHandshakeTest {
    @Test
    void aPartialOrInvalidHelloIsNotReportedAsProgress() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        List<Object> waits = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(
                new TlsHandshake(new HandshakeSteps(hello -> engine, chain -> false), Runnable::run, false),
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                        waits.add(event);
                    }
                });

        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        assertThat(waits).containsExactly(TlsWait.FOR_HELLO);

        // The first record has only the header of a ClientHello, and the second has its body of one byte.
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {3, 3, 0, 4, 1, 0, 0, 1}));
        assertThat(waits).endsWith(TlsWait.FOR_NODE, TlsWait.FOR_HELLO);
        assertThatThrownBy(() -> channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16, 3, 3, 0, 1, 0})))
                .isInstanceOf(SSLException.class);
        assertThat(waits).endsWith(TlsWait.FOR_CLOSE);
        channel.finishAndReleaseAll();
    }
}
