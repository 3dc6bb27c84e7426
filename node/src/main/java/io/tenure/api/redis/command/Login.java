package io.tenure.api.redis.command;

import io.tenure.api.forward.CatchUp;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.tls.Tokens;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.security.Refusal;
import io.tenure.transport.ChannelSecurity;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * Who is on one Redis connection: the identity of its certificate, or that of the token in its last successful AUTH.
 */
public final class Login {
    /** The error of Redis for a connection that it has no room for. */
    public static final String TOO_MANY_CLIENTS = "ERR max number of clients reached";

    /** The name that clients send if they were given only a password. */
    private static final String DEFAULT_USER = "default";

    private static final String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";

    private final Session session;
    private final Access access;
    private ChannelSecurity security = ChannelSecurity.UNSECURED;
    private Runnable close = () -> {};
    private Access.Registration revocation = () -> {};
    private Caller caller;
    private boolean hasBegun;

    Login(Session session, String remoteAddress) {
        this.session = session;
        access = session.port().node().access();
        caller = new Caller(Caller.Port.REDIS, remoteAddress, Identity.UNSECURED);
    }

    /** Connects this to its socket. {@code close} closes the connection when its token or user is removed. */
    public void attach(ChannelSecurity security, Runnable close) {
        this.security = security;
        this.close = close;
        hasBegun = security.identity().kind() == Identity.Kind.UNSECURED;
        become(hasBegun ? Identity.UNSECURED : Identity.NOBODY);
    }

    /** Sets the caller for the session of a script, which has no connection that a revocation could close. */
    void actFor(Caller client) {
        caller = client;
    }

    /** Whether commands may run. Otherwise {@link #begin} is due. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /**
     * Takes the identity of the certificate. The connection is to be closed if this fails with a
     * {@link CommandException}.
     */
    public CompletableFuture<Void> begin() {
        hasBegun = true;
        Identity identity = security.identity();
        boolean isKnown =
                identity.kind() != Identity.Kind.USER || access.users().of(identity) != null;
        return catchUpUnless(isKnown).thenAccept(isCurrent -> {
            Refusal refusal = identity.kind() == Identity.Kind.NOBODY
                    ? null
                    : access.check(caller.as(identity), "login", Needs.of(Privilege.IDENTITY));
            if (refusal != null) {
                throw new CommandException(isCurrent ? "NOAUTH " + refusal.reason() : "TRYAGAIN " + CatchUp.FAILED);
            }
            if (identity.isAnonymous()) {
                become(identity);
            } else {
                logIn(identity);
            }
        });
    }

    /**
     * Switches to the user of a token. If it throws or fails with a {@link CommandException}, the identity stays as it
     * was.
     *
     * @param user null if the client has sent only a password
     */
    CompletableFuture<Void> authenticate(String user, String token) {
        if (!caller.identity().usesTls()) {
            checkWithoutTls(user, token);
            return CompletableFuture.completedFuture(null);
        }
        return catchUpUnless(access.users().withToken(Tokens.hash(token)) != null)
                .thenAccept(isCurrent -> {
                    Identity identity = access.authenticate(caller, DEFAULT_USER.equals(user) ? null : user, token);
                    if (identity == null) {
                        throw new CommandException(isCurrent ? WRONG_PASSWORD : "TRYAGAIN " + CatchUp.FAILED);
                    }
                    logIn(identity);
                });
    }

    private void logIn(Identity identity) {
        if (security.refusalOfLogin(ConnectionPurpose.APPLICATION).isPresent()) {
            throw new CommandException(TOO_MANY_CLIENTS);
        }
        become(identity);
        security.onAuthenticated();
    }

    /**
     * Responds as a Redis without passwords does. Clients that rely on that keep working while their cluster moves to
     * TLS.
     */
    void checkWithoutTls(String user, String password) {
        if (caller.identity().kind() != Identity.Kind.UNSECURED && password.startsWith(Tokens.PREFIX)) {
            access.authenticate(caller, user, password); // Called only to record the refusal.
            throw new CommandException(
                    "WRONGPASS a token is accepted only over TLS; connect with TLS, and replace this token, because it was sent in plaintext");
        }
        if (user == null) {
            throw new CommandException(
                    "ERR AUTH <password> called without any password configured for the default user. Tenure has no passwords");
        }
        if (!user.equals(DEFAULT_USER)) {
            throw new CommandException(WRONG_PASSWORD);
        }
    }

    private CompletableFuture<Boolean> catchUpUnless(boolean isKnown) {
        return isKnown
                ? CompletableFuture.completedFuture(true)
                : session.port()
                        .catchUp()
                        .await()
                        .thenCompose(
                                isCurrent -> session.repeatInTurns(() -> true).thenApply(inTurn -> isCurrent));
    }

    /** Returns to the identity of the certificate, or to none. */
    void reset() {
        become(security.identity());
    }

    /**
     * Switches the identity. A connection that becomes anonymous again is still closed when its former token is
     * revoked, because the limits for unauthenticated connections no longer cover it.
     */
    private void become(Identity identity) {
        caller = caller.as(identity);
        session.meter.countFor(caller);
        if (!identity.isAnonymous()) {
            revocation.cancel();
            revocation = access.onRevoked(identity, close);
        }
    }

    void onClosed() {
        revocation.cancel();
    }

    Caller caller() {
        return caller;
    }

    /** See {@link Access#ownerOf}. */
    String owner() {
        return access.ownerOf(caller.identity());
    }

    /** The user for CLIENT INFO. */
    String userName() {
        Identity identity = caller.identity();
        if (identity.kind() == Identity.Kind.USER) {
            return identity.user();
        }
        return identity.usesTls() ? identity.toString() : DEFAULT_USER;
    }

    /** Whether something optional is allowed. Unlike {@link #refusal}, it records nothing. */
    public boolean may(Needs needs) {
        return access.refusal(caller.identity(), needs) == null;
    }

    /** Returns the error for a command that is not allowed, or null. {@code command} must not quote the client. */
    CommandException refusal(String command, Needs needs) {
        Refusal refusal = may(needs) ? null : access.check(caller, command.toUpperCase(Locale.ROOT), needs);
        if (refusal == null) {
            return null;
        }
        return refusal.isUnauthenticated()
                ? new CommandException("NOAUTH Authentication required.")
                : Failures.denied(command, refusal.reason());
    }
}
