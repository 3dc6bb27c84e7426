package io.tenure.client.logic;

/**
 * One transmission of an operation to one node.
 *
 * @param confirmingNode the follower that is to confirm a provisional response, or null if the request asks for none
 */
record Attempt(long requestId, Operation operation, Connection connection, long sentAtNanos, Node confirmingNode) {
    Node node() {
        return connection.node;
    }

    /** Whether the operation waits for this attempt, and has not been retried since. */
    boolean isCurrent() {
        return operation.current != null && operation.current.requestId == requestId;
    }
}
