package io.tenure.api.redis.script;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The scripts that EVALSHA finds on one node, by their owner and the digest of their text. A user cannot see or flush
 * those of another. SCRIPT LOAD and EVAL have separate limits, so that EVAL never evicts a loaded script. Confined to
 * the network thread.
 */
public final class LoadedScripts {
    private static final int LOADED_MAX = 10_000;
    private static final int EVALUATED_MAX = 1000;
    private static final long BYTES_MAX = 8 << 20;

    private record Id(String owner, String digest) {}

    private final Cache loaded = new Cache(LOADED_MAX);
    private final Cache evaluated = new Cache(EVALUATED_MAX);

    /** The cache that this draft overlays, or null if this is not a draft. */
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
    public LoadedScripts draft() {
        return new LoadedScripts(this);
    }

    /** Applies the changes of this draft to its base, and returns the base. */
    public LoadedScripts commit() {
        if (flushedOwner != null) {
            base.flush(flushedOwner);
        }
        evaluated.leastRecentFirst.forEach((id, script) -> base.put(id.owner(), id.digest(), script, false));
        loaded.leastRecentFirst.forEach((id, script) -> base.put(id.owner(), id.digest(), script, true));
        return base;
    }

    /** Returns null if there is no such script. */
    public Script get(String owner, String digest) {
        Id id = new Id(owner, digest);
        Script script = loaded.leastRecentFirst.getOrDefault(id, evaluated.leastRecentFirst.get(id));
        return script != null || base == null || flushedOwner != null ? script : base.get(owner, digest);
    }

    public void put(String owner, String digest, Script script, boolean isFromScriptLoad) {
        Id id = new Id(owner, digest);
        Cache cache = isFromScriptLoad || loaded.leastRecentFirst.containsKey(id) ? loaded : evaluated;
        remove(owner, digest);
        cache.add(id, script);
    }

    public void remove(String owner, String digest) {
        Id id = new Id(owner, digest);
        loaded.remove(id);
        evaluated.remove(id);
    }

    public void flush(String owner) {
        loaded.flush(owner);
        evaluated.flush(owner);
        flushedOwner = owner;
    }

    /** The number of scripts of all users. */
    public int size() {
        return loaded.leastRecentFirst.size() + evaluated.leastRecentFirst.size();
    }

    /** Drops the least recently used script when it is full. */
    private static final class Cache {
        private final Map<Id, Script> leastRecentFirst = new LinkedHashMap<>(16, 0.75f, true);
        private final int scriptsMax;
        private long bytes;

        Cache(int scriptsMax) {
            this.scriptsMax = scriptsMax;
        }

        void add(Id id, Script script) {
            leastRecentFirst.put(id, script);
            bytes += script.text().size();
            while (leastRecentFirst.size() > scriptsMax || bytes > BYTES_MAX) {
                remove(leastRecentFirst.keySet().iterator().next());
            }
        }

        void remove(Id id) {
            Script removed = leastRecentFirst.remove(id);
            bytes -= removed == null ? 0 : removed.text().size();
        }

        void flush(String owner) {
            leastRecentFirst.keySet().stream()
                    .filter(id -> id.owner().equals(owner))
                    .toList()
                    .forEach(this::remove);
        }
    }
}
