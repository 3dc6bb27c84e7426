package io.tenure.server.cli;

import io.tenure.config.NewNodeSettings;
import io.tenure.config.SettingsException;
import io.tenure.protocol.HostPort;
import io.tenure.storage.entry.ConfigurationText;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options with which {@code join}, {@code restore} and {@code recover} describe the new node. */
final class NewNodeOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--peer",
            paramLabel = "HOST:PORT",
            description = "The address at which other nodes reach this node.")
    private String peer;

    @Option(names = "--client", paramLabel = "HOST:PORT", description = "The address at which clients reach this node.")
    private String client;

    @Option(
            names = "--region",
            paramLabel = "NAME",
            description =
                    "The region of this node, for leader placement. If it joins as a replacement, the default is that of the old member.")
    private String region;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description =
                    "From 0 to 100. The voter with the highest priority is preferred as the leader. Default: 0, or that of the old member if this node joins as a replacement.")
    private Integer priority;

    /** Reads the settings file, with these options in the place of the node's item in {@code members}. */
    NewNodeSettings load(String conf) {
        require(!conf.isEmpty(), "--conf FILE is missing");
        require(
                region == null
                        || region.isEmpty()
                        || ConfigurationText.REGION.matcher(region).matches(),
                "--region must have 1 to 64 letters, digits, dots, dashes and underscores");
        require(
                priority == null || (priority >= 0 && priority <= ConfigurationText.PRIORITY_MAX),
                "--priority must be from 0 to " + ConfigurationText.PRIORITY_MAX);
        require(peer == null || !peer.equals(client), "--peer and --client must differ");
        require(
                (peer != null && client != null)
                        || NewNodeSettings.withoutAddresses(conf).isEmpty(),
                (peer == null ? "--peer" : "--client") + " HOST:PORT is missing, and " + conf
                        + " has no members that could supply it");
        return new NewNodeSettings(
                conf,
                new NewNodeSettings.Flags(
                        peer == null ? null : address("--peer", peer),
                        client == null ? null : address("--client", client),
                        region,
                        priority));
    }

    /** Parses the value of an option that names an address which others connect to. */
    HostPort address(String option, String text) {
        HostPort address;
        try {
            address = HostPort.parse(text.strip());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), option + " is invalid: " + e.getMessage(), e);
        }
        require(
                ConfigurationText.isAddress(address.toString()),
                option + " is invalid: other machines cannot connect to " + SettingsException.quote(text)
                        + ". To listen on all interfaces, set bindAddress");
        return address;
    }

    void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }
}
