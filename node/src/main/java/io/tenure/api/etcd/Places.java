package io.tenure.api.etcd;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the connections that the port serves. The last tenth of the places is not for an address that has most of
 * them, so a program that leaks connections locks out only its own machine. Confined to the port's loop.
 */
final class Places {
    private static final int RESERVE_SHARE = 10;

    private final int countMax;
    private final Map<InetAddress, Integer> countByAddress = new HashMap<>();
    private int count;

    Places(int countMax) {
        this.countMax = countMax;
    }

    int countMax() {
        return countMax;
    }

    /** Gives the connection a place until it closes, if one is free. */
    boolean tryTake(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            return false; // It has closed.
        }
        InetAddress address = remote.getAddress();
        boolean hasMost = countByAddress.getOrDefault(address, 0) > countMax / 2;
        if (count >= countMax - (hasMost ? countMax / RESERVE_SHARE : 0)) {
            return false;
        }
        count++;
        countByAddress.merge(address, 1, Integer::sum);
        channel.closeFuture().addListener(closed -> {
            count--;
            countByAddress.compute(address, (unused, own) -> own == 1 ? null : own - 1);
        });
        return true;
    }
}
