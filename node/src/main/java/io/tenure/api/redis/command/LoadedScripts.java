package io.tenure.api.redis.command;

import java.util.LinkedHashMap;
import java.util.Map;

/** The scripts that EVALSHA finds, by the digest of the text that was sent. The oldest is dropped when there are too many. */
public final class LoadedScripts {
    private static final int SCRIPTS_MAX = 1000;

    private final Map<String, Scripts.Script> oldestFirst = new LinkedHashMap<>();

    /** What a draft is based on; otherwise null. */
    private final LoadedScripts base;

    private boolean isFlushed;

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
        if (isFlushed) {
            base.flush();
        }
        oldestFirst.forEach(base::put);
        return base;
    }

    /** Returns null if there is no such script. */
    Scripts.Script get(String digest) {
        Scripts.Script script = oldestFirst.get(digest);
        return script != null || base == null || isFlushed ? script : base.get(digest);
    }

    void put(String digest, Scripts.Script script) {
        oldestFirst.put(digest, script);
        if (oldestFirst.size() > SCRIPTS_MAX) {
            oldestFirst.remove(oldestFirst.keySet().iterator().next());
        }
    }

    void flush() {
        oldestFirst.clear();
        isFlushed = true;
    }
}
