package io.tenure.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineParser;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UsersTest {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void anyKeyPrefixInAUsersRightsRoundTripsThroughTheLog() {
        LineParser parser = new LineParser();
        for (int i = 1; i <= 2000; i++) {
            byte[] prefix = new byte[random.nextInt(6)];
            random.nextBytes(prefix);
            UserRecord record = TestUsers.named("alice")
                    .setAdmin(random.nextBoolean())
                    .setMonitor(random.nextBoolean())
                    .addReadPrefixes(ByteString.copyFrom(prefix))
                    .addWritePrefixes(ByteString.copyFromUtf8("a b=%\\ admin"))
                    .build();
            User user = new User(i, i, record, random.nextBoolean());
            parser.parse(LineEncoder.user(UserText.of(user), 1));
            assertThat(UserText.parse(parser.text())).contains(user);
        }
    }

    @Test
    void aCorruptUserLineIsRejectedOrRoundTrips() {
        String line = UserText.of(new User(
                12,
                34,
                TestUsers.WRITER.toBuilder()
                        .addReadPrefixes(ByteString.copyFromUtf8("a b"))
                        .build(),
                false));
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            int at = random.nextInt(line.length());
            String changed = line.substring(0, at)
                    + " =%-\\0fz\u00e9".charAt(random.nextInt(9))
                    + line.substring(Math.min(line.length(), at + random.nextInt(3)));
            UserText.parse(changed)
                    .ifPresent(user -> assertThat(UserText.of(user)).isEqualTo(changed));
            refused += UserText.parse(changed).isEmpty() ? 1 : 0;
        }
        assertThat(refused).isBetween(10_000, 19_999);
    }

    @Test
    void aRangeIsAllowedOnlyIfEachKeyInItIs() {
        List<ByteString> keys = new ArrayList<>(List.of(ByteString.EMPTY));
        for (int i = 0; keys.get(i).size() < 3; i++) {
            for (int next : new int[] {0, 1, 0xfe, 0xff}) {
                keys.add(keys.get(i).concat(ByteString.copyFrom(new byte[] {(byte) next})));
            }
        }
        for (ByteString prefix : keys) {
            User user = new User(
                    1, 1, UserRecord.newBuilder().addReadPrefixes(prefix).build(), false);
            assertThat(user.mayRead(Spans.ofPrefix(prefix))).isTrue();
            assertThat(user.mayWrite(Spans.ofPrefix(prefix))).isFalse();
            for (ByteString start : keys) {
                assertThat(user.mayRead(start)).isEqualTo(start.startsWith(prefix));
                List<KeySpan> ranges = new ArrayList<>(
                        List.of(KeySpan.newBuilder().setStart(start).build()));
                keys.forEach(end -> ranges.add(
                        KeySpan.newBuilder().setStart(start).setEnd(end).build()));
                ranges.stream()
                        .filter(user::mayRead)
                        .forEach(range -> assertThat(keys)
                                .filteredOn(key -> ORDER.compare(key, start) >= 0
                                        && (!range.hasEnd() || ORDER.compare(key, range.getEnd()) < 0))
                                .allMatch(key -> key.startsWith(prefix)));
            }
        }
    }

    @Test
    void aRemovedUserKeepsItsNumberAndNothingElse() {
        Users users = Users.NONE.updatedTo(List.of(UserText.of(new User(7, 9, TestUsers.READER, true))));
        assertThat(users.all()).isEmpty();
        assertThat(users.withToken(TestUsers.READER.getTokenHashes(0))).isNull();
        assertThat(users.lastNumber()).isEqualTo(7);
        assertThat(users.version()).isEqualTo(9);
    }

    @Test
    void aTokenAuthenticatesOnlyItsOwnUserAndOnlyOverTls() {
        RecordedAudit audit = new RecordedAudit();
        Access access = new Access(() -> TestUsers.ALL, audit);
        Caller caller = new Caller(Caller.Port.REDIS, "", Identity.NOBODY);
        assertThat(access.authenticate(caller, null, "reader-token")).isEqualTo(TestUsers.identityOf(TestUsers.READER));
        assertThat(access.authenticate(caller, "admin", "reader-token")).isNull();
        assertThat(access.authenticate(caller, null, "")).isNull();
        assertThat(access.authenticate(caller.as(Identity.PLAINTEXT), null, "reader-token"))
                .isNull();
        assertThat(audit.lines).hasSize(3).noneMatch(line -> line.contains("reader-token"));
    }

    @Test
    void anInvalidUserRecordIsRefusedWithTheLimitThatItBreaks() {
        UserRecord user = TestUsers.READER;
        assertThat(wrongWith("root", user)).contains("reserved");
        assertThat(wrongWith("a b", user)).contains("lowercase letters");
        assertThat(wrongWith(
                        "a", user.toBuilder().addTokenHashes(ByteString.EMPTY).build()))
                .contains("32 bytes");
        assertThat(wrongWith(
                        "a", user.toBuilder().mergeFrom(user).mergeFrom(user).build()))
                .contains("at most 2 tokens");
        assertThat(wrongWith(
                        "a",
                        user.toBuilder()
                                .addAllWritePrefixes(Collections.nCopies(64, ByteString.EMPTY))
                                .build()))
                .contains("65 prefixes");
        assertThat(wrongWith(
                        "a",
                        user.toBuilder()
                                .addWritePrefixes(ByteString.copyFrom(new byte[4096]))
                                .build()))
                .contains("4096");
        assertThat(UserRules.wrongWith(user.toBuilder().setName("thief").build(), TestUsers.ALL))
                .isEqualTo("that token belongs to user reader");

        Users full = TestUsers.table(
                0,
                IntStream.range(0, UserRules.USERS_MAX)
                        .mapToObj(i -> TestUsers.named("u" + i).build())
                        .toArray(UserRecord[]::new));
        assertThat(UserRules.wrongWith(user, full)).contains("1000 users");
        assertThat(UserRules.wrongWith(TestUsers.named("u1").build(), full)).isNull();
        Users old = Users.NONE.updatedTo(List.of(UserText.of(new User(SessionIds.USER_NUMBER_MAX, 1, user, true))));
        assertThat(UserRules.wrongWith(user, old)).contains("lifetime");
    }

    private static String wrongWith(String name, UserRecord user) {
        return UserRules.wrongWith(
                UsersRequest.newBuilder().setName(name).setPut(user).build());
    }

    @Test
    void aSessionIdKeepsItsOwnerAndTermAndLeavesTheBitsOfTheSessionTagFree() {
        long last = SessionIds.of(SessionIds.USER_NUMBER_MAX, SessionIds.USER_TERM_MAX, SessionIds.USER_COUNTER_MAX);
        assertThat(last).isEqualTo((1L << 62) - 1);
        assertThat(SessionIds.ownerOf(SessionIds.of(5, 9, SessionIds.USER_COUNTER_MAX)))
                .isEqualTo(5);
        assertThat(SessionIds.termOf(SessionIds.of(5, 9, SessionIds.USER_COUNTER_MAX)))
                .isEqualTo(9);
        assertThat(SessionIds.of(SessionIds.NO_USER, 9, 3)).isEqualTo(10L << 32 | 3);
    }
}
