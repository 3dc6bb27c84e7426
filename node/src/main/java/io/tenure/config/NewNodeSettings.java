package io.tenure.config;

import io.tenure.protocol.HostPort;
import io.tenure.raft.Configuration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The settings of a node that joins or is restored. Its file needs neither {@code nodeId} nor {@code members}, because
 * the command line can describe the node, and the cluster can choose its ID.
 */
public final class NewNodeSettings {
    /**
     * What the command line says of the node. A component is null if it says nothing, and otherwise overrides the file.
     *
     * @param region empty for none
     */
    public record Flags(HostPort peer, HostPort client, String region, Integer priority) {
        /** Placeholders, for a command that does not use the node's addresses. */
        public static final Flags UNKNOWN =
                new Flags(new HostPort("unknown", 1), new HostPort("unknown", 2), null, null);
    }

    private final String file;
    private final String text;
    private final Flags flags;
    private final OptionalInt namedId;

    /**
     * Reads the file, and validates it.
     *
     * @throws SettingsException if it cannot be read or used
     */
    public NewNodeSettings(String file, Flags flags) {
        this.file = file;
        this.flags = flags;
        text = SettingsFile.text(file);
        namedId = new SettingsParser(file, text).namedId();
        provisional();
    }

    /**
     * The settings of a node that {@code tenure join} starts, for a command that needs no addresses. Empty if the file
     * lists members.
     */
    public static Optional<NewNodeSettings> withoutAddresses(String file) {
        return new SettingsParser(file, SettingsFile.text(file)).listsMembers()
                ? Optional.empty()
                : Optional.of(new NewNodeSettings(file, Flags.UNKNOWN));
    }

    public Flags flags() {
        return flags;
    }

    /** The {@code nodeId} in the file. */
    public OptionalInt namedId() {
        return namedId;
    }

    /** Returns settings with a placeholder ID, for use until the real ID is known. */
    public Settings provisional() {
        return as(namedId.orElse(Configuration.NODE_ID_MAX));
    }

    /** The settings of the node once it has this ID. */
    public Settings as(int nodeId) {
        return new SettingsParser(file, text).settingsOfNewNode(nodeId, flags);
    }
}
