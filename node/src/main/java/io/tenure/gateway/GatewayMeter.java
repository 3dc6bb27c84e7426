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
        /** On the network thread: by the lease, or of data that were new enough. */
        AT_ONCE,
        /** By the applier, once the core had confirmed it. */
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

    void onReadAtOnce(ReadMode mode) {
        reads[mode.getNumber()][place(ReadEnd.AT_ONCE)]++;
    }

    void onHolderRead(ReadMode mode) {
        onReadAtOnce(mode);
        holderReads++;
    }

    /** Reads of one key that a read lease has allowed on the network thread. */
    public long holderReads() {
        return holderReads;
    }

    /** Of a request that had a ticket; {@code mode} is null unless it is a read. */
    void onAnswered(boolean isWrite, ReadMode mode, Outcome outcome) {
        if (mode != null) {
            reads[mode.getNumber()][place(outcome == Outcome.DONE ? ReadEnd.CONFIRMED : ReadEnd.REFUSED)]++;
        }
        // To be sent on to the leader is how clients find it.
        failedWrites += isWrite && outcome != Outcome.DONE && outcome != Outcome.NOT_LEADER ? 1 : 0;
    }

    @SuppressWarnings("EnumOrdinal") // A place in an array of this class.
    private static int place(ReadEnd end) {
        return end.ordinal();
    }

    /** Counts a successful response that is sent without a message object. */
    void onDone() {
        replies[Outcome.DONE_VALUE]++;
    }

    void onReply(ClientReply reply) {
        replies[reply.getOutcomeValue()]++;
        watchResyncs += reply.getWatch().getCompacted() ? 1 : 0;
    }

    /** Answers with this outcome. */
    public long replies(Outcome outcome) {
        return replies[outcome.getNumber()];
    }

    /** Reads and pages of scans. */
    public long reads(ReadMode mode, ReadEnd end) {
        return reads[mode.getNumber()][place(end)];
    }

    /** Plain writes, and steps that make a value, that came while the node led. */
    public long sets() {
        return sets;
    }

    /** Steps that delete, likewise. */
    public long deletes() {
        return deletes;
    }

    /** All writes but plain ones, likewise. */
    public long transactions() {
        return transactions;
    }

    /** Writes that the core has refused as leader, or whose outcome it could not tell. */
    public long failedWrites() {
        return failedWrites;
    }

    /** Watchers who were told that the log does not reach back to their place. */
    public long watchResyncs() {
        return watchResyncs;
    }
}
