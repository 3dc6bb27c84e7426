package io.tenure.security;

/**
 * Records administrative requests and refusals. Any thread may call it, and it never blocks. No text may contain a
 * value or a secret.
 */
public interface Audit {
    /** Records nothing. */
    Audit NONE = new Audit() {
        @Override
        public void refused(Caller caller, String action, String reason) {}

        @Override
        public void allowed(Caller caller, String action) {}
    };

    /** A request or a login was refused. */
    void refused(Caller caller, String action, String reason);

    /** Records that an administrative request was authorized. It may still fail. */
    void allowed(Caller caller, String action);

    /** Like {@link #allowed}, for what needs no rights. A flood of such records may be left out. */
    default void allowedToAnyUser(Caller caller, String action) {
        allowed(caller, action);
    }
}
