package io.tenure.client;

import io.tenure.client.security.Credentials;
import io.tenure.protocol.Limits;
import io.tenure.protocol.UndoNumbers;
import io.tenure.protocol.proto.ConnectionPurpose;

/**
 * What only Tenure's own tools and recipes do with a client. It is not part of the API, and may change in any version.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag that hides a class from the Javadoc.
public final class ClientInternals {
    private ClientInternals() {}

    /**
     * Like {@link TenureClient#connect(ClientOptions, Credentials)}, for an operator's tool. If a node has reached its
     * limit of connections, this client uses a small reserve. In a secured cluster, that needs the monitor or the admin
     * role. Applications must not use it, because they would leave no connection for {@code kv status}.
     */
    public static TenureClient connectAsOperator(ClientOptions options, Credentials credentials) {
        return TenureClient.connect(options, credentials, ConnectionPurpose.ADMINISTRATION);
    }

    /** Returns the client through which the recipes take, renew and release keys. */
    public static TenureClient backgroundClient(TenureClient client) {
        return client.backgroundClient();
    }

    /** Whether the calling thread runs the client's callbacks, where blocking methods are not allowed. */
    public static boolean isCallbackThread(TenureClient client) {
        return client.loop.isCallbackThread();
    }

    /** Like {@link TenureClient#traceWrites}, for writes that undo earlier ones ({@link KeyChange#isUndo}). */
    public static WriteTrace traceUndo(TenureClient client) {
        return new WriteTrace(client.loop, Limits.UNDO_NUMBER_MIN);
    }

    /**
     * Like {@link #traceUndo(TenureClient)}, for up to 60 million writes that give keys the state that they had at one
     * of the last four billion revisions. {@link KeyChange#restoredRevision} reports that revision.
     */
    public static WriteTrace traceUndo(TenureClient client, long restoredRevision) {
        return new WriteTrace(client.loop, UndoNumbers.first(HistoryRequests.checkedRevision(restoredRevision)));
    }

    /** Like {@link TenureClient#status}, but also tells which nodes the client has reached through another. */
    public static RoutedStatus routedStatus(TenureClient client) {
        return client.routedStatus();
    }
}
