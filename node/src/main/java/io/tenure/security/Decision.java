package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.tls.Tokens;

/** The rules of {@link Access}, applied to one request. */
final class Decision implements Needs.Visitor {
    private static final int KEY_BYTES_SHOWN_MAX = 100;
    private static final Refusal NEEDS_TLS =
            new Refusal(true, "this node requires TLS; connect with TLS, and with a token or a client certificate");
    private static final Refusal NEEDS_CREDENTIALS =
            new Refusal(true, "authentication is required; send a token, or connect with a client certificate");

    private final Identity identity;

    /** Null unless the identity is a user. */
    private final User user;

    private final boolean hasAllKeys;
    private boolean hasDeclared;

    /** The first required permission that the caller lacks, or null. */
    private String lack;

    private Decision(Identity identity, User user) {
        this.identity = identity;
        this.user = user;
        hasAllKeys = hasAllKeys(identity);
    }

    private static boolean hasAllKeys(Identity identity) {
        return identity.kind() == Identity.Kind.ROOT || !identity.usesTls();
    }

    static Refusal refusal(Users users, Identity identity, Needs needs) {
        if (identity.isAnonymous()) {
            return identity.usesTls() ? NEEDS_CREDENTIALS : NEEDS_TLS;
        }
        if (needs.isOnlyAboutKeys() && hasAllKeys(identity)) {
            return null;
        }
        User user = identity.kind() == Identity.Kind.USER ? users.of(identity) : null;
        if (identity.kind() == Identity.Kind.USER && user == null) {
            return new Refusal(
                    true,
                    identity.tokenHash().isEmpty()
                            ? "user " + identity.user()
                                    + " does not exist; an administrator can create it with \"kv user add\""
                            : "this token of user " + identity.user() + " has been removed");
        }
        Decision decision = new Decision(identity, user);
        needs.declare(decision);
        if (!decision.hasDeclared) {
            return new Refusal(false, "the request does not declare which rights it needs");
        }
        return decision.lack == null ? null : new Refusal(false, Tokens.redact(decision.lack));
    }

    @Override
    public void needs(Privilege privilege) {
        if (isUnmet(has(privilege))) {
            lack = switch (privilege) {
                case USERS ->
                    identity.usesTls()
                            ? who() + " may not manage users; that needs the admin role or the root certificate"
                            : "users can be managed only over TLS, with the root certificate or as an admin; see docs/security.md";
                case MONITOR -> who() + " may not do this; it needs the monitor role";
                case SOME_WRITES -> who() + " may not do this; it needs the right to write some prefix";
                case SCRIPTS ->
                    who()
                            + " may not run Lua scripts; an administrator can repeat all of its rights with \"kv user set\", and add --scripts";
                default -> who() + " may not do this; it needs the admin role or the root certificate";
            };
        }
    }

    private boolean has(Privilege privilege) {
        return switch (identity.kind()) {
            case ROOT -> true;
            case UNSECURED, PLAINTEXT -> privilege != Privilege.USERS;
            case NODE ->
                privilege == Privilege.IDENTITY || privilege == Privilege.MONITOR || privilege == Privilege.MEMBERS;
            case MONITOR -> privilege == Privilege.IDENTITY || privilege == Privilege.MONITOR;
            case USER ->
                privilege == Privilege.IDENTITY
                        || user.record().getAdmin()
                        || (privilege == Privilege.SOME_WRITES && user.record().getWritePrefixesCount() > 0)
                        || (privilege == Privilege.MONITOR && user.record().getMonitor())
                        || (privilege == Privilege.SCRIPTS && user.record().getScripts());
            case NEEDS_TLS, NOBODY -> false;
        };
    }

    @Override
    public boolean allowsAllKeys() {
        return hasAllKeys;
    }

    @Override
    public void reads(ByteString key) {
        if (isUnmet(hasAllKeys || (user != null && user.mayRead(key)))) {
            lack = who() + " may not read the key " + quote(key);
        }
    }

    @Override
    public void writes(ByteString key) {
        if (isUnmet(hasAllKeys || (user != null && user.mayWrite(key)))) {
            lack = who() + " may not write the key " + quote(key);
        }
    }

    @Override
    public void readsRange(KeySpan range) {
        if (isUnmet(hasAllKeys || (user != null && user.mayRead(range)))) {
            lack = who() + " may not read " + describe(range);
        }
    }

    @Override
    public void writesRange(KeySpan range) {
        if (isUnmet(hasAllKeys || (user != null && user.mayWrite(range)))) {
            lack = who() + " may not write " + describe(range);
        }
    }

    /** Records a required permission, and returns whether it is the first that the caller lacks. */
    private boolean isUnmet(boolean isMet) {
        hasDeclared = true;
        return !isMet && lack == null;
    }

    private String who() {
        return user == null ? "the " + identity + " certificate" : user.toString();
    }

    private static String describe(KeySpan range) {
        String from = range.getStart().isEmpty() ? "" : " from " + quote(range.getStart());
        String to = range.hasEnd() ? " up to " + quote(range.getEnd()) : "";
        return "all keys" + from + to + "; a range must lie within one of the caller's prefixes";
    }

    private static String quote(ByteString key) {
        boolean isCut = key.size() > KEY_BYTES_SHOWN_MAX;
        return '"' + UserText.escape(isCut ? key.substring(0, KEY_BYTES_SHOWN_MAX) : key) + (isCut ? "...\"" : "\"");
    }
}
