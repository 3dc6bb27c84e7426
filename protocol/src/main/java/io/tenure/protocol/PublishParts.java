package io.tenure.protocol;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.PublishRequest;
import java.util.ArrayList;
import java.util.List;

/** Cuts a {@code PublishRequest} into parts that fit the smallest frame limit, and that take little time to check. */
public final class PublishParts {
    /** Only keyspace notifications are sent on the channels that start with this. */
    public static final ByteString RESERVED_PREFIX = ByteString.copyFromUtf8("__key");

    /** The most messages in one part. */
    public static final int MESSAGES_MAX = 256;

    private static final int PART_BYTES = 32 << 10;
    private static final int MESSAGE_OVERHEAD_BYTES = PART_BYTES / MESSAGES_MAX;

    private PublishParts() {}

    /** The memory that a message uses. */
    public static int bytesOf(ChannelMessage message) {
        return MESSAGE_OVERHEAD_BYTES
                + message.getChannel().size()
                + message.getText().size();
    }

    /** The memory that the messages use. */
    public static long bytesOf(List<ChannelMessage> messages) {
        return messages.stream().mapToLong(PublishParts::bytesOf).sum();
    }

    /** Returns the requests to send in place of {@code whole}, in order. No text is copied. */
    public static List<ClientRequest> split(ClientRequest whole) {
        PublishRequest publish = whole.getPublish();
        if (bytesOf(publish.getMessagesList()) + publish.getTransaction().getSerializedSize() <= PART_BYTES) {
            return List.of(whole);
        }
        List<PublishRequest.Builder> parts = new ArrayList<>();
        int freeBytes = 0;
        for (ChannelMessage message : publish.getMessagesList()) {
            ByteString rest = message.getText();
            do {
                if (freeBytes <= 0) {
                    parts.add(PublishRequest.newBuilder().setPart(parts.size()).setMore(true));
                    freeBytes = PART_BYTES;
                }
                ByteString text = rest.substring(0, Math.min(rest.size(), freeBytes));
                rest = rest.substring(text.size());
                ChannelMessage piece = message.toBuilder()
                        .setText(text)
                        .setContinued(!rest.isEmpty())
                        .build();
                parts.get(parts.size() - 1).addMessages(piece);
                freeBytes -= bytesOf(piece);
            } while (!rest.isEmpty());
        }
        parts.add(publish.toBuilder().clearMessages().setPart(parts.size()));
        return parts.stream()
                .map(part -> whole.toBuilder().setPublish(part).build())
                .toList();
    }
}
