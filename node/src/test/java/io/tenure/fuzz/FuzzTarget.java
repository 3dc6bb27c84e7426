package io.tenure.fuzz;

import io.tenure.api.etcd.grpc.GrpcTarget;
import io.tenure.api.etcd.json.JsonTarget;
import io.tenure.api.http.HttpPortTarget;
import io.tenure.api.redis.RedisPortTarget;
import io.tenure.cli.migration.ImportTargets;
import io.tenure.config.SettingsTarget;
import io.tenure.history.HistoryTarget;
import io.tenure.replica.backup.BackupHeaderTarget;
import io.tenure.replica.backup.EtcdSnapshotTarget;
import io.tenure.storage.entry.IndexRecordTarget;
import io.tenure.storage.entry.LogLineTarget;
import io.tenure.storage.format.MetadataTarget;
import io.tenure.storage.history.MarksTarget;
import io.tenure.storage.snapshot.SnapshotTarget;
import io.tenure.storage.wal.LogDirectoryTarget;
import io.tenure.transport.client.ClientPortTarget;
import io.tenure.transport.peer.HandshakeReplyTarget;
import io.tenure.transport.peer.PeerMessagesTarget;
import io.tenure.transport.peer.PeerPortTarget;
import io.tenure.transport.peer.PublicationsTarget;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The fuzz targets. A target must accept any input, so any exception is a bug. */
public enum FuzzTarget {
    /** Bytes on a connection to the peer port, through handshake, frames and codec, into a core. */
    PEER_PORT,
    /** Valid and corrupt peer messages, sent to a Raft core in every role. */
    PEER_MESSAGES,
    /** Bytes on a connection to the client port, through handshake and frames, into a gateway. */
    CLIENT_PORT,
    /** The handshake response that a connecting node or client receives. */
    HANDSHAKE_REPLY,
    /** A line of {@code logs.txt}; keys and values to be written there. */
    LOG_LINE,
    /** A record of {@code logs.idx}. */
    INDEX_RECORD,
    /** {@code metadata.txt}, with a valid or invalid checksum. */
    METADATA,
    /** A data directory with corruption in any of its files. */
    LOG_FOLDER,
    /** A snapshot file, with valid or invalid checksums. */
    SNAPSHOT,
    /** A settings file. */
    SETTINGS,
    /** A line of a recorded history. */
    HISTORY,
    /** Bytes from a Redis client, which are parsed and planned as commands. */
    REDIS_PORT,
    /** Bytes from an HTTP client, which are parsed as requests. */
    HTTP_PORT,
    /** A file for {@code kv import}. */
    IMPORT_FILE,
    /** A Redis URL, and the replies of that server to {@code kv import}. */
    IMPORT_REDIS,
    /** A file of time marks, which map times to revisions in a node's history. */
    TIME_MARKS,
    /** The revision, age or time by which a user names a past state. */
    WHEN,
    /** The first line of a backup. */
    BACKUP_HEADER,
    /** The Redis publications of a peer, through its queue or in arbitrary frames. */
    PUBLICATIONS,
    /** The headers and the bytes of a gRPC call, which are split, inflated and parsed as requests. */
    ETCD_GRPC,
    /** Bytes from a JSON client of the etcd port, through HTTP into requests. */
    ETCD_JSON,
    /** The reader of etcd's snapshots. */
    ETCD_SNAPSHOT;

    /** Returns the target's name, as used on command lines and for its corpus file. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public void run(byte[] input) {
        switch (this) {
            case PEER_PORT -> PeerPortTarget.run(input);
            case PEER_MESSAGES -> PeerMessagesTarget.run(input);
            case PUBLICATIONS -> PublicationsTarget.run(input);
            case CLIENT_PORT -> ClientPortTarget.run(input);
            case HANDSHAKE_REPLY -> HandshakeReplyTarget.run(input);
            case LOG_LINE -> LogLineTarget.run(input);
            case INDEX_RECORD -> IndexRecordTarget.run(input);
            case TIME_MARKS -> MarksTarget.run(input);
            case WHEN -> WhenTarget.run(input);
            case METADATA -> MetadataTarget.run(input);
            case LOG_FOLDER -> LogDirectoryTarget.run(input);
            case SNAPSHOT -> SnapshotTarget.run(input);
            case SETTINGS -> SettingsTarget.run(input);
            case HISTORY -> HistoryTarget.run(input);
            case REDIS_PORT -> RedisPortTarget.run(input);
            case HTTP_PORT -> HttpPortTarget.run(input);
            case ETCD_GRPC -> GrpcTarget.run(input);
            case ETCD_JSON -> JsonTarget.run(input);
            case ETCD_SNAPSHOT -> EtcdSnapshotTarget.run(input);
            case IMPORT_FILE -> ImportTargets.file(input);
            case BACKUP_HEADER -> BackupHeaderTarget.run(input);
            case IMPORT_REDIS -> ImportTargets.redis(input);
        }
    }

    public static FuzzTarget of(String label) {
        return Stream.of(values())
                .filter(target -> target.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no target \"" + label + "\"; there are "
                        + List.of(values()).stream().map(FuzzTarget::label).toList()));
    }
}
