package io.tenure.cli.backup;

import io.tenure.cli.common.AcknowledgedIndex;
import io.tenure.cli.common.MemberLink;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClusterStatus;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TenureClient;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.Limits;
import io.tenure.protocol.SnapshotCheck;
import io.tenure.protocol.proto.BackupReply;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Takes a backup that includes every write that was acknowledged before it began. It prefers followers, to spare the
 * leader.
 */
public final class Backup {
    /** How long a backup may make no progress. */
    public static final Duration STALL_MAX = Duration.ofSeconds(Limits.BACKUP_STALL_SECONDS_MAX);

    private final TenureClient client;
    private final BackupTarget output;
    private final Progress progress;
    private final Duration stallMax;

    /** The node that served a backup, and what it contains. */
    public record Taken(String clusterId, int node, SnapshotCheck.Contents contents) {}

    /** The caller may not take a backup, so no other node is tried. */
    public static final class Denied extends IOException {
        private static final long serialVersionUID = 1L;

        Denied(String message) {
            super(message);
        }
    }

    /** Prepares a backup that switches to another node if a node's snapshot has not grown for {@code stallMax}. */
    public Backup(TenureClient client, BackupTarget output, Progress progress, Duration stallMax) {
        this.stallMax = stallMax;
        this.client = client;
        this.output = output;
        this.progress = progress;
    }

    /**
     * Downloads and verifies a snapshot, trying one node after another.
     *
     * @throws io.tenure.client.NotDoneException if the cluster has no leader
     * @throws IOException if no node could serve it; the message gives the reason of each
     * @throws java.io.UncheckedIOException if the output cannot be written
     */
    public Taken take() throws IOException {
        Instant begin = Instant.now();
        long index = AcknowledgedIndex.read(client)
                .orElseThrow(() -> new Denied("denied: a backup needs the admin role or the root certificate"));
        RoutedStatus routed = ClientInternals.routedStatus(client);
        ClusterStatus status = routed.status();
        List<ClusterStatus.Node> nodes = status.nodes().stream()
                .filter(node -> node.report().isPresent())
                .sorted(Comparator.comparing(
                                (ClusterStatus.Node node) -> node.id().equals(status.leader()))
                        .thenComparing(node -> routed.routeTo(node).entrance().isPresent()))
                .toList();
        List<String> failures = new ArrayList<>();
        for (ClusterStatus.Node node : nodes) {
            try (MemberLink member = new MemberLink(client, routed)) {
                HelloReply hello = member.connectOrAnother(node);
                output.begin(new BackupHeader(status.cluster(), begin).withFoundingId(hello.getFoundingId()));
                download(member.link(), index);
                SnapshotCheck.Contents contents = output.verify();
                if (contents.index() < index) {
                    throw new IOException("its snapshot ends at index " + contents.index()
                            + ", before the acknowledged write at index " + index);
                }
                return new Taken(status.cluster(), hello.getNodeId(), contents);
            } catch (Denied e) {
                throw e;
            } catch (IOException e) {
                failures.add("the node at " + node.address() + ": " + e.getMessage());
                if (!output.canBeginAgain()) {
                    failures.add("the output is incomplete, and a pipe cannot begin again with another node");
                    break;
                }
            }
        }
        throw new IOException(failures.isEmpty() ? "no node responded" : String.join("; ", failures));
    }

    private void download(BlockingLink link, long leastIndex) throws IOException {
        BackupReply part = awaitFirstPart(link, leastIndex);
        BackupRequest.Builder request = BackupRequest.newBuilder().setDownload(part.getDownload());
        while (true) {
            request.setOffset(request.getOffset() + part.getData().size());
            if (request.getOffset() >= part.getTotalBytes()) {
                output.append(part.getData());
                return;
            }
            // The node prepares the next part while this one is written.
            link.send(ClientRequest.newBuilder().setBackup(request));
            output.append(part.getData());
            progress.showBytes("received", request.getOffset(), part.getTotalBytes());
            part = partIn(link.receive());
        }
    }

    private BackupReply awaitFirstPart(BlockingLink link, long leastIndex) throws IOException {
        long beginNanos = System.nanoTime();
        long grownNanos = beginNanos;
        long writtenBytes = 0;
        while (true) {
            BackupReply part = partIn(link.call(ClientRequest.newBuilder()
                    .setBackup(BackupRequest.newBuilder().setLeastIndex(leastIndex))));
            if (part.getDownload() != 0) {
                return part;
            }
            long now = System.nanoTime();
            if (part.getBehind()
                    && now - beginNanos > client.options().timeout().toNanos()) {
                throw new IOException("it has not caught up with the leader");
            }
            if (part.getTotalBytes() != writtenBytes) {
                writtenBytes = part.getTotalBytes();
                grownNanos = now;
            } else if (now - grownNanos > stallMax.toNanos()) {
                throw new IOException("its snapshot has not grown for " + stallMax.toSeconds() + " s; check its disk");
            }
            progress.showBytes("the node has written", writtenBytes, 0);
        }
    }

    private static BackupReply partIn(ClientReply reply) throws IOException {
        if (reply.getOutcome() == Outcome.DENIED) {
            throw new Denied("denied: " + reply.getReason());
        }
        if (reply.getOutcome() != Outcome.DONE) {
            throw new IOException(reply.getReason());
        }
        return reply.getBackup();
    }
}
