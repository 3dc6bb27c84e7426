package io.tenure.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.FakeCluster;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.HistoryReply;
import io.tenure.protocol.proto.Member;
import io.tenure.protocol.proto.MemberRole;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PurgeReply;
import io.tenure.protocol.proto.ScanReply;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which members {@code kv purge-history} asks, and what it reports. Node 2 joins as a learner during the purge. */
@Timeout(300)
final class PurgeCommandTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final List<Integer> asked = new CopyOnWriteArrayList<>();
    private final Map<Integer, ClientReply.Builder> replies = new ConcurrentHashMap<>();
    private volatile Runnable onPurge = () -> {};

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void nothingIsPurgedWithoutTheYesOption() {
        assertThat(run(1, "")).contains("undone", "backups", "--yes");
        assertThat(asked).isEmpty();
    }

    @Test
    void followersArePurgedBeforeTheLeaderAndALearnerThatJoinsIsPurgedToo() {
        assertThat(run(0, "--yes")).contains("node 2: purged up to revision 42", "undone", "backups");
        assertThat(asked).containsExactly(1, 0, 2);
    }

    @Test
    void aMemberIsNotReportedAsPurgedIfItsAddressNowLeadsToAnother() {
        onPurge = () -> cluster.diverted.put(0, 1);
        assertThat(run(3, "--yes")).contains("node 1: purged", "node 0: NOT purged: node 1 responds at its address");
        assertThat(asked).containsExactly(1, 2);
    }

    @Test
    void membersThatRefuseOrHaveLeftoverFilesAreReportedAsNotPurged() {
        replies.put(1, ClientReply.newBuilder().setOutcome(Outcome.INVALID).setReason("no such revision"));
        replies.put(2, reply(PurgeReply.State.FAILED, "logs_node_2.old-1"));
        assertThat(run(3, "--yes"))
                .contains(
                        "node 0: purged",
                        "node 1: NOT purged: no such revision",
                        "node 2: NOT purged: logs_node_2.old-1");
        assertThat(run(3, "--yes -o json")).contains("\"complete\":false", "{\"id\":1,\"purged\":false");
    }

    private static ClientReply.Builder reply(PurgeReply.State state, String problem) {
        return ClientReply.newBuilder()
                .setOutcome(Outcome.DONE)
                .setHistory(HistoryReply.newBuilder()
                        .setPurge(PurgeReply.newBuilder().setState(state).setProblem(problem)));
    }

    private MembersReply.Builder members() {
        MembersReply.Builder members = MembersReply.newBuilder().setDone(true);
        for (int id = 0; id < (asked.isEmpty() ? 2 : 3); id++) {
            members.addMembers(Member.newBuilder()
                    .setNodeId(id)
                    .setClientAddress(cluster.address(id))
                    .setRole(id == 2 ? MemberRole.LEARNER : MemberRole.VOTER));
        }
        return members;
    }

    private String run(int exitCode, String options) {
        cluster.script = (node, request) -> {
            ClientReply.Builder done =
                    ClientReply.newBuilder().setOutcome(Outcome.DONE).setIndex(42);
            return switch (request.getOperationCase()) {
                case SCAN -> done.setScan(ScanReply.getDefaultInstance());
                case MEMBERS -> node == 0 ? done.setMembers(members()) : cluster.notLeader();
                case HISTORY -> {
                    asked.add(node);
                    onPurge.run();
                    yield replies.getOrDefault(node, reply(PurgeReply.State.PURGED, ""));
                }
                default -> null;
            };
        };
        Printed out = new Printed();
        StringWriter err = new StringWriter();
        String[] args = ("--timeout 30s --cluster " + cluster.addresses() + " purge-history " + options).split(" ");
        int code = Kv.run(InputStream.nullInputStream(), new CommandOutput(out), new PrintWriter(err, true), args);
        assertThat(code).as("%s%s", out, err).isEqualTo(exitCode);
        return out + err.toString();
    }
}
