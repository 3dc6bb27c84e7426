package io.tenure.replica.history;

import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.Versions;
import io.tenure.storage.history.HistoryFile;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Serves the etcd port's watches below the ring, with one read at a time. A read and its page use one of the slices.
 * Any thread may call {@link #read}; all else is confined to the history stage's thread.
 */
final class OldChangesReader implements OldChanges {
    private record Order(List<Wanted> wanted, Consumer<Page> then) {}

    private final ReadableFiles files;
    private final HistoryStage.Present present;
    private final Slices slices;

    /** The order of the port, until it frees its page. */
    private final AtomicReference<Order> ordered = new AtomicReference<>();

    private Order order;
    private long orderedNanos;
    private OldChangesRead read;
    private Page page;

    OldChangesReader(ReadableFiles files, HistoryStage.Present present, Slices slices) {
        this.files = files;
        this.present = present;
        this.slices = slices;
    }

    @Override
    public Runnable read(List<Wanted> wanted, Consumer<Page> then) {
        ordered.set(new Order(wanted, then));
        files.shared.wakeHistory();
        return () -> {
            ordered.set(null);
            files.shared.wakeHistory();
        };
    }

    /** Whether an order has no page yet. */
    boolean isBusy() {
        return order != null && page == null;
    }

    /** Reads a little, and returns whether it has done that. */
    @SuppressWarnings("ReferenceEquality") // Two orders may be alike.
    boolean step(long now) {
        if (ordered.get() != order) {
            close();
            slices.endLoan();
            page = null;
            order = ordered.get();
            orderedNanos = now;
        }
        if (!isBusy() || (read == null && !begin(now))) {
            return false;
        }
        boolean hasRead = read.step();
        slices.countLent(read.bytes());
        if (read.result() != null) {
            deliver(read.result());
        } else if (read.cursor().waitedNanos(now) > PastReads.STALLED_NANOS) {
            giveUp();
        }
        return hasRead;
    }

    private boolean begin(long now) {
        long until = Math.min(present.appliedIndex().getAsLong(), files.shared.settledIndex());
        if (order.wanted().stream().allMatch(each -> each.afterRevision() >= until)) {
            files.shared.askToSettle();
            if (now - orderedNanos > PastReads.STALLED_NANOS) {
                giveUp();
            }
        } else if (slices.tryLend(now)) {
            ChangePage empty = new ChangePage(present.format().get(), slices.bytesMax());
            read = new OldChangesRead(
                    files, order.wanted(), until, present.store().versions()::baseOfValues, empty);
        }
        return read != null;
    }

    private void giveUp() {
        deliver(new Page(Versions.of(0, List.of()), 0, 0, true));
    }

    private void deliver(Page result) {
        stopReading();
        page = result;
        order.then().accept(result);
    }

    void onDiscarded(HistoryFile.Id id) {
        if (read != null) {
            read.cursor().onDiscarded(id);
        }
    }

    /** Forgets all that was read, even if a slow client still refers to the page. An unfinished read begins again. */
    void close() {
        stopReading();
        if (page != null) {
            page.changes().forgetUpTo(Long.MAX_VALUE);
        }
    }

    private void stopReading() {
        if (read != null) {
            read.cursor().close();
            read = null;
        }
    }
}
