package io.tenure.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.cli.history.ChangeOrigins.Other;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyEntry;
import io.tenure.client.WireValues;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tries every short sequence of transfers and reverts over four accounts. A list takes the place of the cluster, and
 * the classes of {@code kv revert} decide what is written. {@code -Drevert.steps=8} tries longer sequences.
 */
final class RevertSequencesTest {
    private static final int STEPS = Integer.getInteger("revert.steps", 6);
    private static final int ACCOUNTS = 4;

    /** A log entry, with the accounts that it writes and all balances after it. */
    private record Entry(String command, KeyChange change, List<Integer> accounts, List<Integer> balances) {}

    /** The index of an entry is its revision. */
    private final List<Entry> log = new ArrayList<>();

    private long reverts;

    @ParameterizedTest
    @ValueSource(strings = {"1 0 0 0", "1 0 1 0", "2 0 0 0"})
    void noRevertChangesTheTotalAndAnInterruptedOneCanBeFinished(String start) {
        List<Integer> balances =
                Arrays.stream(start.split(" ", -1)).map(Integer::valueOf).toList();
        log.add(new Entry("start with " + start, null, List.of(), balances));
        explore();
        assertThat(reverts).isGreaterThan(1_000);
    }

    private void explore() {
        for (int until = 1; until <= now(); until++) {
            for (int to = 0; to < until; to++) {
                exploreRevert(to, until);
            }
        }
        for (int from = 0; from < ACCOUNTS && log.size() < STEPS; from++) {
            for (int to = 0; to < ACCOUNTS; to++) {
                if (from != to && balance(now(), from) > 0) {
                    transfer(from, to);
                    explore();
                    log.remove(now());
                }
            }
        }
    }

    private void exploreRevert(int to, int until) {
        List<Integer> accounts = plan(to, until);
        boolean isUpToNow = until == now();
        if (isUpToNow && accounts.size() > 1) {
            restore(accounts.subList(0, 1), to, until);
            require(plan(to, until).equals(accounts.subList(1, accounts.size())), "repeating it writes the rest");
            log.remove(now());
        }
        restore(accounts, to, until);
        require(total(now()) == total(0), "the total stays the same");
        require(!isUpToNow || balances(now()).equals(balances(to)), "a revert up to now restores every account");
        if (!accounts.isEmpty()) {
            reverts++;
            require(plan(to, until).isEmpty(), "repeating it writes nothing");
            if (now() < STEPS) {
                explore();
            }
        }
        log.remove(now());
    }

    /** Returns the accounts that a revert writes. */
    private List<Integer> plan(int to, int until) {
        TransactionGroups groups = new TransactionGroups();
        for (int revision = until; revision > to; revision--) {
            groups.join(log.get(revision).accounts());
        }
        LaterChanges later = new LaterChanges(ACCOUNTS, groups, to, until);
        for (int revision = now(); revision > until; revision--) {
            Entry entry = log.get(revision);
            entry.accounts().forEach(account -> later.add(account, entry.change()));
        }
        List<Integer> written = new ArrayList<>();
        for (int account = 0; account < ACCOUNTS; account++) {
            RevertWrite write = new RevertWrite(saved(to, account), saved(until, account));
            if (write.changesNothing()) {
                continue;
            }
            Other other = later.of(account);
            KeyEntry current = current(account);
            if (other.allows(write, current)) {
                written.add(account);
            } else if (!other.hasDone(write, current)) {
                groups.block(account);
            }
        }
        written.removeIf(groups::isBlocked);
        return written;
    }

    private void transfer(int from, int to) {
        List<Integer> balances = new ArrayList<>(balances(now()));
        balances.set(from, balances.get(from) - 1);
        balances.set(to, balances.get(to) + 1);
        log.add(new Entry("move from " + from + " to " + to, WireValues.of(nextChange()), List.of(from, to), balances));
    }

    private void restore(List<Integer> accounts, int to, int until) {
        List<Integer> balances = new ArrayList<>(balances(now()));
        accounts.forEach(account -> balances.set(account, balance(to, account)));
        KeyChange change = WireValues.of(nextChange().setUndo(true).setRestoredRevision(to));
        log.add(new Entry("revert " + to + ".." + until, change, accounts, balances));
    }

    private PastChange.Builder nextChange() {
        return PastChange.newBuilder().setKind(PastChange.Kind.WRITTEN).setRevision(log.size());
    }

    private SavedKey saved(int revision, int account) {
        byte[] value = {(byte) balance(revision, account)};
        return new SavedKey(new byte[] {(byte) account}, value, revision, 0, SavedKey.NO_TTL, false);
    }

    private KeyEntry current(int account) {
        ByteString value = ByteString.copyFrom(saved(now(), account).value());
        return WireValues.of(
                KeyState.newBuilder().setVersion(KeyVersion.newBuilder().setValue(value)));
    }

    private int now() {
        return log.size() - 1;
    }

    private List<Integer> balances(int revision) {
        return log.get(revision).balances();
    }

    private int balance(int revision, int account) {
        return balances(revision).get(account);
    }

    private int total(int revision) {
        int total = 0;
        for (int balance : balances(revision)) {
            total += balance;
        }
        return total;
    }

    private void require(boolean isTrue, String rule) {
        if (!isTrue) {
            throw new AssertionError("expected that " + rule + ", but the balances are " + balances(now()) + " after "
                    + log.stream().map(Entry::command).toList());
        }
    }
}
