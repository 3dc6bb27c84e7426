package io.tenure.reference.random;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.reference.Scans;
import io.tenure.reference.Sizes;
import io.tenure.reference.Store;
import io.tenure.reference.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Draws the arguments of one request from a few keys, values and leases, and around each limit.
 *
 * @param favorites if not null, the first pick from each list, which later picks mostly repeat
 */
public record Arguments(
        RandomGenerator random,
        Store store,
        long present,
        Sizes sizes,
        User user,
        List<ByteString> allKeys,
        Map<List<?>, Integer> favorites) {
    public static final List<User> USERS = List.of(
            User.ROOT,
            new User("alice", List.of(), List.of("a/")),
            new User("bob", List.of("a/"), List.of("a/b/", "b/")),
            new User("carol", List.of("a"), List.of()),
            new User("dave", List.of(""), List.of("c", "a/b")));
    public static final List<ByteString> KEYS = Stream.concat(
                    Stream.of(
                                    "a/",
                                    "a/1",
                                    "a/b",
                                    "a/b/1",
                                    "a/b/2",
                                    "a/b/\u00e4",
                                    "a/c",
                                    "a0",
                                    "b/1",
                                    "b/x y\n",
                                    "b/\u00e4/1",
                                    "c")
                            .map(ByteString::copyFromUtf8),
                    Stream.of(ByteString.fromHex("622fff00")))
            .toList();
    public static final List<Long> LEASES = List.of(1L, 2L, -5L);

    /** Nothing expires during a run, and any sum or difference of these is far from the tolerance of a comparison. */
    public static final List<Long> TTL_SECONDS = List.of(7200L, 86_400L, 864_000L);

    private static final List<String> NUMBERS = List.of(
            "0",
            "1",
            "-1",
            "41",
            "007",
            "1.5",
            "-0.25",
            "9223372036854775807",
            "9223372036854775806",
            "-9223372036854775808",
            "-9223372036854775807",
            "9223372036854775808",
            "-",
            " 1");
    private static final List<ByteString> OTHER_VALUES = List.of(
            ByteString.EMPTY,
            Store.ZERO_BYTE,
            text("v"),
            text("a b\n\\\""),
            text("\u00e4"),
            text("\t\ud83d\ude00\r\n"),
            text("@v"),
            ByteString.fromHex("ff20c3"));

    public Arguments(RandomGenerator random, Store store, long present, Sizes sizes, User user) {
        this(random, store, present, sizes, user, KEYS);
    }

    public Arguments(
            RandomGenerator random, Store store, long present, Sizes sizes, User user, List<ByteString> allKeys) {
        this(random, store, present, sizes, user, allKeys, null);
    }

    /** Returns a copy that tends to draw the same key, the same kind of step and the same value again. */
    public Arguments repetitive() {
        return new Arguments(random, store, present, sizes, user, allKeys, new HashMap<>());
    }

    public static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    public <T> T pick(List<T> all) {
        int index = random.nextInt(all.size());
        return all.get(
                favorites == null || oneIn(4) ? index : favorites.computeIfAbsent(new ArrayList<>(all), _ -> index));
    }

    /** Returns a limit, or a number next to it. */
    public int around(int limit) {
        return limit + random.nextInt(-1, 2);
    }

    /** Returns a number from 1 to just above a limit, and often one around it. */
    public int count(int limit) {
        return oneIn(3) ? around(limit) : random.nextInt(1, Math.min(limit, 3) + 1);
    }

    /** Returns the keys that the user may write, sometimes those that it may read, and rarely all keys. */
    public List<ByteString> keys() {
        Predicate<ByteString> right = user.writePrefixes().isEmpty() || oneIn(8) ? user::mayRead : user::mayWrite;
        List<ByteString> own = allKeys.stream().filter(right).toList();
        return own.isEmpty() || oneIn(20) ? allKeys : own;
    }

    /** Returns any key, and rarely one around the size limit. */
    public ByteString key() {
        return oneIn(40) ? text("a/b/" + "k".repeat(around(sizes.keyBytesMax()) - 4)) : pick(keys());
    }

    /** Returns a key that exists, or sometimes one with a TTL, if the user has one. */
    public ByteString presentKey() {
        boolean needsTtl = oneIn(4);
        List<ByteString> found = keys().stream()
                .filter(key -> needsTtl
                        ? version(key).getDeadlineMillis() != 0
                        : version(key).hasValue())
                .toList();
        return found.isEmpty() ? key() : pick(found);
    }

    /** Returns a key that is valid UTF-8. */
    public String textKey() {
        return Stream.generate(this::key)
                .filter(ByteString::isValidUtf8)
                .findFirst()
                .orElseThrow()
                .toStringUtf8();
    }

    public KeyVersion version(ByteString key) {
        return store.version(key, present);
    }

    public ByteString value() {
        return oneIn(12)
                ? text("x".repeat(around(sizes.valueBytesMax() / (oneIn(2) ? 1 : 2))))
                : oneIn(2) ? text(pick(NUMBERS)) : pick(OTHER_VALUES);
    }

    /** Returns a value that is valid UTF-8. */
    public String textValue() {
        return Stream.generate(this::value)
                .filter(ByteString::isValidUtf8)
                .findFirst()
                .orElseThrow()
                .toStringUtf8();
    }

    public long amount() {
        return pick(List.of(0L, 1L, 1L, -1L, 2L, Long.MAX_VALUE, Long.MIN_VALUE));
    }

    public String decimal() {
        return pick(List.of("1", "0.1", "-1.5", "0.25"));
    }

    public long ttlMillis() {
        return 1000 * pick(TTL_SECONDS);
    }

    /** Returns the ID of a lease, which mostly exists. */
    public long lease() {
        List<Long> granted = store.leasesAt(present);
        return pick(granted.isEmpty() || oneIn(8) ? LEASES : granted);
    }

    public String prefix() {
        return pick(
                user.equals(User.ROOT) || oneIn(6)
                        ? List.of("", "", "a", "a/", "a/b", "a/b/", "b/", "none/")
                        : Stream.concat(user.readPrefixes().stream(), user.writePrefixes().stream())
                                .toList());
    }

    /** Returns a range, which may be empty or have no end. */
    public KeySpan span() {
        List<ByteString> bounds = Stream.of(key(), key()).sorted(Store.ORDER).toList();
        return switch (random.nextInt(8)) {
            case 0 -> Scans.only(key());
            case 1 -> oneIn(2) ? Scans.from(key()) : Scans.prefix(key());
            case 2, 3 -> Scans.between(bounds.getFirst(), bounds.getLast());
            default -> Scans.prefix(text(prefix()));
        };
    }

    /** Returns the present revision, a future one, or one at a change, at the compaction mark or within a deletion. */
    public long revision() {
        List<Long> changed = List.copyOf(store.changes(0, present).keySet());
        List<Long> partial = changed.stream()
                .filter(at -> Scans.seesPart(store, KeySpan.getDefaultInstance(), at))
                .toList();
        return Math.max(
                1,
                switch (changed.isEmpty() ? 0 : random.nextInt(8)) {
                    case 0 -> present;
                    case 1 -> present + 1000;
                    case 2 -> store.compactedAt(present) + random.nextInt(-1, 2);
                    case 3, 4 -> partial.isEmpty() ? present - 1 : partial.getLast();
                    case 5 -> pick(changed) - random.nextInt(2);
                    default -> present - random.nextInt(8);
                });
    }
}
