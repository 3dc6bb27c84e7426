package io.tenure.api.redis.script;

import io.tenure.api.redis.pubsub.Message;
import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScriptMessage;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.ScriptRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a submission, provided that the commit succeeds.
 *
 * @param wasAborted whether one of its scripts was stopped, perhaps after a long time
 * @param messages all that it publishes, in order
 * @param ofCommands those of its messages that ordinary commands publish, whose replies need the number of receivers
 */
record Draft(ScriptReply reply, boolean wasAborted, List<Message> messages, List<Message> ofCommands) {
    /** Creates a draft that publishes no messages. */
    Draft(ScriptReply reply, boolean wasAborted) {
        this(reply, wasAborted, List.of(), List.of());
    }

    /** Takes the messages out of the reply, because they travel with the commit. */
    static Draft of(ScriptRequest request, ScriptReply reply, boolean wasAborted) {
        List<Message> messages = new ArrayList<>();
        List<Message> ofCommands = new ArrayList<>();
        ScriptReply.Builder rest = reply.toBuilder();
        for (int place = 0; place < reply.getResultsCount(); place++) {
            for (ChannelMessage content : request.getParts(place).getMessagesList()) {
                Message message = new Message(content);
                messages.add(message);
                ofCommands.add(message);
            }
            for (ScriptMessage each : reply.getResults(place).getMessagesList()) {
                messages.add(new Message(ChannelMessage.newBuilder()
                        .setChannel(each.getChannel())
                        .setText(each.getText())
                        .build()));
            }
            rest.getResultsBuilder(place).clearMessages();
        }
        return new Draft(rest.build(), wasAborted, messages, ofCommands);
    }

    long messageBytes() {
        return messages.isEmpty()
                ? 0
                : messages.stream().mapToLong(Message::heldBytes).sum();
    }

    Draft asUnknown(String reason) {
        return reply.getOutcome() == Outcome.DONE
                ? new Draft(Submission.failure(Outcome.UNKNOWN, reason), wasAborted)
                : this;
    }

    /** The reply, once the commit has ended. */
    ScriptReply.Builder finalReply() {
        ScriptReply.Builder counted = reply.toBuilder();
        ofCommands.forEach(message -> counted.addReceivers(message.receivers));
        return counted;
    }
}
