package io.tenure.generated.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.reference.Differences;
import io.tenure.reference.Effect;
import io.tenure.reference.EtcdEvaluation;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.EtcdRules;
import io.tenure.reference.Scans;
import io.tenure.reference.Sizes;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Compares a reply of the etcd port with the model, whichever transport has carried it. */
public final class EtcdJudge {
    static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

    private EtcdJudge() {}

    /** Also expects the effect of the request. */
    public static void check(Run run, Message request, EtcdReply actual) {
        long before = run.beforeNextChange();
        List<String> refusals = Differences.refusals(request, Cluster.SIZES.keyBytesMax());
        EtcdEvaluation exact = refusals.isEmpty() ? new EtcdEvaluation(run.model(), request, before) : null;
        boolean isAllowed =
                run.access().allows(request) && (exact == null || run.access().allows(exact.effect()));
        if (!isAllowed && actual.error().equals(DENIED)) {
            return;
        } else if (!refusals.isEmpty()) {
            assertThat(actual.toString()).startsWith("INVALID_ARGUMENT");
            return;
        }
        if (actual.error().startsWith("INVALID_ARGUMENT") && mayBeTooLarge(run, request, exact.effect())) {
            return;
        }
        assertThat(isAllowed || actual.isError())
                .as("the user has the rights for %s", actual)
                .isTrue();
        if (actual.error().endsWith("request timed out")) {
            run.expect(exact.effect());
            if (request instanceof DeleteRangeRequest deletion && deletion.getPrevKv()) {
                assertThat(run.lastRevision() > 0 && before < run.ringStart())
                        .as("a DeleteRange times out only if its own changes push the previous values out of the ring")
                        .isTrue();
                return;
            }
            assertThat(Differences.all(request, RangeRequest.class))
                    .as("a Txn times out only if its own changes push a revision that it reads out of the ring")
                    .anyMatch(range ->
                            run.lastRevision() > 0 && range.getRevision() > 0 && range.getRevision() < run.ringStart());
            return;
        }
        long newest = run.newest();
        EtcdEvaluation matching = candidates(run, request, before)
                .filter(each -> run.access().visible(each.reply()).comparable().equals(actual.comparable()))
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("The reply is " + actual + "\nbut the model has " + exact.reply()));
        Effect effect = matching.effect();
        assertThat(!(request instanceof TxnRequest) || Cluster.SIZES.fit(effect.keys(), before))
                .as("the change fits one revision")
                .isTrue();
        run.expect(effect);
        if (!actual.isError()) {
            assertThat(EtcdReply.revisionOf(actual.response()))
                    .as("the revision in the header")
                    .isBetween(Math.max(run.present(), run.lastRevision()), newest);
        }
        if (actual.response() instanceof LeaseTimeToLiveResponse lease && lease.getGrantedTTL() > 0) {
            assertThat(lease.getTTL())
                    .matches(left -> Run.isAbout(1000 * left, 1000 * lease.getGrantedTTL()), "about the granted TTL");
        }
    }

    /** The cluster's revision can grow without a change of keys, and the ring may have lost an old revision. */
    private static Stream<EtcdEvaluation> candidates(Run run, Message request, long before) {
        long compacted = run.model().compactedAt(before);
        LongStream revisions =
                before < run.newest() ? LongStream.of(before) : LongStream.rangeClosed(run.present(), before);
        return revisions
                .boxed()
                .flatMap(revision -> Stream.of(
                                compacted,
                                request instanceof CompactionRequest ? compacted : Math.max(compacted, run.ringStart()))
                        .map(oldest -> new EtcdEvaluation(
                                run.model(), request, revision, new EtcdEvaluation.Bounds(oldest, revision))));
    }

    /**
     * The port turns a write into one of Tenure's transactions, which has a step for each operation and each branch.
     */
    private static boolean mayBeTooLarge(Run run, Message request, Effect effect) {
        Sizes sizes = Cluster.SIZES;
        boolean hasLongKey = Differences.all(request, DeleteRangeRequest.class)
                .flatMap(each -> Stream.of(each.getKey(), each.getRangeEnd()))
                .anyMatch(key -> key.size() > sizes.keyBytesMax());
        if (hasLongKey || (EtcdRules.canWrite(request) && request.getSerializedSize() > sizes.valueBytesMax() - 32)) {
            return true;
        }
        return request instanceof TxnRequest txn
                && EtcdRules.canWrite(txn)
                && (steps(txn) > sizes.stepsMax()
                        || rangeKeys(run, txn) > sizes.changedKeysMax()
                        || !sizes.fit(effect.keys(), run.present()));
    }

    private static long steps(Message request) {
        return request instanceof TxnRequest txn
                ? 1
                        + txn.getCompareCount()
                        + EtcdRules.operations(txn).mapToLong(EtcdJudge::steps).sum()
                : 1;
    }

    private static long rangeKeys(Run run, Message request) {
        return switch (request) {
            case TxnRequest txn ->
                Stream.concat(txn.getCompareList().stream(), EtcdRules.operations(txn))
                        .mapToLong(each -> rangeKeys(run, each))
                        .sum();
            case Compare compare ->
                Scans.all(run.model(), Scans.ofEtcd(compare.getKey(), compare.getRangeEnd()), run.present())
                        .size();
            case DeleteRangeRequest delete ->
                Scans.all(run.model(), Scans.ofEtcd(delete.getKey(), delete.getRangeEnd()), run.present())
                        .size();
            default -> 0;
        };
    }
}
