package io.tenure.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exhausts small scopes, and checks that the state reductions are sound. */
@Tag("full")
class ExplorerTest {
    private static final long NANOS_MAX = 600_000_000_000L;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--terms 1 --commands 1 --crashes 0 --ticks 0 --slow-disk 1",
                "--terms 1 --commands 0 --crashes 1 --ticks 1",
                "--terms 1 --commands 0 --crashes 0 --ticks 1 --skew 1",
                "--terms 1 --commands 0 --crashes 0 --ticks 1 --elections 1 --quorum-reads 1 --conditions 1",
                "--terms 1 --commands 0 --crashes 0 --ticks 0 --pre-votes 1",
                "--terms 1 --commands 0 --crashes 0 --ticks 1 --pulses 1 --elections 1",
                "--terms 2 --commands 0 --crashes 0 --ticks 0",
                "--terms 2 --commands 0 --crashes 0 --ticks 0 --elections 2 --change 3"
            })
    void everyInvariantHoldsInEveryState(String arguments) {
        ExplorerResult result = explore(arguments);

        assertThat(result.violation()).as("%s%n%s", arguments, result.trace()).isNull();
        assertThat(result.isExhausted()).as("%s%n%s", arguments, result).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--terms 1 --commands 1 --crashes 0 --ticks 0 --quorum-reads 1",
                "--terms 1 --commands 1 --crashes 0 --ticks 1 --elections 1 --deadlines 1",
                "--terms 2 --commands 0 --crashes 0 --ticks 1 --elections 2",
                "--terms 2 --commands 0 --crashes 1 --ticks 0 --elections 2 --strict 1",
                "--terms 2 --commands 0 --crashes 0 --ticks 0 --elections 2 --change 1"
            })
    @Tag("long")
    void everyInvariantHoldsInLargerScopes(String arguments) {
        everyInvariantHoldsInEveryState(arguments);
    }

    /** Interleaves the steps of a lease read with those of the Raft agent and the applier. */
    @Test
    @Tag("long")
    void aLeaseReadIsFreshWhateverHappensBetweenItsSteps() {
        ExplorerResult result = explore("--terms 1 --elections 1 --commands 1 --crashes 0 --ticks 0 --stepped-reads 1");

        assertThat(result.violation()).as("%s", result.trace()).isNull();
        assertThat(result.isExhausted()).isTrue();
    }

    @Test
    void aLeaderNeedNotWaitForTheReadLeaseOfItsPredecessor() {
        assertSafeAndReached(
                "--holder 1 --holder-leads 1 --settled 1 --elections 1 --crashes 0 --ticks 0",
                node -> node.hasCommittedWithoutHolder);
    }

    @Test
    void aLeaderMaySkipTheProbeOfAFollowerThatHasAskedForAPreVote() {
        assertSafeAndReached(
                "--pre-votes 1 --distinct 1 --settled 1 --elections 2 --commands 0 --crashes 0 --ticks 0",
                node -> node.hasSkippedProbe);
    }

    @Test
    void clocksThatStopAndJumpCauseAStaleReadUnlessAllNodesHaveQuorumReads() {
        String arguments = "--clock-faults 1 --settled 1 --elections 1 --crashes 0 --ticks 1";

        assertThat(explore(arguments).violation()).hasMessageStartingWith("ReadsAreFresh");
        assertSafeAndReached(arguments + " --by-quorum 1", node -> node.leads == 1 && node.commit == 3);
    }

    @Test
    void aFollowerThatConfirmsItsOwnReadStillWaitsForAnOfferedWrite() {
        assertSafeAndReached(
                "--by-quorum 1 --quorum-reads 1 --follower-reads 1 --offers 1 --settled 1 --terms 1 --crashes 0 --ticks 0",
                node -> node.watched > 0);
    }

    private static void assertSafeAndReached(String arguments, Predicate<Facts> state) {
        Explorer explorer = new Explorer(scope(arguments));
        ExplorerResult result = explorer.run(Integer.MAX_VALUE, NANOS_MAX, progress -> {});
        assertThat(result.violation()).as("%s", result.trace()).isNull();
        assertThat(result.isExhausted()).isTrue();
        assertThat(explorer.hasFound(state)).isTrue();
    }

    @Test
    void aReadLeaseHolderHasEveryCommittedEntryAcrossAChangeOfLeader() {
        Explorer explorer = new Explorer(scope("--holder 1 --settled 1 --elections 1 --crashes 0 --ticks 0"));

        ExplorerResult result = explorer.run(Integer.MAX_VALUE, NANOS_MAX, progress -> {});

        assertThat(result.violation()).as("%s", result.trace()).isNull();
        assertThat(result.isExhausted()).isTrue();
        assertThat(explorer.hasFound(node -> node.holdsReadLease && node.term == 1 && node.readable >= 0))
                .as("the holder reads under its read lease in the second term")
                .isTrue();
        assertThat(explorer.hasFound(node -> node.holdsReadLease && node.readable < 0))
                .as("a write in flight keeps the holder from reading")
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--terms 1 --slow-disk 1 --quorum-reads 1",
                "--terms 1 --stepped-reads 1",
                "--terms 2 --elections 1"
            })
    void earlyCommitsAreDurableAndCauseNoStaleReads(String arguments) {
        Explorer explorer = new Explorer(scope("--offers 1 --settled 1 --crashes 0 --ticks 0 " + arguments));
        ExplorerResult result = explorer.run(Integer.MAX_VALUE, NANOS_MAX, progress -> {});
        assertThat(result.violation()).as("%s", result.trace()).isNull();
        assertThat(result.isExhausted()).isTrue();
        assertThat(explorer.hasFound(node -> node.term == 0 && node.watched > 0))
                .as("a follower commits the write")
                .isTrue();
        assertThat(explorer.hasFound(node ->
                        node.leaseTerm == 0 && node.commit == 1 && Entries.length(node.log) == 2 && node.readable < 0))
                .as("the offer keeps the leader from reading")
                .isTrue();
    }

    /** If the core's behavior depended on node IDs, some state would lack its permuted counterpart. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--terms 2 --elections 2 --commands 0 --crashes 0 --ticks 0",
                "--terms 1 --commands 0 --crashes 0 --ticks 1 --skew 1"
            })
    void mergingPermutedNodeIdsLosesNoState(String arguments) {
        ExplorerResult merged = explore(arguments);
        ExplorerResult apart = explore(arguments + " --distinct 1");

        assertThat(merged.represented()).isEqualTo(apart.configurations());
        assertThat(merged.configurations()).isLessThan(apart.configurations());
    }

    /** A breadth-first search prunes different states, but must find the same configurations. */
    @Test
    void bothSearchOrdersFindTheSameConfigurations() {
        String arguments = "--terms 2 --elections 2 --commands 0 --crashes 0 --ticks 0";

        ExplorerResult deep = explore(arguments);
        ExplorerResult broad = explore(arguments + " --broad 1");

        assertThat(deep.configurations()).isEqualTo(broad.configurations());
    }

    @Test
    void aSearchThatHitsItsLimitIsNotReportedAsExhaustive() {
        ExplorerResult result = new Explorer(scope("--terms 2")).run(100, NANOS_MAX, progress -> {});

        assertThat(result.waiting()).isPositive();
        assertThat(result.isExhausted()).isFalse();
        assertThat(result.toString()).contains("not exhausted");
    }

    /** Renaming a field of the core would otherwise silently turn off its normalization. */
    @Test
    void everyFieldThatTheCanonicalFormNormalizesExists() throws ClassNotFoundException {
        for (String name : CanonicalForm.treated()) {
            String type = name.substring(0, name.indexOf('.'));
            String field = name.substring(name.indexOf('.') + 1);
            assertThat(CanonicalForm.classNamed(type).getDeclaredFields())
                    .as(name)
                    .anyMatch(each -> each.getName().equals(field));
        }
    }

    @Test
    void aReplyWithALaterTermIsNotPruned() {
        NodeRun node = new NodeRun(new Scope(), new Event.Boot(0, 0));
        Facts facts = new Facts(node);
        Message reply = new Message.AppendEntryReply(0, 0, false, false, 0, 0, EntryId.NONE, false);
        Message old = new Message.AppendEntryReply(-1, 1, true, true, 0, 0, EntryId.NONE, false);

        assertThat(LocalStates.isDead(reply, facts)).isFalse();
        assertThat(LocalStates.isDead(old, facts)).isTrue();
    }

    @Test
    void aPackedLogKeepsItsTermsAndValues() {
        long log = Entries.pack(List.of(Entries.noOp(0), Entries.write(2, 1)));

        assertThat(Entries.length(log)).isEqualTo(2);
        assertThat(Entries.termAt(log, 2)).isEqualTo(1);
        assertThat(Entries.numberAt(log, 2)).isEqualTo(2);
        assertThat(Entries.toText(Entries.prefix(log, 1))).isEqualTo("[no-op/0]");
    }

    private static ExplorerResult explore(String arguments) {
        return new Explorer(scope(arguments)).run(Integer.MAX_VALUE, NANOS_MAX, progress -> {});
    }

    private static Scope scope(String arguments) {
        Scope scope = new Scope();
        String[] words = arguments.split(" ");
        for (int i = 0; i < words.length; i += 2) {
            assertThat(scope.set(words[i], Integer.parseInt(words[i + 1])))
                    .as(Arrays.toString(words))
                    .isTrue();
        }
        return scope;
    }
}
