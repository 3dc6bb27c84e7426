package io.tenure.client;

/**
 * A blocking call had no effect, because its thread was interrupted before or during the call. The thread's interrupt
 * flag stays set, so repeating the call fails in the same way. Stop the work instead.
 *
 * <p>A write that was already sent when the interrupt arrived throws {@link OutcomeUnknownException} instead, because
 * it may take effect. {@link TenureException#isInterrupted} is true for both.
 */
public final class CallInterruptedException extends InvalidRequestException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, for code such as a recipe that builds on the client and finds its thread interrupted. */
    public CallInterruptedException() {
        super("not done: the thread was interrupted", -1, -1);
    }
}
