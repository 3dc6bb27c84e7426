package io.tenure.bench.measure.geo.network;

/** The minimum latency that the network imposes on an operation, with a node in each region. */
public enum LowerBound {
    /** A read by lease. */
    TO_LEADER {
        @Override
        public double millis(RttTable trips, String client, String leader) {
            return trips.between(client, leader);
        }
    },
    /** A write, or a read that a majority confirms. */
    TO_LEADER_AND_MAJORITY {
        @Override
        public double millis(RttTable trips, String client, String leader) {
            return trips.between(client, leader) + trips.toMajority(leader, trips.regions());
        }
    },
    /** A read at the nearest node that the leader confirms. */
    TO_NEAREST_AND_LEADER {
        @Override
        public double millis(RttTable trips, String client, String leader) {
            return trips.between(client, client) + (client.equals(leader) ? 0 : trips.between(client, leader));
        }
    },
    /** A read through the nearest node's etcd or Redis port. The leader's own port needs a majority. */
    THROUGH_PORT {
        @Override
        public double millis(RttTable trips, String client, String leader) {
            return TO_NEAREST_AND_LEADER.millis(trips, client, leader)
                    + (client.equals(leader) ? trips.toMajority(leader, trips.regions()) : 0);
        }
    },
    /** A read at the nearest node with {@code quorumReads}. One of three voters is a majority with the leader. */
    TO_NEAREST_AND_QUORUM {
        @Override
        public double millis(RttTable trips, String client, String leader) {
            boolean needsRound = client.equals(leader) || trips.regions().size() > 3;
            return TO_NEAREST_AND_LEADER.millis(trips, client, leader)
                    + (needsRound ? trips.toMajority(leader, trips.regions()) : 0);
        }
    },
    /** A read that the nearest node serves locally. */
    TO_NEAREST {
        @Override
        public double millis(RttTable trips, String client, String leader) {
            return trips.between(client, client);
        }
    };

    /** Returns the lower bound for a client and a leader in these regions. */
    public abstract double millis(RttTable trips, String client, String leader);
}
