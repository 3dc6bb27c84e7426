package io.tenure.api.redis.command;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The scripts that EVALSHA finds, by their owner and the digest of the text that was sent. A user cannot see or flush those of another.
 * The oldest is dropped when there are too many.
 */
public final class LoadedScripts {
    private static final int SCRIPTS_MAX = 1000;

    private record Id(String owner, String digest) {}

    private final Map<Id, Scripts.Script> oldestFirst = new LinkedHashMap<>();

    /** What a draft is based on; otherwise null. */
    private final LoadedScripts base;

    /** The user whose scripts this draft has flushed, or null. A draft has only one user. */
    private String flushedOwner;

    public LoadedScripts() {
        this(null);
    }

    private LoadedScripts(LoadedScripts base) {
        this.base = base;
    }

    /** Returns a view whose changes stay private until {@link #commit}. */
    LoadedScripts draft() {
        return new LoadedScripts(this);
    }

    /** Applies the changes of this draft to its base, and returns the base. */
    LoadedScripts commit() {
        if (flushedOwner != null) {
            base.flush(flushedOwner);
        }
        oldestFirst.forEach((id, script) -> base.put(id.owner(), id.digest(), script));
        return base;
    }

    /** Returns null if there is no such script. */
    Scripts.Script get(String owner, String digest) {
        Scripts.Script script = oldestFirst.get(new Id(owner, digest));
        return script != null || base == null || flushedOwner != null ? script : base.get(owner, digest);
    }

    void put(String owner, String digest, Scripts.Script script) {
        oldestFirst.put(new Id(owner, digest), script);
        if (oldestFirst.size() > SCRIPTS_MAX) {
            oldestFirst.remove(oldestFirst.keySet().iterator().next());
        }
    }

    void flush(String owner) {
        oldestFirst.keySet().removeIf(id -> id.owner().equals(owner));
        flushedOwner = owner;
    }
}
