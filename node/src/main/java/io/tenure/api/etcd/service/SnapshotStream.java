package io.tenure.api.etcd.service;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.SnapshotResponse;
import io.tenure.api.etcd.state.Barriers;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.protocol.BackupTrailer;
import io.tenure.protocol.Limits;
import io.tenure.protocol.SnapshotCheck;
import io.tenure.protocol.proto.BackupReply;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.tls.Sha256;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.concurrent.TimeUnit;

/**
 * Serves one Snapshot: a backup of this node that includes every acknowledged write, and then a {@link BackupTrailer}.
 * It reads the next part only when the client has taken the last one, so it holds one part at most.
 */
final class SnapshotStream implements Waiter {
    private final LocalNode node;
    private final Barriers barriers;
    private final Headers headers;
    private final Exchange exchange;
    private final SnapshotCheck check = new SnapshotCheck(0);
    private final MessageDigest digest;
    private final BackupRequest.Builder next = BackupRequest.newBuilder();
    private LocalNode.Download download;
    private ByteString header;

    private long sentBytes;

    /** The size of the backup without its trailer. Until the last part, it may be an estimate. */
    private long backupBytes;

    /** The size of the snapshot that the node is writing, and when that last changed. */
    private long writtenBytes;

    private long grownNanos;

    SnapshotStream(LocalNode node, Barriers barriers, Headers headers, Exchange exchange) {
        this.node = node;
        this.barriers = barriers;
        this.headers = headers;
        this.exchange = exchange;
        digest = Sha256.newDigest();
    }

    void begin() {
        exchange.require(Rights.ADMIN, () -> {
            download = node.openBackup(exchange.caller(), reply -> exchange.later(0, () -> onReply(reply)));
            header = ByteString.copyFrom(download.header().toBytes());
            exchange.whenOver(download::close);
            barriers.awaitAll(this);
        });
    }

    @Override
    public void onApplied(long revision) {
        grownNanos = node.nanoTime();
        next.setLeastIndex(revision);
        exchange.later(0, this::requestNext);
    }

    @Override
    public void onFailure(EtcdException failure) {
        exchange.onFailure(failed("it cannot catch up with a leader, so it may lack acknowledged writes"));
    }

    private void requestNext() {
        download.request(next.build());
    }

    private void onReply(ClientReply reply) {
        if (reply.getOutcome() == Outcome.DENIED) {
            throw EtcdException.denied();
        } else if (reply.getOutcome() != Outcome.DONE) {
            throw failed(reply.getReason());
        } else if (reply.getBackup().getDownload() == 0) {
            awaitSnapshot(reply.getBackup().getTotalBytes());
        } else {
            onPart(reply.getBackup());
        }
    }

    private void awaitSnapshot(long bytes) {
        if (bytes != writtenBytes) {
            writtenBytes = bytes;
            grownNanos = node.nanoTime();
        } else if (node.nanoTime() - grownNanos > TimeUnit.SECONDS.toNanos(Limits.BACKUP_STALL_SECONDS_MAX)) {
            throw failed("its snapshot has not grown for " + Limits.BACKUP_STALL_SECONDS_MAX + " s; check its disk");
        }
        requestNext();
    }

    private void onPart(BackupReply part) {
        backupBytes = header.size() + part.getTotalBytes();
        if (next.getDownload() == 0) {
            send(header);
        }
        send(check.add(part.getData()));
        next.setDownload(part.getDownload())
                .setOffset(next.getOffset() + part.getData().size());
        if (next.getOffset() < part.getTotalBytes()) {
            exchange.whenWritable(this::requestNext);
        } else {
            finish();
        }
    }

    /** The last line is held back until the snapshot is verified, so that no reader takes a corrupt one for whole. */
    private void finish() {
        try {
            var _ = check.verify();
        } catch (IOException e) {
            throw failed(e.getMessage());
        }
        send(check.tail().concat(ByteString.copyFrom(BackupTrailer.lineAfter(backupBytes))));
        exchange.respond(response(ByteString.copyFrom(digest.digest())));
    }

    private void send(ByteString blob) {
        blob.asReadOnlyByteBufferList().forEach(digest::update);
        exchange.call().send(response(blob));
    }

    private SnapshotResponse response(ByteString blob) {
        sentBytes += blob.size();
        return SnapshotResponse.newBuilder()
                .setHeader(headers.at(next.getLeastIndex()))
                .setRemainingBytes(backupBytes + BackupTrailer.bytesAfter(backupBytes) - sentBytes)
                .setBlob(blob)
                .build();
    }

    /** After {@code Unavailable}, etcdctl would try again forever instead of failing its job. */
    private static EtcdException failed(String reason) {
        return new EtcdException(StatusCode.FAILED_PRECONDITION, "this node cannot serve a backup: " + reason);
    }
}
