package io.tenure.cli.history;

import io.tenure.cli.backup.Backup;
import io.tenure.cli.common.MemberLink;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.ClusterStatus;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TenureClient;
import io.tenure.client.members.Member;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.PurgeReply;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;

/** Purges the history of one member at a time, up to one revision. */
record MemberPurge(TenureClient client, long revision, Progress progress) {
    /** Returns once the member is purged. The message of an exception says why it is not. */
    void run(Member member, RoutedStatus routed) throws IOException {
        ClusterStatus.Node node = routed.status().nodes().stream()
                .filter(each -> each.id().equals(OptionalInt.of(member.id())))
                .findFirst()
                .orElseThrow(() -> new IOException("no node that responds lists it as a member"));
        try (MemberLink connection = new MemberLink(client, routed)) {
            connection.connect(node);
            await(connection.link(), member.id());
        }
    }

    private void await(BlockingLink link, int node) throws IOException {
        PurgeReply previous = null;
        long changedNanos = 0;
        for (PurgeReply reply = call(link); reply.getState() != PurgeReply.State.PURGED; reply = call(link)) {
            if (reply.getState() == PurgeReply.State.FAILED) {
                throw new IOException(reply.getProblem());
            }
            boolean isBehind = reply.getState() == PurgeReply.State.BEHIND;
            Duration stallMax = isBehind ? client.options().timeout() : Backup.STALL_MAX;
            if (!reply.equals(previous)) {
                previous = reply;
                changedNanos = System.nanoTime();
            } else if (System.nanoTime() - changedNanos > stallMax.toNanos()) {
                throw new IOException(
                        isBehind
                                ? "it has not caught up with the leader"
                                : "it has made no progress for " + stallMax.toSeconds() + " s; check its disk");
            }
            progress.showBytes("node " + node + " has written", isBehind ? 0 : reply.getProgress(), 0);
        }
    }

    private PurgeReply call(BlockingLink link) throws IOException {
        ClientReply reply = link.call(ClientRequest.newBuilder()
                .setHistory(HistoryRequest.newBuilder().setPurgeRevision(revision)));
        if (reply.getOutcome() == Outcome.DENIED) {
            throw new Denied(reply.getReason());
        }
        if (reply.getOutcome() != Outcome.DONE) {
            throw new IOException(reply.getReason());
        }
        return reply.getHistory().getPurge();
    }

    /** The member does not accept the caller as an admin. */
    static final class Denied extends IOException {
        private static final long serialVersionUID = 1L;

        Denied(String reason) {
            super("denied: " + reason);
        }
    }
}
