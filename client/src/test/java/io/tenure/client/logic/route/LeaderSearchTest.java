package io.tenure.client.logic.route;

import static io.tenure.client.logic.LogicScript.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.client.logic.LogicScript.Sent;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests how the client finds the leader, even if the nodes' leader hints are wrong or cyclic. */
class LeaderSearchTest {
    private final LogicScript world = new LogicScript(1);

    @Test
    void followsALeaderHintAtOnceAndRemembersTheLeader() {
        world.get("a");
        Sent first = world.next();
        int leader = (first.node() + 2) % 3;
        world.notLeader(first, leader);
        Sent second = world.next();
        assertThat(second.node()).isEqualTo(leader);
        world.done(second);
        world.get("b");
        assertThat(world.next().node()).isEqualTo(leader);
    }

    @Test
    void cyclicLeaderHintsCauseAPauseAndThenAllNodesAreTried() {
        long get = world.get("a");
        Set<Integer> asked = new TreeSet<>();
        int requests = 0;
        while (!world.results.containsKey(get)) {
            while (!world.sent.isEmpty()) {
                Sent sent = world.next();
                asked.add(sent.node());
                requests += sent.request().hasGet() ? 1 : 0;
                world.notLeader(sent, sent.node() == 0 ? 1 : 0);
            }
            world.pass(1);
        }
        assertThat(asked).containsExactly(0, 1, 2);
        assertThat(requests).as("in 10 s").isBetween(30, 400);
    }

    @Test
    void aLeaderHintThatNamesItsSenderIsIgnored() {
        world.get("a");
        Sent first = world.next();
        world.notLeader(first, first.node());
        assertThat(world.sent).isEmpty();
        world.pass(20);
        assertThat(world.next().node()).isNotEqualTo(first.node());
    }

    @Test
    void afterALeaderTimesOutHintsThatPointToItAreIgnoredForAWhile() {
        world.dropsStatusRequests = true;
        world.get("a");
        Sent first = world.next();
        int stopped = first.node();
        world.pass(1_000);
        Sent elsewhere = world.next();
        assertThat(elsewhere.node()).isNotEqualTo(stopped);
        world.notLeader(elsewhere, stopped);
        assertThat(world.sent).as("no hint to a silent node is followed").isEmpty();
        world.pass(20);
        Sent third = world.next();
        assertThat(third.node()).isNotIn(stopped, elsewhere.node());
        world.done(third);
        world.get("c");
        assertThat(world.next().node()).isEqualTo(third.node());
    }

    /** After a partition, the client still suspects all other nodes when it learns of the next leader. */
    @Test
    void aLeaderHintWithAHigherTermIsFollowedEvenToANodeThatTimedOut() {
        world.answersStatusRequests = true;
        int old = aLeaderAnsweringIn(10).node();
        world.get("b");
        assertThat(world.next().node()).isEqualTo(old);
        world.pass(250);
        int suspect = world.next().node();
        world.pass(1_000);
        Sent third = world.next();
        assertThat(third.node()).isNotIn(old, suspect);
        world.leadsNow(third, suspect, 9);
        world.get("c");
        assertThat(world.next().node()).isEqualTo(suspect);
        world.pass(1_000);
        Sent last = world.next();
        assertThat(last.node()).isNotEqualTo(suspect);
        world.leadsNow(last, suspect, 9);
        world.get("d");
        assertThat(world.sent).as("a repeated hint is ignored").noneMatch(sent -> sent.node() == suspect);
    }

    @Test
    void aSecondDeadNodeDoesNotHideTheNewLeader() {
        int old = aLeaderAnsweringIn(10).node();
        world.get("b");
        world.next();
        world.pass(250);
        int alive = 3 - old - world.next().node();
        world.pass(50);

        answerStatusAsNewLeader(alive);

        assertThat(world.sent)
                .anyMatch(sent -> sent.node() == alive && sent.request().hasGet());
    }

    @Test
    void theFirstCallAfterAQuietTimeDoesNotWaitForADistantLeaderThatWasReplaced() {
        int old = aLeaderAnsweringIn(186).node();
        world.status(old);
        world.pass(93);
        world.answer(
                world.next(),
                LogicScript.reply(old, Outcome.DONE)
                        .setLeaderId(old)
                        .setStatus(ClientReply.getDefaultInstance().getStatus()));
        world.pass(1_200);
        world.get("b");
        assertThat(world.next().node()).isEqualTo(old);
        assertThat(world.sent).as("one other node is asked who leads").hasSize(1);
        int asked = world.sent.peek().node();

        answerStatusAsNewLeader(asked);

        assertThat(world.sent)
                .anyMatch(sent -> sent.node() == asked && sent.request().hasGet());
    }

    @Test
    void aSlowLeaderThatAnswersStatusRequestsIsNotFloodedWithThem() {
        int leader = aLeaderAnsweringIn(10).node();
        world.get("b");
        world.pass(250);
        answerStatusAsNewLeader(leader);
        world.sent.clear();
        world.pass(249);
        assertThat(world.sent).noneMatch(sent -> sent.node() == leader);
    }

    private void answerStatusAsNewLeader(int node) {
        Sent question = world.sent.stream()
                .filter(sent -> sent.node() == node && sent.request().hasStatus())
                .findAny()
                .orElseThrow();
        world.answer(
                question,
                LogicScript.reply(node, Outcome.DONE)
                        .setTerm(4)
                        .setLeaderId(node)
                        .setStatus(ClientReply.getDefaultInstance().getStatus()));
    }

    @Test
    void aSilentLeaderIsAbandonedBeforeTheAttemptTimesOut() {
        world.dropsStatusRequests = true;
        Sent leader = aLeaderAnsweringIn(10);
        long get = world.get("b");
        Sent silent = world.next();
        world.pass(249);
        assertThat(world.sent).isEmpty();
        world.pass(1);
        Sent elsewhere = world.next();
        assertThat(elsewhere.node()).isNotEqualTo(leader.node());
        world.notLeader(elsewhere, leader.node());
        assertThat(world.sent).as("no hint to a silent node is followed").isEmpty();
        world.done(silent);
        assertThat(world.results).as("a late response completes the read").containsKey(get);
    }

    @Test
    void aLeaderWithHighLatencyGetsMoreTimeBeforeItIsAbandoned() {
        aLeaderAnsweringIn(200);
        world.get("b");
        world.next();
        world.pass(799);
        assertThat(world.sent).isEmpty();
        world.pass(1);
        assertThat(world.sent).isNotEmpty();
    }

    @Test
    void aLeaderThatAnswersOtherRequestsIsNotTreatedAsUnresponsive() {
        aLeaderAnsweringIn(10);
        world.get("slow");
        world.next();
        for (int i = 0; i < 9; i++) {
            world.get("fast");
            Sent fast = world.next();
            world.pass(100);
            world.done(fast);
        }
        assertThat(world.sent).isEmpty();
    }

    @Test
    void theClientConnectsToAllNodesOnceItKnowsTheLeader() {
        aLeaderAnsweringIn(10);
        assertThat(world.connections).containsOnlyKeys(0, 1, 2);
    }

    private Sent aLeaderAnsweringIn(long millis) {
        world.get("a");
        Sent first = world.next();
        world.pass(millis);
        world.done(first);
        return first;
    }

    @Test
    void aHintToASlowButResponsiveLeaderIsFollowed() {
        world.get("a");
        Sent slow = world.next();
        for (int i = 0; i < 5; i++) {
            world.pass(180);
            world.get("b" + i);
            world.done(world.next());
        }
        world.pass(100);
        Sent elsewhere = world.next();
        assertThat(elsewhere.node()).isNotEqualTo(slow.node());
        world.notLeader(elsewhere, slow.node());
        assertThat(world.sent).as("the request is still unanswered there").isEmpty();
        world.get("c");
        assertThat(world.next().node()).as("it answered something since").isEqualTo(slow.node());
    }

    @Test
    void aRequestIsNotRepeatedOnASilentConnection() {
        world.dropsStatusRequests = true;
        world.get("a");
        Sent first = world.next();
        for (int node = 0; node < 3; node++) {
            if (node != first.node()) {
                world.down.add(node);
            }
        }
        world.pass(2_900);
        assertThat(world.connects).as("the others were tried").hasSizeGreaterThan(3);
        assertThat(world.sent).isEmpty();
        world.pass(3_000);
        assertThat(world.next().connection())
                .as("the retry uses a new connection")
                .isNotEqualTo(first.connection());
    }

    @Test
    void aConnectionSilentForThreeTimeOutsIsGivenUp() {
        world.get("a");
        Sent first = world.next();
        world.pass(2_999);
        assertThat(world.closed).doesNotContain(first.node());
        world.pass(1);
        assertThat(world.closed).contains(first.node());
    }

    @Test
    void aRefusedConnectionLeadsToTheNextNodeAndIsTriedAgainLater() {
        world.accepting(false);
        world.get("a");
        int first = world.connects.get(0);
        world.disconnect(first);
        int second = world.connects.get(1);
        assertThat(second).isNotEqualTo(first);
        world.disconnect(second);
        int third = world.connects.get(2);
        world.disconnect(third);
        assertThat(world.connects).as("all are in back-off").hasSize(3);
        world.pass(20);
        assertThat(world.connects).hasSizeGreaterThan(3);
    }

    @Test
    void anUnknownAddressInALeaderHintIsTried() {
        world.get("a");
        Sent first = world.next();
        world.answer(
                first, reply(first.node(), Outcome.NOT_LEADER).setLeaderId(9).setLeaderAddress("far.example:7209"));
        assertThat(world.next().node()).isEqualTo(3);
        assertThat(world.logic.addresses()).endsWith("far.example:7209");
    }

    @Test
    void aHintWithAnInvalidAddressIsIgnored() {
        for (String address :
                new String[] {"", ":1", "h", "h:", "h:0", "h:65536", "h:1x", "h:123456", "::1:7200", " :1", "[]:1"}) {
            assertThat(HostPort.isDialable(address)).as(address).isFalse();
        }
        assertThat(HostPort.isDialable("[::1]:7200")).isTrue();
    }

    @Test
    void aBusyResponseFromANonLeaderMakesTheClientTryAnotherNode() {
        world.get("a");
        Sent first = world.next();
        int leader = (first.node() + 2) % 3;
        world.answer(
                first,
                reply(first.node(), Outcome.BUSY)
                        .setLeaderId(leader)
                        .setLeaderAddress(LogicScript.ADDRESSES.get(leader)));
        world.pass(10);
        assertThat(world.next().node()).isEqualTo(leader);
    }

    @Test
    void aBusyLeaderIsAskedAgain() {
        world.get("a");
        Sent first = world.next();
        world.answer(first, reply(first.node(), Outcome.BUSY).setLeaderId(first.node()));
        world.pass(10);
        assertThat(world.next().node()).isEqualTo(first.node());
    }

    @Test
    void aNewClientFailsItsRequestIfItReachesNodesOfTwoClusters() {
        world.accepting(false);
        long read = world.get("a");
        int first = world.connects.get(0);
        world.welcome(first);
        world.notLeader(world.next(), -1);
        world.pass(20);
        int second = world.connects.get(1);
        world.logic.connected(
                world.now,
                world.connections.get(second),
                LogicScript.hello(second).setClusterId("other").build());
        world.runActions();
        assertThat(world.failed(read).reason()).contains("different clusters", "c at ", "other at ");
        assertThat(world.sent).isEmpty();
    }

    @Test
    void aLateEventOfAnOldConnectionIsIgnored() {
        world.dropsStatusRequests = true;
        world.get("a");
        Sent first = world.next();
        world.disconnect(first.node());
        Sent second = world.next();
        world.disconnect(second.node());
        Sent third = world.next();
        world.logic.disconnected(world.now, first.connection(), "late");
        world.runActions();
        world.done(third);
        assertThat(world.results).hasSize(1);
    }
}
