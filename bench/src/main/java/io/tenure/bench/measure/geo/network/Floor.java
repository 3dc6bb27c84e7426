package io.tenure.bench.measure.geo.network;

/** What the distances alone cost an operation, with a node in each region. */
public enum Floor {
    /** A read by lease. */
    TO_LEADER {
        @Override
        public double millis(RoundTrips trips, String client, String leader) {
            return trips.between(client, leader);
        }
    },
    /** A write, or a read that a majority confirms. */
    TO_LEADER_AND_MAJORITY {
        @Override
        public double millis(RoundTrips trips, String client, String leader) {
            return trips.between(client, leader) + trips.toMajority(leader, trips.regions());
        }
    },
    /** A read at the nearest node that the leader confirms. */
    TO_NEAREST_AND_LEADER {
        @Override
        public double millis(RoundTrips trips, String client, String leader) {
            return trips.between(client, client) + (client.equals(leader) ? 0 : trips.between(client, leader));
        }
    },
    /** A read that the nearest node answers of itself. */
    TO_NEAREST {
        @Override
        public double millis(RoundTrips trips, String client, String leader) {
            return trips.between(client, client);
        }
    };

    /** Of an operation of a client in this region. */
    public abstract double millis(RoundTrips trips, String client, String leader);
}
