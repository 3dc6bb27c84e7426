package io.tenure.sim.invariants;

import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Scans;
import java.util.List;

/** The model's keys as reads report them, in a form that does not depend on a node's cluster time. */
final class ExpectedReads {
    private static final long SOME_TIME = Long.MAX_VALUE;

    private ExpectedReads() {}

    /** Returns the keys of a range that existed at {@code index}, in order. */
    static List<KeyState> scan(KeyModel model, KeySpan span, long index) {
        return Scans.all(model.etcd(), span, index).stream()
                .map(each -> each.toBuilder()
                        .setVersion(asScanned(model.at(each.getKey(), index)))
                        .build())
                .toList();
    }

    /** Returns the changes in a key range after {@code afterIndex} and up to {@code index}. */
    static List<KeyState> changes(KeyModel model, KeySpan span, long afterIndex, long index) {
        return model.etcd().history(span, afterIndex, index).stream()
                .filter(change -> change.getKind() != PastChange.Kind.TTL_CHANGED)
                .map(Scans::asWatched)
                .toList();
    }

    static KeyVersion asScanned(KeyVersion version) {
        return version.getDeadlineMillis() < 0
                ? version.toBuilder().setKept(true).setDeadlineMillis(SOME_TIME).build()
                : version;
    }

    /** The expiry time that a scan gives a kept key depends on the node's cluster time, so this only requires one. */
    static List<KeyState> comparable(List<KeyState> scanned) {
        return scanned.stream()
                .map(each -> each.toBuilder()
                        .setVersion(comparable(each.getVersion()))
                        .build())
                .toList();
    }

    static KeyVersion comparable(KeyVersion read) {
        return read.getKept() && read.getDeadlineMillis() >= Limits.KEPT_MILLIS_MIN
                ? read.toBuilder().setDeadlineMillis(SOME_TIME).build()
                : read;
    }
}
