package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The watched keys that were absent at WATCH. A deleted key leaves no revision, so the conditions of EXEC cannot tell
 * that one has existed in between. The connection's commands therefore report here what they find. Scripts do so on
 * their own thread.
 */
public final class AbsentKeys {
    private final Set<ByteString> keys = new ConcurrentSkipListSet<>(ByteString.unsignedLexicographicalComparator());
    private volatile boolean wasAnyFound;

    public void add(ByteString key) {
        keys.add(key);
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    List<ByteString> list() {
        return List.copyOf(keys);
    }

    public boolean wasAnyFound() {
        return wasAnyFound;
    }

    public void onFound(ByteString key) {
        if (keys.contains(key)) {
            wasAnyFound = true;
        }
    }

    /** Takes steps that the cluster has evaluated, and whose outcome the client learns. */
    public void onResults(List<KeyStep> steps, Results results) {
        for (int place = 0; !isEmpty() && !wasAnyFound && place < steps.size(); place++) {
            if (results.steps() == null) {
                onUnknownResult(steps.get(place), !Boolean.FALSE.equals(results.changedAny()));
            } else {
                onResult(steps.get(place), results.step(place));
            }
        }
    }

    private void onResult(KeyStep step, StepReply result) {
        if (result.getRevision() != 0
                || result.getChanged()
                || result.getPrevious().hasValue()) {
            onFound(step.getKey());
        }
        if (Transactions.hasSource(step) && !result.getSkipped()) {
            onFound(step.getSource());
        }
    }

    /** A plain SET has no result, and others can be lost. The client then learns only whether a write took effect. */
    private void onUnknownResult(KeyStep step, boolean mayHaveChanged) {
        if (mayHaveChanged && step.getKind() != StepKind.GET) {
            onResult(step, StepReply.newBuilder().setChanged(true).build());
        }
        // A refusal shows that one of these keys exists, unless a missing source explains it.
        List<ByteString> mustBeAbsent = step.getConditionsList().stream()
                .filter(condition -> condition.hasPresent() && !condition.getPresent())
                .map(condition -> condition.getKey())
                .toList();
        if (!Transactions.hasSource(step) && keys.containsAll(mustBeAbsent)) {
            mustBeAbsent.forEach(this::onFound);
        }
    }
}
