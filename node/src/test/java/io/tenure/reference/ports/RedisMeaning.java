package io.tenure.reference.ports;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.User;
import java.util.List;
import java.util.StringJoiner;

/**
 * What a Redis command does. Its steps never make a transaction fail, so those of several commands can be joined.
 *
 * @param read the stored keys that the user must be allowed to read, even if the command has no steps
 * @param written those that the user must be allowed to write
 * @param isMalformed whether the command is refused before its rights are checked, which also discards a MULTI
 */
public record RedisMeaning(
        List<KeyStep> steps, Wording wording, List<ByteString> read, List<ByteString> written, boolean isMalformed) {
    public static final String DENIED = "-NOPERM <text>";

    /** The reply to a command whose transaction the model calls invalid. */
    public static final String INVALID = "-ERR <text>";

    /** Returns the reply as {@code RespClient} shows it, with the placeholders of {@link Patterns}. */
    public interface Wording {
        String of(List<StepReply> results, long nowMillis);
    }

    public static RedisMeaning of(List<KeyStep> steps, Wording wording) {
        return new RedisMeaning(steps, wording, List.of(), List.of(), false);
    }

    public static RedisMeaning fixed(String reply) {
        return of(List.of(), (_, _) -> reply);
    }

    /** Joins commands as EXEC does, once each of them has been queued. */
    public static RedisMeaning ofAll(List<RedisMeaning> all) {
        return of(all.stream().flatMap(each -> each.steps.stream()).toList(), (results, nowMillis) -> {
            StringJoiner replies = new StringJoiner(", ", "[", "]");
            int from = 0;
            for (RedisMeaning each : all) {
                replies.add(each.wording.of(results.subList(from, from + each.steps.size()), nowMillis));
                from += each.steps.size();
            }
            return replies.toString();
        });
    }

    public TransactionRequest transaction() {
        return TransactionRequest.newBuilder().addAllSteps(steps).build();
    }

    public boolean isDeniedTo(User user) {
        return !(read.stream().allMatch(user::mayRead) && written.stream().allMatch(user::mayWrite));
    }
}
