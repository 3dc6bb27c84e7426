package io.tenure.bench.fault.check;

import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.ReadResult;
import io.tenure.client.TenureClient;
import io.tenure.client.WriteResult;

/**
 * A request and its response.
 *
 * @param observed the version that the request wrote or read; null if the response has none
 */
public record Exchange(KeyRequest request, Outcome outcome, Version observed, long invokeNanos, long returnNanos) {
    public enum Outcome {
        CHANGED,
        /** The result of a read, or of a delete whose condition succeeded on an absent key. */
        FOUND,
        CONDITION_FAILED,
        NOT_DONE,
        UNKNOWN
    }

    /** Sends the request and waits for its response. */
    public static Exchange of(TenureClient client, String key, KeyRequest request) {
        long invokeNanos = System.nanoTime();
        Outcome outcome = Outcome.FOUND;
        Version observed = null;
        try {
            if (request.kind() == KeyRequest.Kind.GET) {
                ReadResult read = client.read(key, ReadOptions.of(ReadMode.LEASE));
                observed = new Version(read.revision(), read.value().orElse(null));
            } else {
                WriteResult result = client.execute(request.on(key));
                if (!result.held()) {
                    outcome = Outcome.CONDITION_FAILED;
                    observed = result.conflict()
                            .map(conflict -> Version.of(conflict.found()))
                            .orElse(null);
                } else if (result.changed()) {
                    outcome = Outcome.CHANGED;
                    observed = new Version(result.revision(), request.value());
                } else {
                    observed = Version.ABSENT;
                }
            }
        } catch (NotDoneException e) {
            outcome = Outcome.NOT_DONE;
        } catch (OutcomeUnknownException e) {
            outcome = Outcome.UNKNOWN;
        }
        return new Exchange(request, outcome, observed, invokeNanos, System.nanoTime());
    }

    /** Returns whether this response, whose request changed nothing, is correct for the given version. */
    boolean matches(Version version) {
        boolean isOutcomeRight = outcome == Outcome.CONDITION_FAILED
                ? !request.guardMatches(version)
                : request.guardMatches(version) && request.kind() != KeyRequest.Kind.SET;
        return isOutcomeRight && (observed == null || observed.equals(version.asObserved()));
    }
}
