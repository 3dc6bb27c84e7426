package io.tenure.cluster;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.MemberRole;
import java.util.concurrent.TimeUnit;

/** Describes members in the client protocol. */
public final class MemberCodec {
    private MemberCodec() {}

    public static io.tenure.protocol.proto.Member.Builder encode(io.tenure.raft.Member member) {
        return io.tenure.protocol.proto.Member.newBuilder()
                .setNodeId(member.id())
                .setRole(MemberRole.valueOf(member.role().name()))
                .setClientAddress(member.clientAddress())
                .setPeerAddress(member.peerAddress())
                .setRegion(member.region())
                .setPriority(member.priority())
                .setReadLease(member.holdsReadLease())
                .addAllReadLeasePrefixes(member.readLeasePrefixes().list().stream()
                        .map(ByteString::copyFrom)
                        .toList());
    }

    public static io.tenure.protocol.proto.MemberHealth encode(io.tenure.raft.MemberHealth health) {
        return io.tenure.protocol.proto.MemberHealth.newBuilder()
                .setLagEntries(health.lagEntries())
                .setPromiseLeftMillis(millis(health.promiseLeftNanos()))
                .setLastHeardMillis(millis(health.lastHeardNanos()))
                .setSnapshotStoredBytes(health.snapshotStoredBytes())
                .setSnapshotTotalBytes(health.snapshotTotalBytes())
                .setReadLeaseLeftMillis(Math.max(0, millis(health.readLeaseLeftNanos())))
                .build();
    }

    private static long millis(long nanos) {
        return nanos < 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
