package io.tenure.redis;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.Result;
import io.tenure.protocol.HostPort;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** What a connection has said of itself, and what its commands leave behind for later ones. */
final class Session {
    private final RedisPort port;
    private final long id;
    private final String remoteAddress;
    private final long sinceMillis = System.currentTimeMillis();
    private final Multi multi = new Multi(this);

    final Set<ByteString> channels = new LinkedHashSet<>();
    final Set<ByteString> patterns = new LinkedHashSet<>();
    boolean isResp3;

    /** After READONLY: a follower is to answer its reads. */
    boolean readsHere;

    /** After Valkey's CLIENT CAPA redirect. */
    boolean takesRedirects;

    boolean hasQuit;

    /** The client sends no more; it may be gone, or wait for its answers. */
    boolean hasInputEnded;

    String name = "";
    String libraryName = "";
    String libraryVersion = "";

    private String lastCommand = "NULL";
    private long writtenIndex;
    private boolean isLastWriteUnknown;
    private boolean isClosed;

    Session(RedisPort port, long id, String remoteAddress) {
        this.port = port;
        this.id = id;
        this.remoteAddress = remoteAddress;
    }

    RedisPort port() {
        return port;
    }

    long id() {
        return id;
    }

    Multi multi() {
        return multi;
    }

    void onCommand(Command command) {
        lastCommand = command.name();
    }

    void onWrite(Result result) {
        if (result instanceof Result.Failed failed) {
            isLastWriteUnknown |= failed.failure() == Result.Failure.UNKNOWN;
        } else {
            isLastWriteUnknown = false;
            writtenIndex =
                    result instanceof Result.Written written ? written.index() : ((Result.Judged) result).index();
        }
    }

    /** Up to here the log holds all that this connection was told is written. */
    long writtenIndex() {
        return writtenIndex;
    }

    boolean isLastWriteUnknown() {
        return isLastWriteUnknown;
    }

    /** What is read under a WATCH must be no older than the revision that it guards. */
    int stalenessMillisMax() {
        return readsHere && !multi.isWatching() ? port.readOnlyStalenessMillis() : 0;
    }

    int subscriptions() {
        return channels.size() + patterns.size();
    }

    /** In RESP2, who has subscribed can't tell answers from messages. */
    boolean onlyListens() {
        return !isResp3 && subscriptions() > 0;
    }

    /** Where a command with keys is to be sent instead; null if it is taken here. */
    HostPort sendsAwayTo(boolean isRead) {
        boolean goesItself = port.isCluster() || takesRedirects;
        return goesItself && !(isRead && readsHere) ? port.topology().leaderElsewhere() : null;
    }

    void onClosed() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** As a new connection is. */
    void reset() {
        multi.reset();
        channels.clear();
        patterns.clear();
        isResp3 = false;
        readsHere = false;
        name = "";
    }

    /** A line of CLIENT LIST. */
    String describe() {
        HostPort own = port.topology().ownAddress();
        return "id=" + id + " addr=" + remoteAddress + " laddr=" + own.host() + ":" + own.port() + " name=" + name
                + " age=" + TimeUnit.MILLISECONDS.toSeconds(Math.max(0, System.currentTimeMillis() - sinceMillis))
                + " flags=" + (multi.isOpen() ? "x" : "N") + " db=0 sub=" + channels.size() + " psub=" + patterns.size()
                + " cmd=" + lastCommand + " user=default resp=" + (isResp3 ? 3 : 2) + " lib-name=" + libraryName
                + " lib-ver=" + libraryVersion + "\n";
    }
}
