package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.tenure.transport.peer.PeerNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests how a node's event loop shares its time between hundreds of ready sockets and its tasks. */
final class PollingTest {
    private static final int CLIENTS = 300;
    private static final int SOCKETS_PER_POLL = 64;

    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger reads = new AtomicInteger();
    private final CompletableFuture<Integer> readsBeforeTask = new CompletableFuture<>();

    @Test
    void furtherPollsJoinACommitUntilTheirTimeIsUp() throws Exception {
        assumeTrue(Epoll.isAvailable(), "NIO handles all ready sockets in each poll");
        Network network = Network.open(Thread::new, System::nanoTime);
        Listener port = Listener.open(network, PeerNode.ANY_PORT, new PortRules("clients", CLIENTS), channel -> {
            channel.pipeline().addLast(new SlowReader());
            accepted.incrementAndGet();
        });
        List<RawConnection> clients = new ArrayList<>();
        try {
            while (clients.size() < CLIENTS) {
                clients.add(new RawConnection(port.address()));
            }
            Await.until("all clients are connected", () -> accepted.get() == CLIENTS);
            // The event loop polls nothing while it sends these bytes itself.
            network.loop().submit(() -> sendOneByteEach(clients)).sync();

            assertThat(readsBeforeTask.get(1, TimeUnit.MINUTES)).isBetween(SOCKETS_PER_POLL + 1, 2 * SOCKETS_PER_POLL);
        } finally {
            for (RawConnection client : clients) {
                client.close();
            }
            port.close();
            network.close();
        }
    }

    private static Void sendOneByteEach(List<RawConnection> clients) throws Exception {
        for (RawConnection client : clients) {
            client.bytes(new byte[1]);
        }
        return null;
    }

    /** Leaves a task behind, as a write does. One poll of such readers uses up the time for further polls. */
    private final class SlowReader extends SimpleChannelInboundHandler<Object> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object bytes) {
            reads.incrementAndGet();
            ctx.executor().execute(() -> readsBeforeTask.complete(reads.get()));
            long endNanos = System.nanoTime() + TimeUnit.MICROSECONDS.toNanos(100);
            while (System.nanoTime() - endNanos < 0) {
                Thread.onSpinWait();
            }
        }
    }
}
