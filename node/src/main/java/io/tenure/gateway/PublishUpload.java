package io.tenure.gateway;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.PublishParts;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.PublishRequest;
import java.util.ArrayList;
import java.util.List;

/** Joins the parts of one {@code PublishRequest} as they arrive on a connection. Confined to the network thread. */
final class PublishUpload {
    /** The size limit of one request. It exceeds what a MULTI and its scripts can publish together. */
    private static final long BYTES_MAX = 24 << 20;

    private final long requestId;
    private final long usersVersion;
    private final List<ChannelMessage> messages = new ArrayList<>();
    private int parts;
    private long bytes;

    PublishUpload(long requestId, long usersVersion) {
        this.requestId = requestId;
        this.usersVersion = usersVersion;
    }

    /** What is wrong with the messages of a part, or null. */
    static String wrongWith(PublishRequest part) {
        if (part.getMessagesCount() > PublishParts.MESSAGES_MAX) {
            return part.getMessagesCount() + " messages in one part; at most " + PublishParts.MESSAGES_MAX
                    + " are allowed";
        }
        for (ChannelMessage message : part.getMessagesList()) {
            if (message.getChannel().size() > Limits.KEY_BYTES_MAX) {
                return Limits.tooLong("channel", message.getChannel().size(), Limits.KEY_BYTES_MAX);
            }
            if (message.getChannel().startsWith(PublishParts.RESERVED_PREFIX)) {
                return "channels that start with __key are reserved for keyspace notifications";
            }
        }
        return null;
    }

    /**
     * Whether the request is the next part, and was authorized by the same version of the user table as the earlier
     * parts.
     */
    boolean expects(ClientRequest request, long admittedBy) {
        return request.getId() == requestId && request.getPublish().getPart() == parts && admittedBy == usersVersion;
    }

    /** Adds a part's messages. Returns an error message if they exceed a size limit, and otherwise null. */
    String add(PublishRequest part) {
        parts++;
        for (ChannelMessage piece : part.getMessagesList()) {
            ChannelMessage joined = piece;
            if (!messages.isEmpty() && messages.get(messages.size() - 1).getContinued()) {
                ByteString start = messages.remove(messages.size() - 1).getText();
                joined =
                        piece.toBuilder().setText(start.concat(piece.getText())).build();
            }
            if (joined.getText().size() > Limits.VALUE_BYTES_MAX_HIGHEST) {
                return Limits.tooLong("message", joined.getText().size(), Limits.VALUE_BYTES_MAX_HIGHEST);
            }
            messages.add(joined);
            bytes += PublishParts.bytesOf(piece);
        }
        return bytes > BYTES_MAX ? "a request may publish at most " + BYTES_MAX + " bytes; split it" : null;
    }

    List<ChannelMessage> messages() {
        return messages;
    }

    long heldBytes() {
        return bytes;
    }

    /** The request whose result decides whether the messages are published. */
    static ClientRequest decidingRequest(ClientRequest last) {
        ClientRequest.Builder request = ClientRequest.newBuilder().setId(last.getId());
        if (!last.getPublish().hasTransaction()) {
            // A read of no keys succeeds only at a leader that has committed in its term, and that still leads.
            return request.setGetMany(GetManyRequest.getDefaultInstance()).build();
        }
        // The resent flag logs the transaction even if it changes nothing, so that a retry does not publish again.
        return request.setTransaction(
                        last.getPublish().getTransaction().toBuilder().setResent(true))
                .build();
    }
}
