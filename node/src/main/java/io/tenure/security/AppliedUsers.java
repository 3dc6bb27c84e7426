package io.tenure.security;

import java.util.Map;
import java.util.function.Supplier;

/**
 * The users as of the applied index. It parses the {@code USER} entries again only after they have changed. Any thread
 * may call it.
 */
public final class AppliedUsers implements Supplier<Users> {
    private record Parsed(Map<String, String> lines, Users users) {}

    private final Supplier<? extends Map<String, String>> lines;
    private volatile Parsed latest = new Parsed(Map.of(), Users.NONE);

    /** {@code lines} returns the latest {@code USER} line of each name, and a new map after each change. */
    public AppliedUsers(Supplier<? extends Map<String, String>> lines) {
        this.lines = lines;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Comparing references is fast, and at worst causes a needless update.
    public Users get() {
        Map<String, String> current = lines.get();
        Parsed known = latest;
        if (known.lines() != current) {
            known = new Parsed(current, known.users().updatedTo(current.values()));
            latest = known;
        }
        return known.users();
    }
}
