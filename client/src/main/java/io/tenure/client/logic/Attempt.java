package io.tenure.client.logic;

/** One transmission of an operation to one node. */
final class Attempt {
    private final long requestId;
    private final Operation operation;
    private final Node node;
    private final long sentAtNanos;
    private final Node confirmingNode;

    Attempt(long requestId, Operation operation, Node node, long sentAtNanos, Node confirmingNode) {
        this.confirmingNode = confirmingNode;
        this.requestId = requestId;
        this.operation = operation;
        this.node = node;
        this.sentAtNanos = sentAtNanos;
    }

    long requestId() {
        return requestId;
    }

    Operation operation() {
        return operation;
    }

    Node node() {
        return node;
    }

    long sentAtNanos() {
        return sentAtNanos;
    }

    /** The follower that is to confirm a provisional response, or null if the request asks for none. */
    Node confirmingNode() {
        return confirmingNode;
    }
}
