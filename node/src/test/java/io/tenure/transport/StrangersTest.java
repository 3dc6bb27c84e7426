package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.helpers.NOPLogger;

final class StrangersTest {
    private Strangers strangers = strangers(10_000, 8);

    private static Strangers strangers(int connectionsMax, int spare) {
        return new Strangers(
                new PortRules("a test", PortRules.Kind.CLIENTS, connectionsMax, spare, () -> null),
                new RateLimitedLog(NOPLogger.NOP_LOGGER, () -> 0));
    }

    @Test
    void oneAddressEvictsOnlyItsOwnOldestUnauthenticatedConnections() throws IOException {
        Channel other = connect("10.0.0.1", 1).get(0);

        List<Channel> flood = connect("10.0.0.2", 2_000);

        assertThat(other.isOpen()).isTrue();
        assertThat(flood).filteredOn(Channel::isOpen).isEqualTo(flood.subList(2_000 - 768, 2_000));
    }

    @Test
    void addressesInOneIpv6NetworkShareOneConnectionLimit() throws IOException {
        Channel first = connect("fd00::1", 768).get(0);

        connect("fd00:0:0:1::1", 1);
        assertThat(first.isOpen()).isTrue();
        connect("fd00::2", 1);
        assertThat(first.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void fiveHundredClientsOfOneAddressCanConnectWhenAllUnauthenticatedSlotsAreTaken(int addresses) throws IOException {
        List<Channel> idle = new ArrayList<>();
        for (int i = 0; i < addresses; i++) {
            idle.addAll(connect("10.0.1." + i, 1_400 / addresses));
        }

        assertThat(connect("10.0.0.1", 500)).allMatch(Channel::isOpen);
        assertThat(idle).filteredOn(Channel::isOpen).hasSize(1_024 - 500);
    }

    @Test
    void aConnectionFloodOnAPortWithALowLimitSparesOtherAddressesAndLeavesASlotFree() throws IOException {
        strangers = strangers(10, 0);
        Channel peer = connect("10.0.0.1", 1).get(0);

        assertThat(connect("10.0.0.2", 100)).filteredOn(Channel::isOpen).hasSize(8);
        assertThat(peer.isOpen()).isTrue();
    }

    @Test
    void aNewConnectionEvictsAnUnauthenticatedClientButNotAnAuthenticatedOne() throws IOException {
        strangers = strangers(2, 8);
        List<Channel> channels = connect("10.0.0.1", 3);
        strangers.remove(channels.get(0));

        channels.forEach(strangers::beforeServing);

        assertThat(channels).map(Channel::isOpen).containsExactly(true, false, true);
    }

    private List<Channel> connect(String address, int count) throws IOException {
        InetSocketAddress remote = new InetSocketAddress(InetAddress.getByName(address), 1);
        List<Channel> channels = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Channel channel = new EmbeddedChannel() {
                @Override
                protected SocketAddress remoteAddress0() {
                    return remote;
                }
            };
            strangers.add(channel);
            channels.add(channel);
        }
        return channels;
    }
}
