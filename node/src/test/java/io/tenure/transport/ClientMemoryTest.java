package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class ClientMemoryTest {
    private final ClientMemory memory = new ClientMemory(10_000, () -> 0);

    private final class Client {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final ClientMemory.Account account = memory.open(channel, "client");

        void leaveUnread(int bytes) {
            var _ = channel.write(Unpooled.wrappedBuffer(new byte[bytes]), channel.voidPromise());
            account.hold(0);
        }
    }

    @Test
    void closesTheLargestConnectionAndTheOldestAmongEquals() {
        Client first = new Client();
        Client second = new Client();
        Client third = new Client();
        first.account.hold(4000);
        second.account.add(4000);
        third.account.hold(2000);
        assertThat(first.channel.isOpen()).isTrue();
        third.account.hold(2001);
        assertThat(first.channel.isOpen()).isFalse();
        assertThat(first.account.isClosed()).isTrue();
        assertThat(second.channel.isOpen()).isTrue();
        assertThat(third.channel.isOpen()).isTrue();
    }

    @Test
    void countsResponsesOnlyUntilTheyAreSent() {
        Client reader = new Client();
        Client other = new Client();
        reader.leaveUnread(7000);
        reader.channel.flush();
        other.account.hold(6000);
        assertThat(reader.channel.isOpen()).isTrue();
        assertThat(other.channel.isOpen()).isTrue();
        reader.leaveUnread(7000);
        assertThat(reader.channel.isOpen()).isFalse();
    }

    @Test
    void aClosedConnectionReleasesAllItsMemory() {
        Client gone = new Client();
        gone.account.add(9000);
        gone.channel.close().syncUninterruptibly();
        gone.account.add(9000);
        Client next = new Client();
        next.account.hold(10_000);
        assertThat(next.channel.isOpen()).isTrue();
    }
}
