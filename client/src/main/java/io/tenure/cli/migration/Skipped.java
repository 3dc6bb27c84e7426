package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the keys that a source left out, by reason. */
public final class Skipped {
    /**
     * The keys that were left out for one reason.
     *
     * @param name the reason's field in JSON output
     * @param explanation completes the phrase "skipped 3 keys"
     * @param example the first such key, quoted for a message
     * @param keys their number
     */
    public record Reason(String name, String explanation, String example, long keys) {}

    private final Map<String, Reason> reasons = new TreeMap<>();

    void add(String name, String explanation, ByteString key) {
        Reason known = reasons.get(name);
        reasons.put(
                name,
                known == null
                        ? new Reason(name, explanation, Entry.quote(key.toStringUtf8()), 1)
                        : new Reason(name, explanation, known.example(), known.keys() + 1));
    }

    /** Returns the reasons in the order of their names. */
    public Collection<Reason> reasons() {
        return List.copyOf(reasons.values());
    }
}
