package io.tenure.gateway;

import io.tenure.kv.watch.Poll;
import io.tenure.kv.watch.Watcher;
import io.tenure.kv.watch.Watches;
import io.tenure.model.StoreReader;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;

/** Connects the watch requests of clients to {@link Watches}. Confined to the network thread. */
record WatchRequests(
        Watches watches, StoreReader store, PositionCheck positions, Responses responses, ResponseSender sender) {
    /**
     * Starts a watch. It does not count as a pending request, so that waiting watchers cannot use up the capacity for
     * writes.
     */
    void start(GatewayClient client, long id, WatchRequest request, long usersVersion) {
        Call call = new Call(client, id, request.getAfterIndex(), usersVersion);
        boolean isAhead = request.getAfterIndex() > store.appliedIndex();
        call.poll = watches.begin(KeySpans.intervalOf(request.getSpan()), request, call);
        if (call.poll == null) {
            sender.sendDirect(
                    client,
                    responses.busy(id, watches.size() + " watches are waiting on this node, which is its limit"));
        } else if (isAhead && !call.hasEnded) {
            positions.add(call);
        }
    }

    private final class Call implements Watcher, PositionCheck.Suspect {
        private final GatewayClient client;
        private final long id;
        private final long afterIndex;
        private final long usersVersion;
        private Poll poll;
        private boolean hasEnded;

        Call(GatewayClient client, long id, long afterIndex, long usersVersion) {
            this.client = client;
            this.id = id;
            this.afterIndex = afterIndex;
            this.usersVersion = usersVersion;
        }

        @Override
        public boolean hasRoom() {
            return client.closed || client.connection.hasRoom();
        }

        @Override
        public void onChanges(long index, WatchReply reply) {
            end(sender.unlessUsersChanged(usersVersion, responses.changes(id, index, reply)));
        }

        @Override
        public void onNotCurrent() {
            end(responses.cannotFollow(id));
        }

        @Override
        public void onClusterIndex(long index, boolean isProof) {
            if (index < afterIndex) {
                watches.cancel(poll);
                // Clients give up after INVALID, and none lists the keys again.
                end(isProof ? responses.invalid(id, explainLoss(index)) : responses.cannotFollow(id));
            }
        }

        private String explainLoss(long index) {
            return "the watch has ended, because the cluster is behind it: the watch is at revision " + afterIndex
                    + ", and the cluster at " + index + ". The cluster has lost its data, or is another one";
        }

        private void end(ClientReply reply) {
            hasEnded = true;
            positions.remove(this);
            sender.send(client, reply);
        }
    }
}
