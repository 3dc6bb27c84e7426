package io.tenure.cli.history;

import io.tenure.cli.common.PrintedCommand;
import io.tenure.client.KeyChange;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that say which changes a revert undoes. */
final class RevertScope {
    @Option(names = "--only-deleted", description = "Only re-create deleted keys. Nothing is overwritten or deleted.")
    boolean isDeletedOnly;

    @Option(
            names = "--session",
            paramLabel = "ID",
            split = ",",
            converter = SessionId.class,
            description = "Undo only the writes of these client sessions. Bulk commands of kv print theirs.")
    List<Long> sessions = new ArrayList<>();

    @Option(
            names = "--per-key",
            description = "Revert the other keys of a transaction even if one has a conflict. This splits it.")
    boolean isPerKey;

    @Option(
            names = "--with-ttl",
            description = "Also re-create absent keys that had a TTL, and restore keys that got or lost one.")
    boolean includesTtls;

    static final class SessionId implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (!text.matches("[1-9]\\d{0,17}|[1-4]\\d{18}")) {
                throw new TypeConversionException("'" + text + "' is not a session ID, such as 8589934593");
            }
            return Long.valueOf(text);
        }
    }

    boolean hasSessions() {
        return !sessions.isEmpty();
    }

    /** Whether every change is undone, so that comparing the two past states shows what to write. */
    boolean selectsAll() {
        return !hasSessions() && !isDeletedOnly;
    }

    boolean selects(KeyChange change) {
        return (!hasSessions() || change.isInSession()) && (!isDeletedOnly || change.kind() == KeyChange.Kind.DELETED);
    }

    /** Whether a key may be reverted although a TTL suggests that it is a lock, which could get a second holder. */
    boolean allows(SavedKey before, SavedKey after) {
        if (!before.hasTtl() && !after.hasTtl()) {
            return true;
        }
        boolean mayBeHeld = after.hasTtl() && !before.isPermanent() && !hasSessions();
        return includesTtls && !mayBeHeld && before.ttlMillis() != 0;
    }

    /** Returns these options as command-line text, each preceded by a space. */
    String words() {
        return PrintedCommand.sessions(sessions)
                + (isDeletedOnly ? " --only-deleted" : "")
                + (isPerKey ? " --per-key" : "")
                + (includesTtls ? " --with-ttl" : "");
    }
}
