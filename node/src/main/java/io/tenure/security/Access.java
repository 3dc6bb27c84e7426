package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.tls.Tokens;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Decides what a caller may do, for every request on every port. Any thread may call it. */
public final class Access {
    /**
     * The access control of a node that is starting or repairing its files. Only the root, monitor and node
     * certificates work then.
     */
    public static final Access WITHOUT_USERS = new Access(() -> Users.NONE, Audit.NONE);

    /** A handle to cancel a callback that was registered for a user's revocation. */
    public interface Registration {
        void cancel();
    }

    private final Supplier<Users> users;
    private final Audit audit;
    private final Set<Login> logins = ConcurrentHashMap.newKeySet();

    public Access(Supplier<Users> users, Audit audit) {
        this.users = users;
        this.audit = audit;
    }

    /** The current users. */
    public Users users() {
        return users.get();
    }

    /**
     * Names the owner of scripts, cursors and connections. It is the same for all tokens and certificates of a user. It
     * includes the user's number, so a later user with the same name inherits nothing.
     */
    public String ownerOf(Identity identity) {
        User user = identity.kind() == Identity.Kind.USER ? users.get().of(identity) : null;
        return user == null ? identity.toString() : user.ownerName();
    }

    /** Returns the owner of the sessions that a caller opens: its user's number, or {@link SessionIds#NO_USER}. */
    public int sessionOwner(Caller caller) {
        User user = caller.identity().kind() == Identity.Kind.USER ? users.get().of(caller.identity()) : null;
        return user == null ? SessionIds.NO_USER : user.number();
    }

    /** Whether this is a user who may write no key at all. */
    public boolean isReadOnlyUser(Identity identity) {
        User user = identity.kind() == Identity.Kind.USER ? users.get().of(identity) : null;
        return user != null && !user.record().getAdmin() && user.record().getWritePrefixesCount() == 0;
    }

    /** Records a tunnel. Those of administrators are never left out, because their requests are audited too. */
    public void recordTunnel(Caller caller, String action) {
        if (refusal(caller.identity(), Needs.of(Privilege.ADMIN)) == null) {
            audit.allowed(caller, action);
        } else {
            audit.allowedToAnyUser(caller, action);
        }
    }

    public Audit audit() {
        return audit;
    }

    /** Returns why a caller may not make a request, or null if it may. It has no side effects. */
    public Refusal refusal(Identity identity, Needs needs) {
        return Decision.refusal(users.get(), identity, needs);
    }

    /**
     * Like {@link #refusal}, but it records a refusal. {@code action} names the request, and must not quote the client.
     */
    public Refusal check(Caller caller, String action, Needs needs) {
        Refusal refusal = refusal(caller.identity(), needs);
        if (refusal != null) {
            audit.refused(caller, action, refusal.reason());
        }
        return refusal;
    }

    /**
     * Returns the identity that a token proves, or null after recording the failure. A token is never accepted without
     * TLS.
     *
     * @param user the user that the token must belong to, or null for any
     */
    public Identity authenticate(Caller caller, String user, String token) {
        if (!caller.identity().usesTls()) {
            audit.refused(caller, "login", "a token was sent without TLS");
            return null;
        }
        Identity owner = identityOf(token);
        if (owner == null || (user != null && !user.equals(owner.user()))) {
            audit.refused(
                    caller, "login", owner == null ? "the token is unknown" : "the token belongs to another user");
            return null;
        }
        return owner;
    }

    /** Returns the identity that a token proves over TLS, or null. It has no side effects. */
    public Identity identityOf(String token) {
        ByteString hash = Tokens.hash(token);
        User owner = users.get().withToken(hash);
        return owner == null ? null : new Identity(Identity.Kind.USER, owner.name(), hash);
    }

    /**
     * Has {@code close} run once the identity's user or token is removed. It runs on the network thread, or at once if
     * that has already happened. Cancel the registration when the connection ends or changes its identity.
     */
    public Registration onRevoked(Identity identity, Runnable close) {
        if (identity.kind() != Identity.Kind.USER) {
            return () -> {};
        }
        return onceFalse(current -> current.of(identity) != null, close);
    }

    /** Like {@link #onRevoked}, for any quick condition on the users. */
    public Registration onceFalse(Predicate<Users> isValid, Runnable close) {
        Login login = new Login(isValid, close);
        logins.add(login);
        login.closeIfRevoked();
        return login;
    }

    /** Closes the connections of removed users and tokens. The gateway calls it after the users have changed. */
    public void closeRevoked() {
        logins.forEach(Login::closeIfRevoked);
    }

    private final class Login implements Registration {
        private final Predicate<Users> isValid;
        private final Runnable close;

        Login(Predicate<Users> isValid, Runnable close) {
            this.isValid = isValid;
            this.close = close;
        }

        void closeIfRevoked() {
            if (!isValid.test(users.get()) && logins.remove(this)) {
                close.run();
            }
        }

        @Override
        public void cancel() {
            logins.remove(this);
        }
    }
}
