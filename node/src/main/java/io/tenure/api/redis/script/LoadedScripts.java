package io.tenure.api.redis.script;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The scripts that EVALSHA finds on one node, by their owner and the digest of their text. A user cannot see or flush those of another.
 * The least recently used one is dropped when there are too many. Confined to the network thread.
 */
public final class LoadedScripts {
    private static final int SCRIPTS_MAX = 1000;
    private static final long BYTES_MAX = 8 << 20;

    private record Id(String owner, String digest) {}

    private final Map<Id, Script> leastRecentFirst = new LinkedHashMap<>(16, 0.75f, true);

    /** What a draft is based on; otherwise null. */
    private final LoadedScripts base;

    /** The user whose scripts this draft has flushed, or null. A draft has only one user. */
    private String flushedOwner;

    private long bytes;

    public LoadedScripts() {
        this(null);
    }

    private LoadedScripts(LoadedScripts base) {
        this.base = base;
    }

    /** Returns a view whose changes stay private until {@link #commit}. */
    public LoadedScripts draft() {
        return new LoadedScripts(this);
    }

    /** Applies the changes of this draft to its base, and returns the base. */
    public LoadedScripts commit() {
        if (flushedOwner != null) {
            base.flush(flushedOwner);
        }
        leastRecentFirst.forEach((id, script) -> base.put(id.owner(), id.digest(), script));
        return base;
    }

    /** Returns null if there is no such script. */
    public Script get(String owner, String digest) {
        Script script = leastRecentFirst.get(new Id(owner, digest));
        return script != null || base == null || flushedOwner != null ? script : base.get(owner, digest);
    }

    public void put(String owner, String digest, Script script) {
        remove(owner, digest);
        leastRecentFirst.put(new Id(owner, digest), script);
        bytes += script.text().size();
        while (leastRecentFirst.size() > SCRIPTS_MAX || bytes > BYTES_MAX) {
            Id oldest = leastRecentFirst.keySet().iterator().next();
            remove(oldest.owner(), oldest.digest());
        }
    }

    public void remove(String owner, String digest) {
        Script removed = leastRecentFirst.remove(new Id(owner, digest));
        bytes -= removed == null ? 0 : removed.text().size();
    }

    public void flush(String owner) {
        leastRecentFirst.keySet().stream()
                .filter(id -> id.owner().equals(owner))
                .toList()
                .forEach(id -> remove(owner, id.digest()));
        flushedOwner = owner;
    }

    /** The number of scripts of all users. */
    public int size() {
        return leastRecentFirst.size();
    }
}
