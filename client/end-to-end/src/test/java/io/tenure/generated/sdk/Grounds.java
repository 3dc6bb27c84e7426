package io.tenure.generated.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.DeniedException;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.reference.Scans;
import io.tenure.reference.Store;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The reasons for which a request must be refused. If there are several, any of them may be given.
 *
 * @param isGone whether it would show a purged state, or a part of a deletion
 * @param mayBeGone whether the cluster need not have the state
 */
public record Grounds(boolean isDenied, boolean isInvalid, boolean isGone, boolean mayBeGone) {
    public static Grounds of(Run.Verdict verdict) {
        return new Grounds(verdict.isDenied(), verdict.isInvalid(), false, false);
    }

    public static Grounds ofKeys(Run run, List<ByteString> keys) {
        return new Grounds(
                        !keys.stream().allMatch(run.user()::mayRead),
                        keys.size() > Cluster.SIZES.changedKeysMax(),
                        false,
                        false)
                .orInvalid(keys.stream().anyMatch(key -> key.size() > Cluster.SIZES.keyBytesMax()));
    }

    public static Grounds ofSpan(Run run, KeySpan span) {
        int boundBytes = Math.max(span.getStart().size(), span.getEnd().size());
        return new Grounds(!run.user().mayRead(span), boundBytes > Cluster.SIZES.keyBytesMax() + 1, false, false);
    }

    public static Grounds ofPast(Run run, KeySpan span, long revision) {
        Store model = run.model();
        long before = revision;
        long after = revision;
        while (Scans.seesPart(model, KeySpan.getDefaultInstance(), before)) {
            before--;
        }
        while (Scans.seesPart(model, KeySpan.getDefaultInstance(), after)) {
            after++;
        }
        boolean isPart = !model.history(span, before, revision).isEmpty()
                && !model.history(span, revision, after).isEmpty();
        return ofChanges(run, span, revision, Math.max(revision, run.historyStart()))
                .orGone(isPart, Scans.seesPart(model, span, revision));
    }

    public static Grounds ofChanges(Run run, KeySpan span, long after, long until) {
        boolean isPurged = !run.model()
                .history(span, after, Math.min(until, run.historyStart()))
                .isEmpty();
        return ofSpan(run, span).orInvalid(until > run.newest()).orGone(isPurged, after < run.historyStart());
    }

    public Grounds orDenied(boolean is) {
        return new Grounds(isDenied || is, isInvalid, isGone, mayBeGone);
    }

    public Grounds orInvalid(boolean is) {
        return new Grounds(isDenied, isInvalid || is, isGone, mayBeGone);
    }

    public Grounds orGone(boolean is, boolean mayBe) {
        return new Grounds(isDenied, isInvalid, isGone || is, mayBeGone || is || mayBe);
    }

    public boolean refuse() {
        return isDenied || isInvalid || isGone;
    }

    /** A busy machine makes the client retry. It then cannot know that the first attempt was denied too. */
    static <T> T refusedAtOnce(Supplier<T> call) {
        try {
            return call.get();
        } catch (OutcomeUnknownException e) {
            throw e.getCause() instanceof DeniedException denial ? denial : e;
        }
    }

    /** Makes a call of the SDK. Returns whether it was served, and then has passed its result to {@code check}. */
    <T> boolean judge(Run run, String name, Supplier<T> call, Consumer<T> check) {
        T result;
        try {
            result = refusedAtOnce(call);
        } catch (InvalidRequestException e) {
            assertThat(
                            e instanceof DeniedException
                                    ? isDenied
                                    : e instanceof HistoryUnavailableException ? mayBeGone : isInvalid)
                    .as("%s allow %s", this, e)
                    .isTrue();
            return false;
        }
        assertThat(refuse()).as("%s forbid %s", this, result).isFalse();
        check.accept(result);
        run.succeeded(name);
        return true;
    }
}
