package io.tenure.protocol;

import java.util.Locale;

/** The ports that serve clients, as status responses and metrics name them. */
public enum ClientPort {
    CLIENT("client"),
    REDIS("redis"),
    REDIS_CLUSTER("redisCluster"),
    HTTP("http"),
    ETCD("etcd");

    private final String prefix;

    ClientPort(String prefix) {
        this.prefix = prefix;
    }

    /** Whether a port has so many connections that operators should be warned. The alert has the same threshold. */
    public static boolean isNearLimit(long connections, long connectionsMax) {
        return connections > 0 && 10 * connections >= 9 * connectionsMax;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The name of the status number that counts the open connections. */
    public String connectionsName() {
        return prefix + "Connections";
    }

    public String connectionsMaxName() {
        return connectionsName() + "Max";
    }
}
