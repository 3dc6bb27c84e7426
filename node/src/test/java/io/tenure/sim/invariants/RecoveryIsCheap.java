package io.tenure.sim.invariants;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.raft.Parameters;
import io.tenure.sim.world.SimNode;
import java.util.Arrays;
import java.util.List;

/**
 * A member is sent only what it has missed. Entries that it already has reach it up to one window and one batch for
 * each lost message, lost connection or new term, apart from probes. It gets a snapshot only if the leader's log does
 * not suffice, or to free memory.
 */
public final class RecoveryIsCheap extends Invariant {
    private static final int PROBE_BYTES_MAX = 4 << 10;
    /** No more allowances carry over to a new term, or the early losses of a run would excuse anything later. */
    private static final int CARRIED_ALLOWANCES_MAX = 4;

    /** One direction between two nodes. */
    private static final class Link {
        private long sentFrames;
        private long lastArrivedFrame;
        private long term = -1;
        /** How many windows, each with a batch, the receiver may still get twice. */
        private double allowances;

        private EntryId lastPrev;

        /**
         * The fewest entries that the receiver shared with the sender when, in this term, it was found to be behind.
         */
        private long sharedEntries;

        private long outOfMemoryTerm = -1;

        private void allowWindow() {
            allowances++;
        }
    }

    private final List<SimNode> nodes;
    private final Link[][] links;

    RecoveryIsCheap(List<SimNode> nodes) {
        this.nodes = nodes;
        links = new Link[nodes.size()][nodes.size()];
        Arrays.stream(links).forEach(row -> Arrays.setAll(row, to -> new Link()));
    }

    /** Numbers a frame of the main connection. */
    public long onFrameSent(int from, int to) {
        return ++links[from][to].sentFrames;
    }

    /** A run of lost frames counts as one loss, and so does a frame that is late or arrives twice. */
    public void onFrameArrived(int from, int to, long number) {
        if (number != links[from][to].lastArrivedFrame + 1) {
            onLoss(from, to);
        }
        links[from][to].lastArrivedFrame = number;
    }

    public void onLoss(int one, int other) {
        links[one][other].allowWindow();
        links[other][one].allowWindow();
    }

    @Override
    void onArrival(int from, SimNode to, Message message) {
        if (!(message instanceof Message.AppendEntry append) || append.term() < to.raft.currentTerm()) {
            return;
        }
        Link link = links[from][to.id];
        if (append.term() > link.term) {
            link.term = append.term();
            link.allowances = Math.min(CARRIED_ALLOWANCES_MAX, link.allowances);
            link.sharedEntries = Long.MAX_VALUE;
            link.allowWindow();
        }
        if (!to.raft.log().holds(append.prev())
                || to.raft.commitIndex() < nodes.get(from).base.index()) {
            link.sharedEntries = Math.min(link.sharedEntries, sharedEntries(to.log, nodes.get(from).log));
        }
        if (append.entries().isEmpty()) {
            return;
        }
        long bytes = bytesOf(append.entries());
        boolean isRepeatedProbe = append.prev().equals(link.lastPrev) && bytes <= PROBE_BYTES_MAX;
        link.lastPrev = append.prev();
        if (!isRepeatedProbe) {
            Parameters limits = nodes.get(from).parameters;
            link.allowances -= (double) bytesOf(heldBy(to, append))
                    / (limits.inflightBytesMax() + Math.max(limits.batchBytesMax(), bytes));
            require(
                    link.allowances >= 0,
                    "{} has {} entries, but node {} keeps sending those after {}",
                    to,
                    to.log.lastIndex(),
                    from,
                    append.prev());
        }
    }

    private static List<Entry> heldBy(SimNode member, Message.AppendEntry append) {
        int count = 0;
        for (Entry entry : append.entries()) {
            long index = append.prev().index() + count + 1;
            if (index > member.log.lastIndex() || member.log.term(index) != entry.term()) {
                break;
            }
            count++;
        }
        return append.entries().subList(0, count);
    }

    private static long sharedEntries(LogMirror one, LogMirror other) {
        long index = Math.min(one.lastIndex(), other.lastIndex());
        while (index > 0 && one.term(index) != other.term(index)) {
            index--;
        }
        return index;
    }

    private static long bytesOf(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::length).sum();
    }

    @Override
    void onSend(SimNode from, int to, Message message) {
        if (message instanceof Message.AppendEntryReply reply) {
            Link link = links[to][from.id];
            link.outOfMemoryTerm = reply.capacity().outOfMemory() ? reply.term() : link.outOfMemoryTerm;
        } else if (message instanceof Message.InstallSnapshot) {
            Link link = links[from.id][to];
            long shared = link.term == message.term() ? link.sharedEntries : sharedEntries(from.log, nodes.get(to).log);
            require(
                    shared < from.base.index() || link.outOfMemoryTerm >= message.term(),
                    "{} sends a snapshot to node {}, which has had {} entries, although its log continues after {}",
                    from,
                    to,
                    shared,
                    from.base);
        }
    }
}
