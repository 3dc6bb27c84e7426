package io.tenure.gateway;

import io.tenure.kv.watch.Watcher;
import io.tenure.kv.watch.Watches;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;

/** Connects the watch requests of clients to {@link Watches}. Confined to the network thread. */
record WatchRequests(Watches watches, Responses responses, ResponseSender sender) {
    /**
     * Starts a watch. It does not count as a pending request, so that waiting watchers cannot use up the capacity for
     * writes.
     */
    void start(GatewayClient client, long id, WatchRequest request, long usersVersion) {
        Watcher watcher = new Watcher() {
            @Override
            public boolean hasRoom() {
                return client.closed || client.connection.hasRoom();
            }

            @Override
            public void onChanges(long index, WatchReply reply) {
                sender.send(client, sender.unlessUsersChanged(usersVersion, responses.changes(id, index, reply)));
            }

            @Override
            public void onNotCurrent() {
                sender.send(client, responses.cannotFollow(id));
            }
        };
        if (!watches.poll(RequestValidator.spanOf(request.getSpan()), request, watcher)) {
            sender.sendDirect(
                    client,
                    responses.busy(id, watches.size() + " watches are waiting on this node, which is its limit"));
        }
    }
}
