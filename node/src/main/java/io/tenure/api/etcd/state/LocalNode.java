package io.tenure.api.etcd.state;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.Result;
import io.tenure.client.logic.value.WriteId;
import io.tenure.cluster.ClusterView;
import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.status.NodeStatus;
import io.tenure.protocol.BackupHeader;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.BackupRequest;
import io.tenure.protocol.proto.CheckRequest;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import java.util.List;
import java.util.function.Consumer;

/**
 * All that the service needs of its node. The service calls it on the port's loop, and each callback runs there once,
 * in a later task. A request is retried until its timeout, and may end with {@link Result.Failed}.
 */
public interface LocalNode {
    /** How long a request is retried, which is long enough for several elections. */
    int TIMEOUT_MILLIS = 7_000;

    /** The requests of one backup, as {@code kv backup} sends them. */
    interface Download {
        /** The first line of the backup, with the time at which the download was opened. */
        BackupHeader header();

        void request(BackupRequest request);

        void close();
    }

    StateMachine store();

    NodeStatus status();

    ClusterView cluster();

    Access access();

    /** A number other than 0 that all members share, and that a restart keeps. */
    long clusterId();

    /** The address of a member's etcd port, or null if it has announced none. */
    HostPort etcdAddress(int memberId);

    /** Whether this node has recently had all that a leader had committed. It may be up to 100 ms old. */
    boolean isInSync();

    /** Whether this node lacks disk space or memory. On a leader, followers count too if they keep it from writing. */
    boolean isFull();

    /** The size of the largest write. A lower {@code limits.valueBytesMax} than the default is left to the leader. */
    int writeBytesMax();

    /** Sends a plain SET of UTF-8. It succeeds with {@link Result.Written}. */
    void set(Caller caller, ByteString key, ByteString value, int timeoutMillis, Consumer<Result> then);

    /** Sends a transaction that is applied at most once. It succeeds with {@link Result.Evaluated}. */
    void transact(Caller caller, TransactionRequest transaction, int timeoutMillis, Consumer<Result> then);

    /** Repeats a transaction of unknown outcome under its request ID. A failure describes only the new attempts. */
    void retry(Caller caller, TransactionRequest transaction, WriteId id, int timeoutMillis, Consumer<Result> then);

    /** Like {@link #transact}, for a repeatable renewal, whose retries write no entry. It names the index 0. */
    void renew(Caller caller, TransactionRequest renewal, int timeoutMillis, Consumer<Result> then);

    /** Sends a native scan, which serves as a barrier. It succeeds with {@link Result.RangeRead}. */
    void readSpan(Caller caller, ClientRequest request, int timeoutMillis, Consumer<Result> then);

    /** Transfers leadership. It succeeds with {@link Result.Transferred}. */
    void transfer(Caller caller, int memberId, Consumer<Result> then);

    /** Starts or polls a consistency check. It succeeds with {@link Result.Check}. */
    void check(Caller caller, CheckRequest request, Consumer<Result> then);

    /** Prepares the download of this node's snapshot. Each of its requests gets one reply, unless it is closed. */
    Download openBackup(Caller caller, Consumer<ClientReply> replies);

    /** Asks a member whether it {@link #isFull}. The result is false if it does not respond in time. */
    void askIfFull(int memberId, int timeoutMillis, Consumer<Boolean> then);

    /** Calls {@link OldChanges#read}, and returns its task. */
    Runnable readOldChanges(List<OldChanges.Wanted> wanted, Consumer<OldChanges.Page> then);

    /** Runs a task once the store's applied index is at least {@code index}. It replaces the task that still waits. */
    void whenApplied(long index, Runnable task);

    /** Runs a task once the loop has handled the input of its current pass. Its requests leave with that pass. */
    void afterPass(Runnable task);

    /** Runs a task after a delay. With 0, it runs in the next pass, so that other clients' input comes first. */
    void schedule(long delayMillis, Runnable task);

    /** A monotonic clock. */
    long nanoTime();

    long randomLong();

    /** Reports that a client was told "compacted" for a revision that a larger ring would have had. */
    void onRingTooSmall();

    /** Reports a bug, whose calls the service has ended. A node logs it and goes on, whereas a test must fail. */
    void onBug(RuntimeException bug);
}
