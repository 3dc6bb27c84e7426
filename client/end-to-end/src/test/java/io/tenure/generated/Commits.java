package io.tenure.generated;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Effect;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.Store;
import io.tenure.reference.User;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds out what the cluster has committed, requires that the model has predicted it, and then applies it there. */
public final class Commits {
    private final Cluster cluster;
    private final Store model;
    private final Deque<KeyChange> unexplained = new ArrayDeque<>();
    private long newest;

    Commits(Cluster cluster, Store model) {
        this.cluster = cluster;
        this.model = model;
    }

    /** The cluster's revision at the last {@link #fetch}. */
    long newest() {
        return newest;
    }

    void fetch() {
        if (!cluster.nodes().hasAppliedMoreThan(newest)) {
            return;
        }
        TenureClient root = cluster.sdk(User.ROOT);
        long present = root.currentRevision(KeyRange.all());
        if (present > newest && newest > 0) {
            unexplained.addAll(root.history(KeyRange.all()).after(newest).until(present).stream()
                    .toList()
                    .reversed());
        }
        newest = Math.max(newest, present);
    }

    List<KeyChange> unexplained() {
        return List.copyOf(unexplained);
    }

    /** The revision of the oldest change that no effect has explained, or else the next one. */
    long nextRevision() {
        return unexplained.isEmpty() ? newest + 1 : unexplained.element().revision();
    }

    /** Requires the oldest unexplained changes to be this effect. Returns the last of their revisions, or 0. */
    long accept(Effect effect, boolean isExpiry) {
        long first = nextRevision();
        long revision = 0;
        boolean endsLease = effect.leaseSeconds().containsValue(0L);
        boolean hasParts = (effect.rangeStart() != null || endsLease)
                && (effect.keys().size() >= Cluster.SIZES.changedKeysMax() || !Cluster.SIZES.fit(effect.keys(), first));
        Map<ByteString, KeyVersion> due = new LinkedHashMap<>(effect.keys());
        while (!due.isEmpty()) {
            assertThat(!unexplained.isEmpty() && (revision == 0 || hasParts))
                    .as("revision %d lacks the changes %s", first, due)
                    .isTrue();
            revision = nextRevision();
            ByteString last = null;
            for (int count = 1; nextRevision() == revision; count++) {
                assertThat(count).as("the changes of one revision").isLessThanOrEqualTo(Cluster.SIZES.changedKeysMax());
                KeyChange change = unexplained.remove();
                last = ByteString.copyFrom(change.keyBytes());
                apply(change, due.remove(last), first, isExpiry);
            }
            if (effect.rangeStart() != null) {
                model.setPartlyDeleted(
                        revision,
                        effect.rangeStart(),
                        due.isEmpty() ? effect.rangeStart() : last.concat(Store.ZERO_BYTE));
            }
            for (long lease : effect.leaseSeconds().keySet()) {
                model.setLeftOfLease(revision, lease);
            }
        }
        long hiddenAt = revision == 0 ? newest : first;
        effect.leaseSeconds().forEach((id, seconds) -> model.setLease(hiddenAt, id, seconds));
        effect.compactions().forEach(mark -> model.compact(hiddenAt, mark));
        return revision;
    }

    private void apply(KeyChange actual, KeyVersion predicted, long first, boolean isExpiry) {
        assertThat(predicted)
                .as("the model's change for the commit %s", describe(actual))
                .isNotNull();
        PastChange.Kind deletion = isExpiry ? PastChange.Kind.EXPIRED : PastChange.Kind.DELETED;
        PastChange.Kind kind = !predicted.hasValue()
                ? deletion
                : predicted.getRevision() >= first ? PastChange.Kind.WRITTEN : PastChange.Kind.TTL_CHANGED;
        PastChange change = PastChange.newBuilder()
                .setKind(kind)
                .setKey(ByteString.copyFrom(actual.keyBytes()))
                .setRevision(actual.revision())
                .setValue(kind == PastChange.Kind.WRITTEN ? predicted.getValue() : ByteString.EMPTY)
                .setDeadlineMillis(predicted.getDeadlineMillis())
                .setLease(predicted.getLease())
                .build();
        assertThat(describe(actual)).as("the commit").isEqualTo(describe(change));
        model.apply(change);
    }

    void requireAllExplained() {
        assertThat(unexplained.stream().map(Commits::describe))
                .as("commits that the model has not predicted")
                .isEmpty();
    }

    public static String describe(KeyChange change) {
        return describe(PastChange.newBuilder()
                .setKind(
                        change.kind() == KeyChange.Kind.SET
                                ? PastChange.Kind.WRITTEN
                                : PastChange.Kind.valueOf(change.kind().name()))
                .setKey(ByteString.copyFrom(change.keyBytes()))
                .setRevision(change.revision())
                .setValue(ByteString.copyFrom(change.valueBytes()))
                .setDeadlineMillis(change.hasTimeToLive() ? 1 : 0)
                .setLease(change.lease().orElse(0))
                .build());
    }

    /** The history says only whether there is a TTL. {@link StateChecks} compares its length. */
    public static String describe(PastChange change) {
        return EtcdReply.describe(change.toBuilder()
                .setDeadlineMillis(change.getDeadlineMillis() == 0 ? 0 : 1)
                .build());
    }
}
