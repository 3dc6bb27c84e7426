package io.tenure.raft;

import io.tenure.storage.entry.LineEncoder;

/** The leader of three nodes, which offers each write for early commit, for the tests of other packages. */
public final class OfferingLeader {
    private final TestNode node = TestNode.of(0, Tuning.of(3).uncommittedBytesMax(16 << 20));

    public OfferingLeader() {
        elect();
    }

    public RaftView raft() {
        return node.raft();
    }

    /** Appends a write and offers it for early commit. The write stays uncommitted. Returns its index. */
    public long write(String key, int valueLength) {
        long index = raft().log().lastIndex() + 1;
        node.turn(
                new Input.Propose(index, LineEncoder.set(key, "v".repeat(valueLength), 1, index, raft().currentTerm())),
                new Input.Offer(index));
        return index;
    }

    public void commit(long index) {
        node.receive(1, Peers.ack(Peers.lastAppend(node, 1), index, index));
    }

    /** Another leader replaces the uncommitted entries with its NO-OP, and then this node leads again. */
    public void loseUncommittedWrites() {
        long term = raft().currentTerm();
        long committed = raft().commitIndex();
        node.receive(1, Peers.append(term + 1, new EntryId(committed, term), committed, Lines.noOp(term + 1)));
        elect();
    }

    private void elect() {
        Peers.elect(node, 1);
        commit(raft().log().lastIndex());
    }
}
