package io.tenure.transport;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The connections that a port serves, up to a limit. Confined to the port's thread. */
public final class Places {
    private static final int RESERVE_SHARE = 10;

    private final int countMax;
    private final int reserve;
    private final Set<Channel> taken = new HashSet<>();
    private final Map<InetAddress, Integer> countByAddress = new HashMap<>();

    public Places(int countMax) {
        this(countMax, 0);
    }

    private Places(int countMax, int reserve) {
        this.countMax = countMax;
        this.reserve = reserve;
    }

    /**
     * Returns places whose last tenth is not for an address that has most of them, so a program that leaks connections
     * locks out only its own machine.
     */
    public static Places sharedByAddresses(int countMax) {
        return new Places(countMax, countMax / RESERVE_SHARE);
    }

    public int countMax() {
        return countMax;
    }

    public boolean has(Channel channel) {
        return taken.contains(channel);
    }

    /** Gives the connection a place until it closes, if it has none and one is free. Returns whether it has one. */
    public boolean tryTake(Channel channel) {
        if (has(channel) || !channel.isOpen()) {
            return has(channel);
        }
        InetAddress address = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getAddress() : null;
        boolean hasMost = countByAddress.getOrDefault(address, 0) > countMax / 2;
        if (taken.size() >= countMax - (hasMost ? reserve : 0)) {
            return false;
        }
        taken.add(channel);
        countByAddress.merge(address, 1, Integer::sum);
        channel.closeFuture().addListener(closed -> {
            taken.remove(channel);
            countByAddress.compute(address, (_, own) -> own == 1 ? null : own - 1);
        });
        return true;
    }
}
