package io.tenure.server;

import io.tenure.config.Settings;
import io.tenure.kv.store.StateMachine;
import io.tenure.security.Access;
import io.tenure.storage.entry.Format;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what an operator must know about the replicated state. It looks at the store, so it does not matter whether a
 * change has come from the log or from a snapshot. One thread at a time uses it.
 */
final class StateNotices {
    private static final Logger LOGGER = LoggerFactory.getLogger(TenureNode.class);

    private final Settings settings;
    private final StateMachine store;
    private final Access access;
    private int format;
    private boolean hasSeenUsers;
    private boolean hasSuggestedUpgrade;

    StateNotices(Settings settings, StateMachine store, Access access) {
        this.settings = settings;
        this.store = store;
        this.access = access;
        format = store.format();
    }

    /** Logs what is new since the last call. */
    void check() {
        if (store.format() > format) {
            format = store.format();
            LOGGER.info(
                    "node {} now has storage format {}, and cannot be rolled back to a version that does not read it"
                            + " (docs/upgrading.md)",
                    settings.nodeId(),
                    format);
        }
        if (!hasSuggestedUpgrade && format < Format.FOURTH && store.hasEscapedBinaryValue()) {
            hasSuggestedUpgrade = true;
            LOGGER.info(
                    "this cluster stores binary values. \"kv upgrade-format --yes\" would make them faster to write and"
                            + " smaller on disk, but rules out a rollback to a version without storage format 4 (docs/upgrading.md)");
        }
        if (!hasSeenUsers && access.users().count() > 0) {
            hasSeenUsers = true;
            NodeSecurity.warningAboutUsers(settings).ifPresent(LOGGER::warn);
        }
    }
}
