package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.RequestLogic;
import io.tenure.client.logic.value.Result;
import java.util.List;

/**
 * A read of named keys. In storage format 1, keys have no revisions, so a compare-and-set after the read would fail. If
 * the caller needs them, a transaction triggers the format upgrade, and the read is repeated. If that fails, the caller
 * gets the first result.
 */
abstract class KeyRead<T> extends Call<T> {
    /** A cluster that refuses the upgrade must not make every read pay for a round trip to the leader. */
    private static final long REFUSED_PAUSE_NANOS = 10_000_000_000L;

    /** Null unless the read may upgrade the format. */
    private ClientLoop upgrader;

    KeyRead(long deadlineNanos) {
        super(deadlineNanos);
    }

    abstract List<ByteString> keys();

    abstract void deliver(Result result);

    /** Lets the read upgrade the format through this loop, if its options allow that. */
    final void upgradeIfNeeded(ReadOptions options, ClientLoop loop) {
        boolean isLinearizable = options.mode() != ReadMode.SESSION && options.mode() != ReadMode.BOUNDED;
        upgrader = isLinearizable && options.needsRevisions() ? loop : null;
    }

    @Override
    final void finish(Result result) {
        if (upgrader == null || !lacksRevision(result) || System.nanoTime() - upgrader.upgradeAtNanos < 0) {
            deliver(result);
            return;
        }
        var upgrade = new Transact(Transaction.of(Step.get(keys().get(0).toByteArray())), null, deadlineNanos);
        var unused = upgrade.future.whenComplete((done, failure) -> {
            if (failure == null) {
                upgrader.submit(new Repeat(result));
            } else {
                if (failure instanceof InvalidRequestException) {
                    upgrader.upgradeAtNanos = System.nanoTime() + REFUSED_PAUSE_NANOS;
                }
                deliver(result);
            }
        });
        upgrader.submit(upgrade);
    }

    private static boolean lacksRevision(Result result) {
        return (result instanceof Result.Found one && one.value() != null && one.revision() == 0)
                || (result instanceof Result.FoundMany many
                        && many.versions().stream().anyMatch(each -> each.hasValue() && each.getRevision() == 0));
    }

    private final class Repeat extends Call<Void> {
        private final Result first;

        Repeat(Result first) {
            super(KeyRead.this.deadlineNanos);
            this.first = first;
        }

        @Override
        long start(RequestLogic logic, long now) {
            return KeyRead.this.start(logic, now);
        }

        @Override
        void finish(Result result) {
            deliver(result instanceof Result.Failed ? first : result);
        }

        @Override
        void end(TenureException exception) {
            deliver(first);
        }
    }
}
