package io.tenure.kv.watch;

import io.tenure.model.HistoryFeed;
import io.tenure.model.StoreReader;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.raft.Entry;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.stage.TurnBudget;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Serves watch requests: recent changes from memory, and older ones from the log files, where one read serves all polls
 * in its range. A poll is ready to search, waiting for the files, held back by a slow reader, or idle. Each response
 * states the index that it covers, so a client that resumes there misses no change. Confined to the network thread.
 */
public final class Watches {
    public static final long NO_PROGRESS = -1;

    private static final long POLL_BYTES_MAX = 8 << 20;

    /** Limits a turn, because heartbeats share the thread. One unit of work takes about as long as copying a byte. */
    private static final long WORK_PER_TURN = 2 << 20;

    private static final long COMPARISON_WORK = 16;
    private static final long KEY_WORK = 256;
    private static final long POLL_WORK = 1024;

    /** After this long without a poll, applied entries are no longer parsed. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The delay before rereading entries that were not on disk yet, or rechecking a slow watcher. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final HistoryFeed feed;
    private final StoreReader store;
    private final Clock clock;
    private final BooleanSupplier isCurrent;

    /** Limits parsing by time, because some entries take ten times as long as others of the same size. */
    private final TurnBudget parsing;

    private final ChangeWindow recent;
    private final ChangeWindow fromFiles;
    private final TreeSet<Poll> all =
            new TreeSet<>(Comparator.<Poll>comparingLong(poll -> poll.dueNanos).thenComparingLong(poll -> poll.number));
    private final ArrayDeque<Poll> toSearch = new ArrayDeque<>();
    private final Set<Poll> behind = new LinkedHashSet<>();
    private final Set<Poll> heldBack = new LinkedHashSet<>();
    private final IdlePolls idle = new IdlePolls();

    private boolean isFollowing;
    private long polledNanos;
    private long polls;
    private long work;
    private long releaseAtNanos;
    /** Applied entries that are yet to be parsed, or null. */
    private HistoryFeed.Entries unparsed;

    /** Entries from the files that are yet to be parsed, or null. */
    private HistoryFeed.Entries unparsedFromFiles;

    private long pollBytes;
    private long askedIndex = HistoryFeed.NO_QUESTION;
    private long askAtNanos;
    /** The log files are known to be compacted at least up to this index. */
    private long compactedIndex;

    /** {@code isCurrent} returns whether this node has recently been up to date with a leader. */
    public Watches(HistoryFeed feed, StoreReader store, Clock clock, BooleanSupplier isCurrent) {
        this.feed = feed;
        this.store = store;
        this.clock = clock;
        this.isCurrent = isCurrent;
        parsing = new TurnBudget(clock);
        recent = new ChangeWindow(store);
        fromFiles = new ChangeWindow(store);
    }

    /**
     * Accepts a valid request, and may respond at once. Returns a handle for {@link #progressOf} and {@link #cancel},
     * or null if too many polls are pending.
     */
    public Poll begin(KeyInterval span, WatchRequest request, Watcher watcher) {
        if (pollBytes > POLL_BYTES_MAX) {
            return null;
        }
        polledNanos = clock.nanoTime();
        if (!isFollowing) {
            isFollowing = true;
            askAtNanos = polledNanos;
            feed.setWanted(true);
            recent.reset(Math.max(0, store.appliedIndex()));
            feed.wakeWatches();
        }
        Poll poll = new Poll(++polls, span, request, polledNanos, watcher);
        all.add(poll);
        pollBytes += poll.bytes();
        toSearch.add(poll);
        if (toSearch.size() == 1) {
            searchSome();
        }
        if (!toSearch.isEmpty()
                || !behind.isEmpty()
                || !heldBack.isEmpty()
                || (!all.isEmpty() && all.first() == poll)) {
            feed.wakeWatches();
        }
        return poll;
    }

    /**
     * Returns the log index up to which a pending poll has no changes, without ending the poll. Returns
     * {@link #NO_PROGRESS} unless the poll has searched the whole log, and this node is up to date with a leader.
     */
    public long progressOf(Poll poll) {
        polledNanos = clock.nanoTime();
        boolean hasSearchedAll = poll.isIdle && poll.searchedIndex <= recent.lastIndex();
        return hasSearchedAll && isCurrent.getAsBoolean() ? recent.lastIndex() : NO_PROGRESS;
    }

    /** Ends a poll without a response, unless it has ended already. */
    public void cancel(Poll poll) {
        if (all.contains(poll)) {
            if (!idle.remove(poll) && !behind.remove(poll) && !heldBack.remove(poll)) {
                toSearch.remove(poll);
            }
            end(poll);
            feed.wakeWatches(); // After the last poll, a timer must stop the parsing of entries.
        }
    }

    public int size() {
        return all.size();
    }

    /** Does a bounded amount of work, and returns whether more is due. */
    public boolean turn() {
        if (!isFollowing) {
            return false;
        }
        long now = clock.nanoTime();
        work = 0;
        // Parse first, with a separate budget, so that load makes responses larger instead of later.
        takeApplied();
        boolean hasMore = work >= WORK_PER_TURN || parsing.isSpent();
        work = 0;
        release(now);
        takeFiles(now);
        hasMore |= unparsedFromFiles != null;
        searchSome();
        if (!toSearch.isEmpty()) {
            return true;
        }
        while (!all.isEmpty() && now - all.first().dueNanos >= 0) {
            if (work >= WORK_PER_TURN) {
                return true;
            }
            work += POLL_WORK;
            onDue(all.first());
        }
        if (wantsFiles() && now - askAtNanos >= 0) {
            askedIndex = behind.iterator().next().searchedIndex + 1;
            feed.ask(askedIndex);
        }
        if (all.isEmpty() && now - polledNanos >= LINGER_NANOS) {
            isFollowing = false;
            feed.setWanted(false);
            recent.reset(0);
            fromFiles.reset(0);
            unparsed = null;
            unparsedFromFiles = null;
        }
        return hasMore;
    }

    public long wakeAtNanos() {
        if (!isFollowing) {
            return Stage.NEVER;
        }
        long dueNanos = all.isEmpty() ? polledNanos + LINGER_NANOS : all.first().dueNanos;
        dueNanos = heldBack.isEmpty() ? dueNanos : Math.min(dueNanos, releaseAtNanos);
        return wantsFiles() ? Math.min(dueNanos, askAtNanos) : dueNanos;
    }

    private boolean wantsFiles() {
        return !behind.isEmpty() && askedIndex == HistoryFeed.NO_QUESTION && unparsedFromFiles == null;
    }

    private void takeApplied() {
        recent.dropUpTo(feed.purgedIndex());
        fromFiles.dropUpTo(feed.purgedIndex());
        recent.trim(feed.keptBytesMax());
        parsing.beginTurn();
        while (work < WORK_PER_TURN) {
            unparsed = unparsed == null ? feed.takeApplied() : unparsed;
            if (unparsed == null) {
                break;
            }
            long at = recent.lastIndex() + 1 - unparsed.firstIndex();
            if (at < 0) {
                all.forEach(this::wake);
                recent.reset(unparsed.firstIndex() - 1);
            } else if (at < unparsed.entries().size()) {
                Entry entry = unparsed.entries().get((int) at);
                if (!recent.prepare(entry, parsing)) {
                    break;
                }
                work += entry.length();
                recent.add(entry, this::onChanged);
                parsing.spend(entry.length());
            } else {
                unparsed = null;
            }
        }
        idle.endingBy(recent.lastIndex()).forEach(this::wake);
    }

    private void onChanged(byte[] key) {
        if (work > 2 * WORK_PER_TURN && !idle.isEmpty()) {
            // An entry must be added in one turn. Waking all polls defers their comparisons to later turns.
            all.forEach(this::wake);
        }
        work += KEY_WORK + key.length;
        for (Poll poll : idle.containing(key)) {
            work += KEY_WORK;
            wake(poll);
        }
    }

    private void release(long now) {
        if (!heldBack.isEmpty() && now - releaseAtNanos >= 0) {
            toSearch.addAll(heldBack);
            heldBack.clear();
        }
    }

    private void searchSome() {
        while (work < WORK_PER_TURN && !toSearch.isEmpty()) {
            Poll poll = toSearch.remove();
            work += POLL_WORK;
            if (poll.watcher.hasRoom()) {
                search(poll);
            } else {
                releaseAtNanos = heldBack.isEmpty() ? clock.nanoTime() + RETRY_NANOS : releaseAtNanos;
                heldBack.add(poll);
            }
        }
    }

    private void wake(Poll poll) {
        if (idle.remove(poll)) {
            poll.advanceTo(recent.lastIndex());
            toSearch.add(poll);
        }
    }

    private void takeFiles(long now) {
        HistoryFeed.Entries read = askedIndex == HistoryFeed.NO_QUESTION ? null : feed.takeAnswer();
        if (read != null) {
            beginFiles(now, read);
        }
        if (unparsedFromFiles != null && parseFiles(unparsedFromFiles)) {
            unparsedFromFiles = null;
            releaseBehind();
        }
    }

    private void beginFiles(long now, HistoryFeed.Entries read) {
        if (read.firstIndex() > askedIndex) {
            compactedIndex = read.firstIndex() - 1;
        } else if (read.entries().isEmpty()) {
            askAtNanos = now + RETRY_NANOS;
        }
        askedIndex = HistoryFeed.NO_QUESTION;
        // Keep the preceding entries, because watchers that replay the same range do not all poll at the same time.
        if (read.firstIndex() == fromFiles.lastIndex() + 1) {
            fromFiles.trim(feed.keptBytesMax());
        } else {
            fromFiles.reset(read.firstIndex() - 1);
        }
        unparsedFromFiles = read;
    }

    /** Parses entries that were read from the log files. Returns false if the budget ran out first. */
    private boolean parseFiles(HistoryFeed.Entries read) {
        parsing.beginTurn();
        // Stop at the applied index, because the log files may be ahead of it.
        long lastIndex = Math.min(read.firstIndex() + read.entries().size() - 1, recent.lastIndex());
        while (fromFiles.lastIndex() < lastIndex) {
            Entry entry = read.entries().get((int) (fromFiles.lastIndex() + 1 - read.firstIndex()));
            if (!fromFiles.prepare(entry, parsing)) {
                return false;
            }
            fromFiles.add(entry, key -> {});
            parsing.spend(entry.length());
        }
        return true;
    }

    private void releaseBehind() {
        for (Poll poll : List.copyOf(behind)) {
            if (poll.searchedIndex < compactedIndex || windowOf(poll) != null) {
                behind.remove(poll);
                toSearch.add(poll);
            }
        }
    }

    /** Returns the window that has the poll's next entry, or null if that entry is not in memory. */
    private ChangeWindow windowOf(Poll poll) {
        if (poll.searchedIndex < feed.purgedIndex()) {
            return null;
        }
        if (poll.searchedIndex >= recent.baseIndex()) {
            return recent;
        }
        return poll.searchedIndex >= fromFiles.baseIndex() && poll.searchedIndex < fromFiles.lastIndex()
                ? fromFiles
                : null;
    }

    private void search(Poll poll) {
        for (ChangeWindow window = windowOf(poll); window != null; window = windowOf(poll)) {
            work += COMPARISON_WORK * window.countAfter(poll.searchedIndex);
            WatchReply reply = window.take(poll);
            work += reply.getSerializedSize() + KEY_WORK * reply.getChangesCount();
            if (reply.getChangesCount() > 0 || poll.searchedIndex >= poll.untilIndex) {
                end(poll).onChanges(poll.searchedIndex, reply);
                return;
            }
            if (window == recent) {
                waitOrLeave(poll);
                return;
            }
        }
        compactedIndex = Math.max(compactedIndex, feed.purgedIndex());
        if (poll.searchedIndex < compactedIndex) {
            end(poll)
                    .onChanges(
                            poll.afterIndex,
                            WatchReply.newBuilder()
                                    .setCompacted(true)
                                    .setCompactedIndex(compactedIndex)
                                    .build());
        } else {
            behind.add(poll);
        }
    }

    /**
     * Lets the poll wait for changes, or fails it at once if this node is partitioned, so that the client can try
     * another node.
     */
    private void waitOrLeave(Poll poll) {
        if (isCurrent.getAsBoolean()) {
            idle.add(poll);
        } else {
            end(poll).onNotCurrent();
        }
    }

    /**
     * Ends a poll that has timed out. A partitioned node must not report "no changes", or the client would never leave
     * it.
     */
    private void onDue(Poll poll) {
        if (idle.remove(poll)) {
            poll.advanceTo(recent.lastIndex());
        }
        behind.remove(poll);
        boolean keepsUp = heldBack.remove(poll)
                || poll.searchedIndex == recent.lastIndex()
                || poll.searchedIndex > poll.afterIndex;
        if (keepsUp && isCurrent.getAsBoolean()) {
            end(poll).onChanges(poll.searchedIndex, WatchReply.getDefaultInstance());
        } else {
            end(poll).onNotCurrent();
        }
    }

    private Watcher end(Poll poll) {
        all.remove(poll);
        pollBytes -= poll.bytes();
        return poll.watcher;
    }
}
