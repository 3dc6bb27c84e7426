package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.MemberHealth;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.testing.GrowingTime;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code kv members} sends and prints, and its exit codes. */
@Timeout(300)
class MembersCommandTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final Printed out = new Printed();
    private final StringWriter err = new StringWriter();
    /** The requests about members that a leader has received. */
    private final List<MembersRequest> requests = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        cluster.close();
    }

    private int kv(String words) {
        out.clear();
        err.getBuffer().setLength(0);
        String timeout = words.contains("--timeout") ? "" : "--timeout 60s ";
        String[] args = (timeout + "--cluster " + cluster.addresses() + " " + words).split(" ");
        return Kv.run(InputStream.nullInputStream(), new CommandOutput(out), new PrintWriter(err, true), args);
    }

    /** Sets the leader's responses by the number of the request, counted from 1. */
    private void leaderResponds(IntFunction<ClientReply.Builder> responses) {
        cluster.script = (node, request) -> {
            if (node != cluster.leader || !request.hasMembers()) {
                return null;
            }
            requests.add(request.getMembers());
            return responses.apply(requests.size());
        };
    }

    private static ClientReply.Builder waiting(long index, String waitingFor) {
        return ClientReply.newBuilder()
                .setOutcome(Outcome.DONE)
                .setMembers(
                        MembersReply.newBuilder().setConfigurationIndex(index).setWaitingFor(waitingFor));
    }

    private static ClientReply.Builder done() {
        MemberHealth.Builder catchingUp = MemberHealth.newBuilder()
                .setLagEntries(900)
                .setPromiseLeftMillis(-1)
                .setLastHeardMillis(12)
                .setSnapshotStoredBytes(50)
                .setSnapshotTotalBytes(200);
        return ClientReply.newBuilder()
                .setOutcome(Outcome.DONE)
                .setMembers(MembersReply.newBuilder()
                        .setDone(true)
                        .addMembers(member(9999).setRole(MemberRole.LEARNER).setHealth(catchingUp))
                        .addMembers(member(0).setRegion("eu").setPriority(5)));
    }

    private static Member.Builder member(int id) {
        return Member.newBuilder().setNodeId(id).setPeerAddress("h" + id + ":1").setClientAddress("h" + id + ":2");
    }

    @Test
    void listsMembersAsATableAndAsJson() {
        leaderResponds(number -> done());
        assertThat(kv("members")).isZero();
        assertThat(out).hasToString("""
                NODE  ROLE     PEER     CLIENT   REGION  PRIORITY  LAG  PROMISE LEFT  LAST HEARD
                0     VOTER    h0:1     h0:2     eu      5         0    -             -           leader
                9999  LEARNER  h9999:1  h9999:2  -       0         900  -             12 ms ago   receiving a snapshot: 25%
                """);
        assertThat(kv("members -o json")).isZero();
        assertThat(out.toString())
                .startsWith("{\"leader\":0,\"members\":[{\"id\":0,\"role\":\"VOTER\",")
                .endsWith(
                        "{\"id\":9999,\"role\":\"LEARNER\",\"peer\":\"h9999:1\",\"client\":\"h9999:2\",\"region\":null,"
                                + "\"priority\":0,\"lagEntries\":900,\"promiseLeftMillis\":null,\"lastHeardMillis\":12,"
                                + "\"snapshotStoredBytes\":50,\"snapshotTotalBytes\":200,\"readLease\":false,\"readLeaseLeftMillis\":null,\"readLeasePrefixes\":[]}]}\n");
    }

    @Test
    void theIdsOfEtcdctlNameTheirNodesInHexadecimalAndDecimal() {
        leaderResponds(number -> done());
        assertThat(kv("members add e7cd0000 E7CD0012 " + 0xe7cd0010L + " e7cd9999 4"))
                .isZero();
        assertThat(requests.getLast().getAddList()).containsExactlyInAnyOrder(0, 12, 10, 9999, 4);
    }

    @Test
    void aMembershipChangeRetriesWithTheLatestConfigurationAndLeaderAndPrintsWhyItWaits() {
        leaderResponds(number -> switch (number) {
            case 1, 2 -> waiting(7, "node 3 is catching up");
            case 3 -> ClientReply.newBuilder().setOutcome(Outcome.BUSY);
            case 4 -> {
                cluster.leader = 2;
                yield waiting(9, "the change is being committed");
            }
            default -> done();
        });
        assertThat(kv("members replace 1 3 --timeout 30s")).isZero();
        assertThat(requests).extracting(MembersRequest::getBasedOn).containsExactly(-1L, 7L, 7L, 7L, 9L);
        assertThat(requests.get(4))
                .isEqualTo(MembersRequest.newBuilder()
                        .setBasedOn(9)
                        .addAdd(3)
                        .addRemove(1)
                        .build());
        assertThat(err).hasToString("kv: waiting: node 3 is catching up\nkv: waiting: the change is being committed\n");
        assertThat(out.toString()).startsWith("NODE");
    }

    @Test
    void aPrefixThatLooksLikeAListOrAPatternGetsAWarning() {
        leaderResponds(number -> done());
        kv("members update 1 --read-lease-prefix config/,flags/");
        assertThat(err.toString()).contains("warning: the comma is part of the prefix");
        kv("members update 1 --read-lease-prefix config/*");
        assertThat(err.toString()).contains("warning: the * is part of the prefix");
        kv("members update 1 --read-lease-prefix config/ --read-lease-prefix flags/");
        assertThat(err.toString()).doesNotContain("warning");
    }

    @Test
    void eachCommandSendsItsArguments() {
        leaderResponds(number -> done());
        assertThat(kv("-o json members add 3 9999")).isZero();
        assertThat(out.toString()).startsWith("{\"leader\":0");
        assertThat(kv("members remove 1 2 --yes -o json")).isZero();
        assertThat(out.toString()).startsWith("{\"leader\":0");
        assertThat(kv("members update 3 --peer h5:7100 --region= --priority 0")).isZero();
        MembersRequest first = MembersRequest.newBuilder().setBasedOn(-1).build();
        MemberUpdate.Builder update = MemberUpdate.newBuilder()
                .setNodeId(3)
                .setPeerAddress("h5:7100")
                .setRegion("")
                .setPriority(0);
        assertThat(requests)
                .containsExactly(
                        first.toBuilder().addAdd(3).addAdd(9999).build(),
                        first.toBuilder()
                                .addRemove(1)
                                .addRemove(2)
                                .setAllowFewVoters(true)
                                .build(),
                        first.toBuilder().setUpdate(update).build());
    }

    @Test
    void aTimeoutSaysWhatTheMembershipChangeWaitsFor() {
        leaderResponds(number -> waiting(7, "node 3 does not respond"));
        GrowingTime.fromMillis(500, timeout -> {
            requests.clear();
            int exitCode = kv("members add 3 --wait " + timeout.toMillis() + "ms");
            // The change begins with the second request.
            if (exitCode == 2) {
                GrowingTime.needsTime(() -> assertThat(requests).anyMatch(request -> request.getBasedOn() == 7));
            }
            assertThat(exitCode).isEqualTo(3);
            GrowingTime.needsTime(() -> assertThat(err.toString())
                    .endsWith("kv: outcome unknown: the change was not complete after " + timeout.toMillis()
                            + " ms, because node 3 does not respond."
                            + " The change may still be in progress, and it is safe to repeat it.\n"));
        });
    }

    @Test
    void aMembershipChangeOutlastsAnOutageThatIsLongerThanTheTimeoutOfARequest() {
        leaderResponds(number -> {
            if (number == 1) {
                return waiting(7, "");
            }
            return err.toString().contains("no leader is responding") ? done() : FakeCluster.SILENCE;
        });
        GrowingTime.fromMillis(500, timeout -> {
            requests.clear();
            int exitCode = kv("members remove 1 --timeout " + timeout.toMillis() + "ms");
            // The change begins with the second request.
            if (exitCode == 2) {
                GrowingTime.needsTime(() -> assertThat(requests).anyMatch(request -> request.getBasedOn() == 7));
            }
            assertThat(exitCode).isZero();
        });
    }

    @Test
    void withoutALeaderTheCommandFailsAsNotDone() {
        cluster.leader = -1;
        assertThat(kv("members remove 1 --timeout 200ms")).isEqualTo(2);
        assertThat(err.toString()).startsWith("kv: not done: ");
    }

    @Test
    void theReasonForARefusedMembershipChangeIsPrinted() {
        leaderResponds(
                number -> ClientReply.newBuilder().setOutcome(Outcome.INVALID).setReason("confirm with --yes"));
        assertThat(kv("members remove 1")).isEqualTo(1);
        assertThat(err).hasToString("kv: confirm with --yes\n");
    }

    @Test
    void statusShowsLearnersAndARemovedNodeThatStillRuns() {
        cluster.members = Map.of(0, MemberRole.VOTER, 2, MemberRole.LEARNER);
        assertThat(kv("status")).isZero();
        assertThat(out.toString()).containsPattern("(?s)\n0 +\\S+ +LEADER.*\n1 +\\S+ +REMOVED.*\n2 +\\S+ +LEARNER");
        cluster.kill(0);
        cluster.kill(2);
        assertThat(kv("status")).isEqualTo(2);
        assertThat(err).hasToString("kv: only nodes that were removed from the cluster responded\n");
    }

    @Test
    void statusNeitherListsNorWaitsForARemovedNodeThatIsGone() {
        cluster.members = Map.of(0, MemberRole.VOTER);
        cluster.kill(1);
        cluster.stopped.put(2, true);
        assertThat(kv("status --timeout 1h")).isZero();
        assertThat(out.toString().lines()).hasSize(3).last().asString().contains("LEADER");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "members remov 1|unknown command 'remov'; did you mean 'remove'?",
                "members add|Missing required parameter: 'NODE'",
                "members add h4:7100|'h4:7100' is not a node ID",
                "members add 3 x|'x' is not a node ID",
                "members remove 10000|'10000' is not a node ID",
                "members remove e7cd000a|'e7cd000a' is not a node ID",
                "members remove 8e9e05c52164694d|'8e9e05c52164694d' is not a node ID",
                "members replace 1 e7cd0001|node 1 is given twice",
                "members remove -1|'-1' is not a node ID",
                "members replace 1 1|node 1 is given twice",
                "members replace 1 2 3|unexpected argument '3'",
                "members update 3|give at least one of --peer, --client, --region, --priority, --read-lease and --read-lease-prefix",
                "members update 3 --peer h5|the peer address \"h5\" has no port",
                "members update 3 --client h5:0|the client address \"h5:0\" has port 0",
                "members update 3 --read-lease config/|for a prefix, use --read-lease-prefix",
                "members add 3 --wait 0|must be from 1 ms to 1 day"
            })
    void badInputIsRefusedWithoutARequest(String words, String message) {
        assertThat(kv(words)).isEqualTo(1);
        assertThat(err.toString()).contains(message);
        assertThat(cluster.requests).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"members remove --help", "members remove 1 --help", "help members remove"})
    void eachSubcommandHasItsOwnHelp(String words) {
        assertThat(kv(words)).isZero();
        assertThat(out.toString()).contains("Usage: kv members remove", "--yes", "Exit codes:", "Examples:");
        assertThat(cluster.requests).hasValue(0);
    }
}
