package io.tenure.transport;

import io.tenure.config.SettingsIoThreads;

/** Gives a port that a test opens without a node as many I/O threads as a node would have. */
public final class DefaultIoThreads {
    private DefaultIoThreads() {}

    /** The environment variable {@code TENURE_IO_THREADS} selects the count. Close the result before the network. */
    public static IoThreads start(Network network) {
        return new IoThreads(network, SettingsIoThreads.defaultCount(), Thread::new, failure -> {
            throw new AssertionError(failure);
        });
    }
}
