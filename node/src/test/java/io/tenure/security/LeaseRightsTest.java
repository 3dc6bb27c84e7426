package io.tenure.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.UserRecord;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LeaseRightsTest {
    private static final Users USERS = Users.NONE.updatedTo(
            List.of(user(1, "ann", "a/", "b/"), user(2, "bob", "b/"), user(3, "all", ""), user(4, "none")));

    private final TreeSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    private int lookups;

    private static String user(int number, String name, String... prefixes) {
        UserRecord.Builder record = UserRecord.newBuilder().setName(name);
        Stream.of(prefixes).map(ByteString::copyFromUtf8).forEach(record::addWritePrefixes);
        return UserText.of(new User(number, number, record.build(), false));
    }

    private List<String> usersOf(String owner) {
        return Stream.of("ann", "bob", "all", "none", "unknown")
                .filter(rights(owner)::mayUse)
                .toList();
    }

    private LeaseRights rights(String owner) {
        return new LeaseRights(USERS, owner, start -> {
            lookups++;
            return keys.ceiling(start);
        });
    }

    @Test
    void aLeaseWithoutKeysIsForThoseWhoMayWriteAllThatItsCreatorMay() {
        assertThat(usersOf("user:ann#1")).containsExactly("ann", "all");
        assertThat(usersOf("user:bob#2")).containsExactly("ann", "bob", "all");
        assertThat(usersOf("")).containsExactly("ann", "bob", "all");
        assertThat(List.of("root", "user:bob#9", "user:none#4"))
                .allSatisfy(owner -> assertThat(usersOf(owner)).containsExactly("all"));
    }

    @Test
    void onlyTheCreatorRenewsALeaseWithKeysThatItMayNotWrite() {
        keys.add(ByteString.copyFromUtf8("debug/k"));
        assertThat(renewersOf("user:ann#1")).containsExactly("all");

        keys.add(ByteString.copyFromUtf8("b/k"));
        assertThat(renewersOf("user:ann#1")).containsExactly("ann", "all");
        assertThat(renewersOf("user:bob#2")).containsExactly("bob", "all");
        assertThat(List.of("", "root", "user:bob#9", "user:none#4"))
                .allSatisfy(owner -> assertThat(renewersOf(owner)).containsExactly("all"));
        assertThat(usersOf("user:bob#2")).containsExactly("all");
    }

    private List<String> renewersOf(String owner) {
        return Stream.of("ann", "bob", "all", "none", "unknown")
                .filter(name -> Decision.refusal(
                                USERS,
                                new Identity(Identity.Kind.USER, name, ByteString.EMPTY),
                                rights(owner).toRenew(name))
                        == null)
                .toList();
    }

    @Test
    void aCheckLooksAtOneKeyOfEachPrefix() {
        IntStream.range(0, 10_000).forEach(i -> keys.add(ByteString.copyFromUtf8((i % 2 == 0 ? "a/" : "b/") + i)));

        assertThat(rights("root").mayUse("ann")).isTrue();
        assertThat(lookups).isEqualTo(3);

        keys.add(ByteString.copyFromUtf8("b0"));
        assertThat(usersOf("user:ann#1")).containsExactly("all");
    }
}
