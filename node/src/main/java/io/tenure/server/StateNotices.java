package io.tenure.server;

import io.tenure.config.Settings;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.status.RenewalCounts;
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

    /** A thousand holders log this many renewals in a minute, and a single one in half a day. */
    private static final long MANY_RENEWALS = 10_000;

    private final Settings settings;
    private final RenewalCounts renewals;
    private final StateMachine store;
    private final Access access;
    private int format;
    private boolean hasSeenUsers;
    private boolean hasSuggestedUpgrade;
    private boolean hasSuggestedKeeping;

    StateNotices(Settings settings, StateMachine store, Access access, RenewalCounts renewals) {
        this.renewals = renewals;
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
                    "this cluster stores binary values. \"kv upgrade-format --to 4 --yes\" would make them faster to write and"
                            + " smaller on disk, but rules out a rollback to a version without storage format 4 (docs/upgrading.md)");
        }
        if (!hasSuggestedKeeping && format < Format.FIFTH && renewals.logged() >= MANY_RENEWALS) {
            hasSuggestedKeeping = true;
            LOGGER.info(
                    "this cluster logs many renewals of locks and registrations. After \"kv upgrade-format --yes\", they would"
                            + " write nothing to disk, but that rules out a rollback to version 0.8.0 (docs/upgrading.md)");
        }
        if (!hasSeenUsers && access.users().count() > 0) {
            hasSeenUsers = true;
            NodeSecurity.warningAboutUsers(settings).ifPresent(LOGGER::warn);
        }
    }
}
