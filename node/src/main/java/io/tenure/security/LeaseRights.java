package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.KeySpan;
import java.util.function.UnaryOperator;

/**
 * The rights to one etcd lease, which are those to all its keys. A lease without keys needs the right to write all that
 * its creator may write. Otherwise, a stranger could attach the first key, and so take the lease away.
 *
 * @param owner the creator, as {@link Access#ownerOf} names it; empty for a lease that was granted without TLS
 * @param firstKeyFrom returns the lease's first key that is not below the given one, or null
 */
public record LeaseRights(Users users, String owner, UnaryOperator<ByteString> firstKeyFrom) {
    /** Returns what a user needs to revoke the lease, or to attach a key. */
    public Needs toUse(String user) {
        return visitor -> declare(users.named(user), true, visitor);
    }

    /**
     * Returns what a user needs to renew the lease. For its creator, one key is enough. Otherwise, whoever attaches or
     * copies a key would let the creator's keys expire.
     */
    public Needs toRenew(String user) {
        return visitor -> {
            ByteString ownKey = keyOfCreator(user);
            if (ownKey == null) {
                toUse(user).declare(visitor);
            } else {
                visitor.writes(ownKey);
            }
        };
    }

    /** Returns a key of the lease that its creator may write. It is null if there is none, or for any other user. */
    private ByteString keyOfCreator(String user) {
        User creator = users.withOwnerName(owner);
        if (creator == null || !creator.name().equals(user)) {
            return null;
        }
        return creator.record().getWritePrefixesList().stream()
                .map(firstKeyFrom)
                .filter(key -> key != null && creator.mayWrite(key))
                .findFirst()
                .orElse(null);
    }

    /** Returns what a user needs to see the lease's TTL and keys. */
    public Needs toInspect(String user) {
        return visitor -> declare(users.named(user), false, visitor);
    }

    /** Whether a user has what {@link #toUse} requires. */
    public boolean mayUse(String user) {
        return Decision.refusal(users, new Identity(Identity.Kind.USER, user, ByteString.EMPTY), toUse(user)) == null;
    }

    /** One key stands for all that share its prefix, so the cost does not grow with the number of keys. */
    private void declare(User user, boolean writes, Needs.Visitor visitor) {
        if (user == null || user.record().getAdmin()) {
            visitor.needs(Privilege.ADMIN);
            return;
        }
        ByteString key = firstKeyFrom.apply(ByteString.EMPTY);
        if (key == null) {
            declareWithoutKeys(visitor);
        }
        while (key != null) {
            if (writes) {
                visitor.writes(key);
            } else {
                visitor.reads(key);
            }
            KeySpan allowed = user.prefixAround(key, writes);
            key = allowed == null || !allowed.hasEnd() ? null : firstKeyFrom.apply(allowed.getEnd());
        }
    }

    private void declareWithoutKeys(Needs.Visitor visitor) {
        User creator = users.withOwnerName(owner);
        if (owner.isEmpty()) {
            visitor.needs(Privilege.SOME_WRITES);
        } else if (creator == null
                || creator.record().getAdmin()
                || creator.record().getWritePrefixesCount() == 0) {
            visitor.writesRange(KeySpan.getDefaultInstance());
        } else {
            creator.record().getWritePrefixesList().forEach(prefix -> visitor.writesRange(Spans.ofPrefix(prefix)));
        }
    }
}
