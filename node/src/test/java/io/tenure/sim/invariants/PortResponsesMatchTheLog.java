package io.tenure.sim.invariants;

import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Entry;
import io.tenure.reference.TransactionEvaluation;
import io.tenure.reference.ports.HttpMeaning.Wording;
import io.tenure.reference.ports.Patterns;
import io.tenure.storage.entry.SessionTag;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;

/**
 * A Redis command, a MULTI or an HTTP request has at most one entry, which does what the model does. Its response is
 * that of the model at that entry, or else at an index that covers all that was known before. It has no entry if its
 * response says that it was not done.
 */
public final class PortResponsesMatchTheLog extends Invariant {
    private static final String NOT_DONE = "(?s)(-TRYAGAIN|-CLUSTERDOWN|-MISCONF|503|507) .*";
    private static final String UNKNOWN = "(?s)(-UNKNOWN|504) .*";

    /** One call with its meaning, and what its port has sent for it. */
    public static final class Exchange {
        private final String text;
        private final TransactionRequest meaning;
        private final Wording wording;
        private final long floor;
        private final List<WriteId> ids = new ArrayList<>();
        private Result last;

        private Exchange(String text, TransactionRequest meaning, Wording wording, long floor) {
            this.text = text;
            this.meaning = meaning;
            this.wording = wording;
            this.floor = floor;
        }

        public boolean onNamed(WriteId id) {
            return ids.add(id);
        }

        public void onResult(Result result) {
            last = result;
        }

        /** The leader's reply has the cluster time and the ends of leases, which the log does not tell. */
        private TransactionReply times() {
            return last instanceof Result.Evaluated evaluated
                    ? evaluated.reply()
                    : TransactionReply.getDefaultInstance();
        }

        /** Whether the leader has answered a retry, for which it remembers only a part of the result. */
        private boolean isPartlyLost() {
            return last instanceof Result.Evaluated && times().getTimeMillis() == 0;
        }

        private boolean owns(Entry entry) {
            return entry != null
                    && entry.keyHash() != Entry.NO_KEY
                    && ids.stream().anyMatch(id -> isNamed(entry, id));
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private final CommittedLog committed;
    private final ResponsesMatchTheLog answers;
    private final Set<Exchange> withUnknownOutcome = new LinkedHashSet<>();

    PortResponsesMatchTheLog(CommittedLog committed, ResponsesMatchTheLog answers) {
        this.committed = committed;
        this.answers = answers;
    }

    public Exchange begin(String text, TransactionRequest meaning, Wording wording) {
        Exchange call = new Exchange(text, meaning, wording, answers.floor());
        withUnknownOutcome.add(call);
        return call;
    }

    /** {@code name} is that of the command or route among the {@link Successes}. */
    public void onResponse(String name, Exchange call, String response) {
        boolean mayFail = call.last instanceof Result.Failed || call.isPartlyLost();
        if (mayFail && response.matches(UNKNOWN)) {
            return;
        }
        withUnknownOutcome.remove(call);
        long index = entryOf(call);
        if (index > 0) {
            checkWrite(call, index, (result, millis) -> fits(call, response, result, index, millis), response);
            call.ids.removeIf(id -> isNamed(committed.get(index).entry(), id));
        } else if (!mayFail || !response.matches(NOT_DONE)) {
            checkRead(call, response);
        }
        call.ids.forEach(answers::onNotDone);
        if (!response.matches("(?s)(-|[45]0\\d ).*")) {
            answers.successes().add(name);
        }
    }

    private static boolean isNamed(Entry entry, WriteId id) {
        return id.session() == SessionTag.session(entry.session()) && id.number() == entry.number();
    }

    /** Returns the index of the call's entry, or 0. */
    private long entryOf(Exchange call) {
        long[] own = LongStream.rangeClosed(call.floor + 1, committed.lastIndex())
                .filter(index -> call.owns(committed.get(index).entry()))
                .toArray();
        require(own.length <= 1, "{} was applied {} times", call, own.length);
        return own.length == 0 ? 0 : own[0];
    }

    private void checkWrite(Exchange call, long index, BiPredicate<TransactionEvaluation, Long> fits, String response) {
        TransactionEvaluation result =
                answers.findEvaluation(call.meaning, index - 1, index, index, call.times(), fits);
        require(
                result != null,
                "{} got {} for entry {}, which changes {}, but the model says {}",
                call,
                response,
                index,
                lazily(() -> KeyModel.keysOf(committed.get(index).entry()).toString()),
                lazily(() -> expected(call, index - 1)));
        answers.onWritten(call.floor, index, result.after());
    }

    private void checkRead(Exchange call, String response) {
        long revision = call.last instanceof Result.Evaluated evaluated ? evaluated.index() : call.floor;
        BiPredicate<TransactionEvaluation, Long> fits =
                (result, millis) -> !result.reply().getChanged() && fits(call, response, result, revision, millis);
        answers.explain(
                call.floor,
                committed.lastIndex(),
                at -> answers.findEvaluation(call.meaning, at, at, revision, call.times(), fits) != null,
                () -> call + " -> " + response + "; at the first, the model says " + expected(call, call.floor));
    }

    private String expected(Exchange call, long index) {
        long millis = call.times().getTimeMillis();
        TransactionEvaluation result =
                answers.evaluate(call.meaning, new TransactionEvaluation.Moment(index, index + 1, millis, Map.of()));
        return call.wording.of(result.reply(), index + 1, millis) + " and " + result.after();
    }

    /** If a result is partly lost, an HTTP response must still have its status, and an EXEC must say so. */
    private static boolean fits(Exchange call, String response, TransactionEvaluation result, long index, long millis) {
        String expected = call.wording.of(result.reply(), index, millis);
        return Patterns.matches(response, expected)
                || (call.isPartlyLost()
                        && (response.matches("(?s)\\d{3} .*")
                                ? response.regionMatches(0, expected, 0, 3)
                                : response.matches("(?s)\\[.*-UNKNOWN .*")));
    }

    @Override
    void atEnd() {
        for (Exchange call : withUnknownOutcome) {
            long index = entryOf(call);
            if (index > 0) {
                checkWrite(call, index, (_, _) -> true, "no result");
                answers.successes().add("write with an unknown outcome");
            }
        }
    }
}
