package io.tenure.cli.migration;

import io.tenure.cli.common.ExitCode;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.TenureException;

/** How an import or export reports a request that has failed. */
final class TransferFailure {
    private TransferFailure() {}

    /** The outcome of the one request that failed would contradict that of the whole command, so it is left out. */
    static String reason(Throwable failure) {
        return failure.getMessage().replaceFirst("^(not done|outcome unknown): ", "");
    }

    /** Returns the exit code of a command that has written nothing. */
    static int exitCode(TenureException failure) {
        return failure instanceof DeniedException
                ? ExitCode.DENIED
                : failure instanceof InvalidRequestException ? ExitCode.REFUSED : ExitCode.NOT_DONE;
    }
}
