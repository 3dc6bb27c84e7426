package io.tenure.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tenure.transport.tls.TlsWait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.helpers.NOPLogger;

final class StrangersTest {
    private long nowNanos;
    private Strangers strangers = strangers(10_000, 8);

    private Strangers strangers(int connectionsMax, int spare) {
        return new Strangers(
                new PortRules("a test", PortRules.Kind.CLIENTS, connectionsMax, spare, () -> null),
                new RateLimitedLog(NOPLogger.NOP_LOGGER, () -> 0),
                () -> nowNanos);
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
        nowNanos += Strangers.HELLO_NANOS;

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

    @ParameterizedTest
    @EnumSource(names = {"FOR_NODE", "FOR_CLIENT"})
    void aBurstDoesNotEvictHandshakesThatMakeProgress(TlsWait wait) throws IOException {
        List<Channel> begun = begin("10.0.0.1", 768);
        nowNanos += 10 * Strangers.STALLED_NANOS;
        begun.forEach(each -> strangers.onWait(each, wait));

        assertThat(connect("10.0.0.1", 10)).noneMatch(Channel::isOpen);
        assertThat(begun).allMatch(Channel::isOpen);
    }

    @Test
    void aClientThatSendsItsHandshakeSlowlyGoesBeforeOlderOnesThatWaitForTheNode() throws IOException {
        List<Channel> begun = begin("10.0.0.1", 768);
        Channel slow = begun.get(500);
        for (int i = 0; i < 4; i++) {
            strangers.onWait(slow, TlsWait.FOR_NODE);
            strangers.onWait(slow, TlsWait.FOR_CLIENT);
            nowNanos += Strangers.STALLED_NANOS / 4;
        }

        assertThat(connect("10.0.0.1", 1)).allMatch(Channel::isOpen);
        assertThat(begun).filteredOn(each -> !each.isOpen()).containsExactly(slow);
    }

    @Test
    void theHandshakesOfTwoAddressesDoNotLockOutAThird() throws IOException {
        begin("10.0.0.1", 512);
        begin("10.0.0.2", 512);

        List<Channel> third = begin("10.0.0.3", 100);
        begin("10.0.0.1", 100);

        assertThat(third).allMatch(Channel::isOpen);
    }

    @Test
    void aFullPortSparesOnlyTheHandshakesThatWaitForTheNode() throws IOException {
        strangers = strangers(3, 0);
        List<Channel> begun = begin("10.0.0.1", 2);
        strangers.onWait(begun.get(1), TlsWait.FOR_CLIENT);

        assertThat(begin("10.0.0.1", 2)).map(Channel::isOpen).containsExactly(true, false);
        assertThat(begun).map(Channel::isOpen).containsExactly(true, false);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 10_000})
    void threeAddressesDoNotEvictAFourthWhoseHelloIsUnread(int connectionsMax) throws IOException {
        strangers = strangers(connectionsMax, 0);
        for (int i = 0; i < 1_024; i++) {
            begin("10.0.0." + i % 3, 1);
        }

        List<Channel> fourth = connect("10.0.0.4", 2);
        begin("10.0.0.1", 5);
        begin("10.0.0.5", 5);

        assertThat(fourth).allMatch(Channel::isOpen);
    }

    @ParameterizedTest
    @EnumSource(names = {"FOR_HELLO", "FOR_CLOSE"})
    void anUnansweredOrFailedHandshakeIsNoProgress(TlsWait wait) throws IOException {
        begin("10.0.0.1", 511);
        List<Channel> begun = begin("10.0.0.2", 511);
        begin("10.0.0.3", 2);
        strangers.onWait(begun.get(500), wait);
        nowNanos += wait == TlsWait.FOR_HELLO ? Strangers.HELLO_NANOS : 0;

        assertThat(connect("10.0.0.1", 1)).allMatch(Channel::isOpen);
        assertThat(begun).filteredOn(each -> !each.isOpen()).containsExactly(begun.get(500));
    }

    private List<Channel> begin(String address, int count) throws IOException {
        List<Channel> channels = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            channels.addAll(connect(address, 1));
            strangers.onWait(channels.get(i), TlsWait.FOR_NODE);
        }
        return channels;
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
