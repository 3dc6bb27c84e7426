package io.tenure.gateway;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;

/** The counters of a {@link ClientGateway}. Its thread updates them; other threads may read slightly old values. */
public final class GatewayMeter {
    /** The outcome of a read. */
    public enum ReadEnd {
        /** Served on the network thread, under a lease or from data that was fresh enough. */
        AT_ONCE,
        /** Served by the applier, after the Raft core had confirmed the read. */
        CONFIRMED,
        REFUSED
    }

    private final long[] replies = new long[Outcome.values().length];
    private final long[][] reads = new long[ReadMode.values().length][ReadEnd.values().length];
    private long holderReads;
    private long sets;
    private long deletes;
    private long transactions;
    private long failedWrites;
    private long watchResyncs;
    private long earlyConfirmations;

    GatewayMeter() {}

    void onSet(boolean isCompareAndSet) {
        sets++;
        transactions += isCompareAndSet ? 1 : 0;
    }

    void onTransaction(TransactionRequest transaction) {
        transactions++;
        for (int i = 0; i < transaction.getStepsCount(); i++) {
            StepKind kind = transaction.getSteps(i).getKind();
            deletes += kind == StepKind.DELETE ? 1 : 0;
            sets += kind == StepKind.DELETE || kind == StepKind.GET || kind == StepKind.EXPIRE ? 0 : 1;
        }
    }

    void onReadAtOnce(ReadMode mode, boolean usedReadLease) {
        holderReads += usedReadLease ? 1 : 0;
        reads[mode.getNumber()][indexOf(ReadEnd.AT_ONCE)]++;
    }

    /** The number of single-key reads served under a follower's read lease. */
    public long holderReads() {
        return holderReads;
    }

    /** Counts the outcome of a request that was queued for another stage. {@code mode} is null unless it is a read. */
    void onResponse(boolean isWrite, ReadMode mode, Outcome outcome) {
        if (mode != null) {
            reads[mode.getNumber()][indexOf(outcome == Outcome.DONE ? ReadEnd.CONFIRMED : ReadEnd.REFUSED)]++;
        }
        // A redirect is how clients find the leader, so it is not a failure.
        failedWrites += isWrite && outcome != Outcome.DONE && outcome != Outcome.NOT_LEADER ? 1 : 0;
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal only indexes a private array.
    private static int indexOf(ReadEnd end) {
        return end.ordinal();
    }

    /** Counts a successful response that is sent without a message object. */
    void onDone() {
        replies[Outcome.DONE_VALUE]++;
    }

    void onReply(ClientReply reply) {
        replies[reply.getOutcomeValue()] += 1 + reply.getFollowing();
        watchResyncs += reply.getWatch().getCompacted() ? 1 : 0;
    }

    public long replies(Outcome outcome) {
        return replies[outcome.getNumber()];
    }

    /** The number of reads. Each page of a scan counts as one. */
    public long reads(ReadMode mode, ReadEnd end) {
        return reads[mode.getNumber()][indexOf(end)];
    }

    /** The number of SETs, compare-and-sets and transaction steps that write a value, received as leader. */
    public long sets() {
        return sets;
    }

    /** The number of deleting transaction steps received as leader. */
    public long deletes() {
        return deletes;
    }

    /** The number of writes other than plain SETs received as leader. */
    public long transactions() {
        return transactions;
    }

    /**
     * The number of queued writes that were refused or whose outcome is unknown. Redirects to the leader do not count.
     */
    public long failedWrites() {
        return failedWrites;
    }

    /** How often a watch asked for log entries that had already been compacted. */
    public long watchResyncs() {
        return watchResyncs;
    }

    /** Counts writes of Redis and HTTP clients that this node confirmed before the leader's response arrived. */
    public void onEarlyConfirmations(int writes) {
        earlyConfirmations += writes;
    }

    public long earlyConfirmations() {
        return earlyConfirmations;
    }
}
