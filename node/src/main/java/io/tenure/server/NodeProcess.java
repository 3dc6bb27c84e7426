package io.tenure.server;

import io.tenure.config.Settings;
import io.tenure.config.SettingsException;

/** A running node as the command line sees it: it can be awaited and stopped. */
public interface NodeProcess extends AutoCloseable {
    @FunctionalInterface
    interface Starter {
        /**
         * Starts a node, and releases all resources if that fails.
         *
         * @throws SettingsException if a setting turns out to be impossible here, such as a port that is taken
         * @throws io.tenure.storage.format.StorageException if the data can't be used
         */
        NodeProcess start(Settings settings);
    }

    /**
     * Waits until the node is closed, or can't go on.
     *
     * @return why it can't go on, or null if it was closed
     */
    Throwable awaitStop() throws InterruptedException;

    /**
     * Begins a transfer of leadership to any follower if this node leads, and returns at once. It may fail silently.
     * Any thread.
     */
    void transferLeadership();

    /** Shuts the node down gracefully. Any thread may call it. */
    @Override
    void close();
}
