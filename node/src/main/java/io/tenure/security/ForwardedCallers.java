package io.tenure.security;

import io.tenure.protocol.proto.ForwardedCaller;

/** Converts the caller of a forwarded request to and from the wire protocol. */
public final class ForwardedCallers {
    private ForwardedCallers() {}

    /** A caller that has no rights on keys anywhere is sent without a kind, which counts as unauthenticated. */
    public static ForwardedCaller encode(Caller caller) {
        Identity identity = caller.identity();
        return ForwardedCaller.newBuilder()
                .setKind(
                        switch (identity.kind()) {
                            case PLAINTEXT -> ForwardedCaller.Kind.PLAINTEXT;
                            case ROOT -> ForwardedCaller.Kind.ROOT;
                            case MONITOR, NODE -> ForwardedCaller.Kind.MONITOR;
                            case USER -> ForwardedCaller.Kind.USER;
                            case UNSECURED, NEEDS_TLS, NOBODY -> ForwardedCaller.Kind.KIND_UNSPECIFIED;
                        })
                .setUser(identity.user())
                .setTokenHash(identity.tokenHash())
                .setAddress(caller.address())
                .build();
    }

    public static Caller decode(ForwardedCaller caller) {
        Identity identity = switch (caller.getKind()) {
            case PLAINTEXT -> Identity.PLAINTEXT;
            case ROOT -> Identity.ROOT;
            case MONITOR -> Identity.MONITOR;
            case USER -> new Identity(Identity.Kind.USER, caller.getUser(), caller.getTokenHash());
            case KIND_UNSPECIFIED, UNRECOGNIZED -> Identity.NOBODY;
        };
        return new Caller(Caller.Port.FORWARDER, caller.getAddress(), identity);
    }
}
