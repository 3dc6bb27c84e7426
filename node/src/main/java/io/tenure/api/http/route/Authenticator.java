package io.tenure.api.http.route;

import io.netty.channel.Channel;
import io.tenure.api.forward.CatchUp;
import io.tenure.api.http.connection.HttpException;
import io.tenure.api.http.connection.Request;
import io.tenure.protocol.tls.Tokens;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import io.tenure.security.Refusal;
import io.tenure.security.Users;
import io.tenure.transport.ChannelSecurity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the caller of each request on one connection, and checks its rights before the body is read. A token counts
 * only for its own request, because a proxy sends the requests of many users on one connection. Confined to the HTTP
 * thread.
 */
public final class Authenticator {
    private static final Pattern BEARER = Pattern.compile("(?i)Bearer ++(\\S++)");
    private static final Needs IDENTITY = Needs.of(Privilege.IDENTITY);

    private final NodeView observed;
    private final Channel channel;
    private final ChannelSecurity security;
    private final String address;
    private final Runnable onRevoked;
    private Access.Registration revocation = () -> {};

    /** The identity of the latest authenticated request, or null if there has been none. */
    private Identity lastIdentity;

    /** {@code onRevoked} runs on the HTTP thread when the token or user of the latest request is removed. */
    public Authenticator(NodeView observed, Channel channel, Runnable onRevoked) {
        this.observed = observed;
        this.channel = channel;
        this.onRevoked = onRevoked;
        security = ChannelSecurity.of(channel);
        address = String.valueOf(channel.remoteAddress());
        channel.closeFuture().addListener(closed -> revocation.cancel());
    }

    public boolean isSecured() {
        return security.identity().kind() != Identity.Kind.UNSECURED;
    }

    /** Whether the connection has yet to show an identity. */
    public boolean isStranger() {
        return isSecured() && lastIdentity == null;
    }

    /** The caller of the latest request that has authenticated, even if it lacked a right. */
    public Caller lastCaller() {
        return lastIdentity == null ? connection() : connection().as(lastIdentity);
    }

    /** The caller of a request without a token. */
    public Caller connection() {
        return new Caller(Caller.Port.HTTP, address, security.identity());
    }

    /**
     * Completes on the HTTP thread with the caller, or throws or fails with an {@link HttpException}.
     *
     * @param authorizations the values of the header Authorization
     */
    public CompletableFuture<Caller> admit(Request request, List<String> authorizations) {
        Route route = Route.of(request);
        Optional<ReplicaBridge> node = observed.serving();
        Access access = node.map(ReplicaBridge::access).orElse(Access.WITHOUT_USERS);
        if (route.isHealthCheck() || route == Route.CONSOLE || (route == Route.METRICS && observed.hasOpenMetrics())) {
            if (isStranger() && access.refusal(security.identity(), IDENTITY) == null) {
                accept(access, security.identity());
            }
            return CompletableFuture.completedFuture(connection());
        }
        String token = tokenOf(authorizations, access);
        if (isKnown(access.users(), token)) {
            return CompletableFuture.completedFuture(authorize(access, request, identify(access, token)));
        }
        if (node.isEmpty()) {
            throw new HttpException(Routes.unavailable(
                    request, "not done: the node is starting or repairing its files, and does not know the users yet"));
        }
        return node.get().catchUp(channel.eventLoop()).thenApply(isCurrent -> {
            if (!isCurrent && !isKnown(access.users(), token)) {
                access.audit().refused(connection(), "login", CatchUp.FAILED);
                throw new HttpException(Routes.unavailable(request, "not done: " + CatchUp.FAILED));
            }
            return authorize(access, request, identify(access, token));
        });
    }

    /**
     * Returns the request's token, or null if it has none. Without TLS, a header that is not meant for Tenure is
     * ignored, as on a node without security.
     */
    private String tokenOf(List<String> authorizations, Access access) {
        if (!security.identity().usesTls()) {
            return authorizations.stream()
                    .filter(value -> value.contains(Tokens.PREFIX))
                    .findAny()
                    .orElse(null);
        }
        if (authorizations.isEmpty()) {
            return null;
        }
        Matcher bearer = BEARER.matcher(authorizations.get(0));
        if (authorizations.size() > 1 || !bearer.matches()) {
            access.audit().refused(connection(), "login", "the header Authorization is malformed");
            throw HttpException.unauthorized(
                    "send the token in one header, as Authorization: Bearer TOKEN", "invalid_request");
        }
        return bearer.group(1);
    }

    /** Returns whether the caller can be identified without waiting for this node's user list to catch up. */
    private boolean isKnown(Users users, String token) {
        Identity identity = security.identity();
        if (token != null) {
            return !identity.usesTls() || users.withToken(Tokens.hash(token)) != null;
        }
        return identity.kind() != Identity.Kind.USER || users.of(identity) != null;
    }

    private Identity identify(Access access, String token) {
        Identity identity = token == null ? security.identity() : access.authenticate(connection(), null, token);
        if (identity == null) {
            throw HttpException.unauthorized(
                    security.identity().usesTls()
                            ? "the token is unknown, or has been removed"
                            : "a token is accepted only over TLS; use https, and replace this token, because it was sent in plaintext",
                    "invalid_token");
        }
        return identity;
    }

    private Caller authorize(Access access, Request request, Identity identity) {
        if (access.refusal(identity, IDENTITY) == null) {
            accept(access, identity);
        }
        Route route = Route.of(request);
        Caller caller = connection().as(identity);
        Refusal refusal = access.check(caller, route.path(), route.needs(request));
        if (refusal != null) {
            throw HttpException.of(refusal);
        }
        return caller;
    }

    private void accept(Access access, Identity identity) {
        if (!identity.equals(lastIdentity) && channel.isOpen()) {
            lastIdentity = identity;
            security.onAuthenticated();
            revocation.cancel();
            revocation = access.onRevoked(
                    identity,
                    () -> channel.eventLoop().execute(() -> {
                        if (identity.equals(lastIdentity)) {
                            onRevoked.run();
                        }
                    }));
        }
    }
}
