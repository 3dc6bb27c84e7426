package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.MapKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The users as of one point in the log. Immutable. */
public final class Users {
    public static final Users NONE = new Users();

    /** In place of a version: the caller is not a user, so changes to users do not concern its request. */
    public static final long ANY_VERSION = -1;

    /** Caches the parsed form of each {@code USER} line, so that changing one user does not parse the others again. */
    private final Map<String, Optional<User>> parsed = new HashMap<>();

    private final Map<String, User> byName = new HashMap<>();
    private final Map<MapKey, User> byTokenHash = new HashMap<>();
    private final Map<Integer, String> namesByNumber = new HashMap<>();
    private final Set<String> removedNames = new HashSet<>();
    private long version;
    private int lastNumber;

    private Users() {}

    /** Returns the users that these lines describe, which are the latest of each name. */
    public Users updatedTo(Iterable<String> lines) {
        Users next = new Users();
        for (String line : lines) {
            Optional<User> user = parsed.containsKey(line) ? parsed.get(line) : UserText.parse(line);
            next.parsed.put(line, user);
            user.ifPresent(next::add);
        }
        return next;
    }

    private void add(User user) {
        version = Math.max(version, user.version());
        lastNumber = Math.max(lastNumber, user.number());
        namesByNumber.put(user.number(), user.name());
        if (user.isRemoved()) {
            removedNames.add(user.name());
        } else {
            byName.put(user.name(), user);
            user.record().getTokenHashesList().forEach(hash -> byTokenHash.put(MapKey.of(hash), user));
        }
    }

    /** The number of changes that were ever made to users. */
    public long version() {
        return version;
    }

    /** The highest number that a user has ever had. */
    public int lastNumber() {
        return lastNumber;
    }

    /** Returns null if there is no such user. */
    public User named(String name) {
        return byName.get(name);
    }

    /** Whether the last user with this name has been removed. */
    boolean isRemoved(String name) {
        return removedNames.contains(name);
    }

    /** Returns null if no user has this token. */
    public User withToken(ByteString hash) {
        return byTokenHash.get(MapKey.of(hash));
    }

    /** Returns the user of an identity, or null if the user, or the token that it has shown, does not exist. */
    public User of(Identity identity) {
        User user = byName.get(identity.user());
        boolean isValid = user != null
                && (identity.tokenHash().isEmpty()
                        || user.record().getTokenHashesList().contains(identity.tokenHash()));
        return isValid ? user : null;
    }

    /** Returns the user that {@link Access#ownerOf} has named so, or null if there is none any more. */
    User withOwnerName(String owner) {
        int from = owner.indexOf(':') + 1;
        int to = owner.lastIndexOf('#');
        User user = to < from ? null : byName.get(owner.substring(from, to));
        return user != null && user.ownerName().equals(owner) ? user : null;
    }

    /** Returns a user's name, or an empty string if it is unknown. A removed user is known until its name is reused. */
    public String nameOf(int number) {
        return namesByNumber.getOrDefault(number, "");
    }

    public int count() {
        return byName.size();
    }

    /** Returns all users, sorted by name. */
    public List<User> all() {
        return byName.values().stream().sorted(Comparator.comparing(User::name)).toList();
    }
}
