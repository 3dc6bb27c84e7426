package io.tenure.api.redis.pubsub;

/** Stands for messages that a broker has not delivered yet. */
public final class Undelivered {
    private Undelivered() {}

    public static void add(Broker broker, long bytes) {
        broker.submitLater(bytes, () -> true);
    }
}
