package io.tenure.gateway;

import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.PublishRequest;
import io.tenure.raft.Role;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Assembles published Redis messages from the parts of a request, and passes them to the {@link PublishHost}. Confined
 * to the network thread.
 */
final class PublishRequests {
    private final Responses responses;
    private final ResponseSender sender;
    private final Backpressure backpressure;
    private final BiConsumer<GatewayClient, ClientRequest> submit;

    /** Null in a replica without network ports. */
    private PublishHost publications;

    /** {@code submit} queues a transaction or read that has been authorized. */
    PublishRequests(
            Responses responses,
            ResponseSender sender,
            Backpressure backpressure,
            BiConsumer<GatewayClient, ClientRequest> submit) {
        this.responses = responses;
        this.sender = sender;
        this.backpressure = backpressure;
        this.submit = submit;
    }

    void attach(PublishHost host) {
        publications = host;
    }

    void onPart(GatewayClient client, ClientRequest request, long usersVersion) {
        long id = request.getId();
        PublishRequest part = request.getPublish();
        PublishUpload upload = part.getPart() == 0 ? new PublishUpload(id, usersVersion) : client.upload;
        client.upload = null;
        if (responses.status().role() != Role.LEADER) {
            sender.sendDirect(client, responses.notLeader(id));
        } else if (upload == null || !upload.expects(request, usersVersion)) {
            sender.sendDirect(
                    client,
                    responses.busy(id, "an earlier part of the request was refused, or the users have changed since"));
        } else if (publications == null) {
            sender.sendDirect(client, responses.invalid(id, "this node does not publish messages"));
        } else if (!publications.hasRoom(upload.heldBytes() + part.getSerializedSize())) {
            sender.sendDirect(client, responses.busy(id, "too many published messages are waiting for delivery"));
        } else {
            String problem = upload.add(part);
            if (problem != null) {
                sender.sendDirect(client, responses.invalid(id, problem));
            } else if (part.getMore()) {
                client.upload = upload;
            } else {
                publish(client, upload.messages(), PublishUpload.decidingRequest(request));
            }
        }
    }

    /**
     * Submits the transaction or read that must succeed before the messages are published. Its response goes to the
     * {@link PublishHost}.
     */
    private void publish(GatewayClient client, List<ChannelMessage> messages, ClientRequest deciding) {
        GatewayClient host = new GatewayClient(client.caller, publications.begin(messages, reply -> {
            if (!client.closed) {
                client.connection.send(reply);
                sender.scheduleFlush(client);
            }
        }));
        host.secondClock = client.secondClock;
        submit.accept(host, deciding);
        backpressure.movePause(host, client);
    }
}
