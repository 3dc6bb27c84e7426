package io.tenure.cli.common;

import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.TenureException;

/** How an import or export reports a request that has failed. */
public final class TransferFailure {
    private TransferFailure() {}

    /**
     * Returns the failure's message without the outcome of the single request, which could contradict the outcome of
     * the whole command.
     */
    public static String reason(Throwable failure) {
        return failure.getMessage().replaceFirst("^(not done|outcome unknown): ", "");
    }

    /** Returns the exit code of a command that has written nothing. */
    public static int exitCode(TenureException failure) {
        return failure instanceof DeniedException
                ? ExitCode.DENIED
                : failure instanceof InvalidRequestException ? ExitCode.REFUSED : ExitCode.NOT_DONE;
    }
}
