package io.tenure.bench.check;

import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.ReadResult;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;

/**
 * A request and its answer.
 *
 * @param told the version that it made or found; null if the answer tells none
 */
public record Exchange(Request request, Answer answer, Version told, long invokeNanos, long returnNanos) {
    public enum Answer {
        CHANGED,
        /** A read, or a deletion that held and found nothing. */
        FOUND,
        DID_NOT_HOLD,
        NOT_DONE,
        UNKNOWN
    }

    /** Asks, and waits for the answer. */
    public static Exchange of(TenureClient client, String key, Request request) {
        long invokeNanos = System.nanoTime();
        Answer answer = Answer.FOUND;
        Version told = null;
        try {
            if (request.kind() == Request.Kind.GET) {
                ReadResult read = client.read(key, ReadOptions.of(ReadMode.LEASE));
                told = new Version(read.revision(), read.value().orElse(null));
            } else {
                WriteResult result = client.execute(request.on(key));
                if (!result.held()) {
                    answer = Answer.DID_NOT_HOLD;
                    told = result.conflict()
                            .map(conflict -> Version.of(conflict.found()))
                            .orElse(null);
                } else if (result.changed()) {
                    answer = Answer.CHANGED;
                    told = new Version(result.revision(), request.value());
                } else {
                    told = Version.ABSENT;
                }
            }
        } catch (NotDoneException e) {
            answer = Answer.NOT_DONE;
        } catch (OutcomeUnknownException e) {
            answer = Answer.UNKNOWN;
        }
        return new Exchange(request, answer, told, invokeNanos, System.nanoTime());
    }

    /** Whether this answer, which changed nothing, is the truth about that version. */
    boolean isTrueOf(Version version) {
        boolean isAnswerRight = answer == Answer.DID_NOT_HOLD
                ? !request.holdsAt(version)
                : request.holdsAt(version) && request.kind() != Request.Kind.SET;
        return isAnswerRight && (told == null || told.equals(version.asTold()));
    }
}
