package io.tenure.api.etcd;

import io.netty.channel.Channel;

/** Counts the connections that the port serves. Confined to the port's loop. */
final class Places {
    private final int countMax;
    private int count;

    Places(int countMax) {
        this.countMax = countMax;
    }

    int countMax() {
        return countMax;
    }

    /** Gives the connection a place until it closes, if one is free. */
    boolean tryTake(Channel channel) {
        if (count >= countMax) {
            return false;
        }
        count++;
        channel.closeFuture().addListener(closed -> count--);
        return true;
    }
}
