package io.tenure.api.etcd.exchange;

import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.security.Needs;
import java.util.Set;

/** A call whose requests and responses stream. It takes requests only as fast as it can serve them. */
public abstract class ClientStream implements Call.Listener {
    public final Call call;

    private final Set<ClientStream> open;
    private boolean isPaused;
    private boolean hasInputEnded;
    private boolean isOver;

    /** Adds this stream to {@code open} for as long as it lasts. */
    @SuppressWarnings("this-escape") // The set uses only the identity, and only this thread reads it.
    public ClientStream(Call call, Set<ClientStream> open) {
        this.call = call;
        this.open = open;
        open.add(this);
    }

    /** Does whatever has become possible, because the client reads again or has sent its last request. */
    protected abstract void proceed();

    /** Forgets all of the stream's state. */
    protected abstract void onOver();

    /** Whether the stream shows this node's keys, so that it must end if those are outdated. */
    public abstract boolean showsKeys();

    /** The rights that the caller needs for the stream to go on. */
    public Needs needs() {
        return Rights.IDENTITY;
    }

    public int watchCount() {
        return 0;
    }

    /** It is called every 5 s. */
    public void onProgressDue() {}

    protected final boolean isOver() {
        return isOver;
    }

    protected final boolean hasInputEnded() {
        return hasInputEnded;
    }

    protected final void setPaused(boolean pauses) {
        if (pauses != isPaused) {
            isPaused = pauses;
            call.setInputPaused(pauses);
        }
    }

    protected final void finish() {
        call.end(StatusCode.OK, "");
        onCancel();
    }

    public final void fail(EtcdException failure) {
        call.end(failure.code(), failure.getMessage());
        onCancel();
    }

    @Override
    public final void onInputEnd() {
        hasInputEnded = true;
        proceed();
    }

    @Override
    public final void onWritable() {
        proceed();
    }

    @Override
    public final void onCancel() {
        if (!isOver) {
            isOver = true;
            open.remove(this);
            onOver();
        }
    }
}
