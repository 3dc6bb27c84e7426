package io.tenure.api.etcd.service;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdException;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.api.etcd.exchange.Exchange;
import io.tenure.api.etcd.exchange.Rights;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.AuthenticateResponse;
import io.tenure.api.etcd.state.Headers;
import io.tenure.api.etcd.state.LocalNode;
import io.tenure.api.etcd.state.Waiter;
import io.tenure.protocol.tls.Tokens;
import io.tenure.security.Caller;
import io.tenure.security.DefaultUser;
import io.tenure.security.Identity;
import java.util.Optional;
import java.util.function.BiFunction;

/** Finds the caller of each call before its request is read, and serves Authenticate. A password is a user's token. */
final class Logins {
    private static final String BEARER = "Bearer ";

    private final LocalNode node;
    private final Rights rights;
    private final Headers headers;
    private final BiFunction<EtcdMethod, Call, Call.Listener> service;

    /** {@code service} begins the calls that are admitted. */
    Logins(LocalNode node, Rights rights, Headers headers, BiFunction<EtcdMethod, Call, Call.Listener> service) {
        this.node = node;
        this.rights = rights;
        this.headers = headers;
        this.service = service;
    }

    Call.Listener admit(EtcdMethod method, Call call) {
        Identity identity = identityOf(call);
        if (identity != null) {
            return serve(method, call, identity);
        }
        Identity connection = callerWithoutToken(call).identity();
        // Patroni lists the members before it logs in, and other clients ask whether they must.
        boolean needsNoLogin = method == EtcdMethod.AUTHENTICATE
                || method == EtcdMethod.MEMBER_LIST
                || method == EtcdMethod.AUTH_STATUS;
        if (needsNoLogin && connection.usesTls()) {
            return service.apply(method, call);
        } else if (connection.usesTls() && (tokenOf(call) != null || !connection.isAnonymous())) {
            return new Unknown(method, call);
        }
        return refuse(call, whyRefused(method, call));
    }

    private Call.Listener serve(EtcdMethod method, Call call, Identity identity) {
        return call.logIn(identity, node.access()) ? service.apply(method, call) : refuse(call, noMemory());
    }

    /** Returns null unless the call proves an identity that this node knows. */
    private Identity identityOf(Call call) {
        String token = tokenOf(call);
        if (token == null) {
            Caller caller = callerWithoutToken(call);
            return rights.allow(caller, Rights.IDENTITY) ? caller.identity() : null;
        }
        return call.caller().identity().usesTls() ? node.access().identityOf(token) : null;
    }

    private Caller callerWithoutToken(Call call) {
        Optional<DefaultUser> rule = call.defaultUser();
        return rule.isEmpty()
                ? call.caller()
                : call.caller().as(rule.get().identityAmong(node.access().users()));
    }

    /** Without TLS, a token that is not meant for Tenure is ignored, as etcd does with its authentication off. */
    private static String tokenOf(Call call) {
        String token = call.token();
        if (token == null
                || token.isEmpty()
                || (!call.caller().identity().usesTls() && !token.contains(Tokens.PREFIX))) {
            return null;
        }
        return token.regionMatches(true, 0, BEARER, 0, BEARER.length()) ? token.substring(BEARER.length()) : token;
    }

    /** Records the refusal of a call that has no identity. */
    private EtcdException whyRefused(EtcdMethod method, Call call) {
        Caller caller = call.caller();
        if (tokenOf(call) != null) {
            node.access().authenticate(caller, null, tokenOf(call));
            return caller.identity().usesTls() ? EtcdException.invalidToken() : tokenWithoutTls();
        }
        Caller certified = callerWithoutToken(call);
        rights.check(certified, method, Rights.IDENTITY);
        call.onRefusedAsAnonymous();
        String user = certified.identity().user();
        if (call.defaultUser().filter(rule -> rule.name().equals(user)).isPresent()) {
            // "etcdctl endpoint health" would take "permission denied" for healthy, although no client is served.
            return new EtcdException(
                    StatusCode.FAILED_PRECONDITION,
                    "security.etcdUser names the user " + user + ", which does not exist; create it with \"kv user add "
                            + user + " --no-token --admin\", or with fewer rights");
        }
        return switch (certified.identity().kind()) {
            case NEEDS_TLS -> needsTls("this node requires TLS; use an https:// endpoint");
            case NOBODY -> EtcdException.invalid("user name is empty");
            default -> EtcdException.denied();
        };
    }

    /** The call ends without waiting for its request, so that a stranger's is not buffered. */
    private Call.Listener refuse(Call call, EtcdException refusal) {
        node.afterPass(() -> call.end(refusal.code(), refusal.getMessage()));
        return request -> {};
    }

    void authenticate(AuthenticateRequest request, Exchange exchange) {
        Caller caller = exchange.caller();
        // The client sends the returned token in a header, which cannot contain a line break.
        String token = request.getPassword().strip();
        if (!caller.identity().usesTls()) {
            if (token.contains(Tokens.PREFIX)) {
                node.access().authenticate(caller, request.getName(), token);
                throw tokenWithoutTls();
            }
            throw new EtcdException(StatusCode.FAILED_PRECONDITION, "authentication is not enabled");
        }
        Runnable finish = () -> {
            Identity identity = node.access().authenticate(caller, request.getName(), token);
            if (identity == null) {
                throw EtcdException.invalid("authentication failed, invalid user ID or password");
            } else if (!exchange.call().logIn(identity, node.access())) {
                throw noMemory();
            }
            exchange.respond(AuthenticateResponse.newBuilder()
                    .setHeader(headers.newest())
                    .setToken(token)
                    .build());
        };
        if (node.access().identityOf(token) != null) {
            finish.run();
        } else {
            rights.catchUp(exchange.then(applied -> finish.run()));
        }
    }

    private static EtcdException tokenWithoutTls() {
        return needsTls(
                "a token is accepted only over TLS; use an https:// endpoint, and replace this token, because it"
                        + " was sent in plaintext");
    }

    /** Patroni would replace the text of an {@code Unauthenticated} error with "invalid auth token". */
    private static EtcdException needsTls(String text) {
        return new EtcdException(StatusCode.FAILED_PRECONDITION, text);
    }

    private static EtcdException noMemory() {
        return new EtcdException(
                StatusCode.UNAVAILABLE, "this node has no memory for more TLS connections; give it a larger heap");
    }

    /** A call whose token or user this node does not know. Its input is paused until the node has caught up. */
    private final class Unknown implements Call.Listener, Waiter {
        private final EtcdMethod method;
        private final Call call;

        /** Null until the call is admitted. */
        private Call.Listener admitted;

        private boolean isCanceled;

        Unknown(EtcdMethod method, Call call) {
            this.method = method;
            this.call = call;
            call.setInputPaused(true);
            rights.catchUp(this);
        }

        @Override
        public void onApplied(long revision) {
            if (isCanceled) {
                return;
            }
            Identity identity = identityOf(call);
            if (identity == null) {
                onFailure(whyRefused(method, call));
            } else {
                admitted = serve(method, call, identity);
                call.setInputPaused(false);
            }
        }

        @Override
        public void onFailure(EtcdException failure) {
            call.end(failure.code(), failure.getMessage());
        }

        @Override
        public void onRequest(Message request) {
            admitted.onRequest(request);
        }

        @Override
        public void onInputEnd() {
            admitted.onInputEnd();
        }

        @Override
        public void onWritable() {
            if (admitted != null) {
                admitted.onWritable();
            }
        }

        @Override
        public void onCancel() {
            isCanceled = true;
            rights.forget(this);
            if (admitted != null) {
                admitted.onCancel();
            }
        }
    }
}
