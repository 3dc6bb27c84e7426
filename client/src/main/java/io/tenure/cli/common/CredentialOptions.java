package io.tenure.cli.common;

import io.tenure.client.security.Credentials;
import io.tenure.command.FileNames;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The global options that name the files of a client's credentials. Each is null if it is not given. */
public final class CredentialOptions {
    private static final String CA = "TENURE_CA";
    private static final String CERTIFICATE = "TENURE_CERT";
    private static final String KEY = "TENURE_KEY";
    private static final String TOKEN_FILE = "TENURE_TOKEN_FILE";

    @Option(
            names = "--ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Use TLS, and trust this CA (default: " + CA + ").")
    private String ca;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Your client certificate (default: " + CERTIFICATE + ").")
    private String certificate;

    /**
     * The private key file. Subcommands do not inherit this option, because some commands have their own option of this
     * name; see {@link #shareKeyOption}.
     */
    @Option(names = "--key", paramLabel = "FILE", description = "The key of your certificate (default: " + KEY + ").")
    private String key;

    @Option(
            names = "--token-file",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "The file with your token (default: " + TOKEN_FILE + ").")
    private String tokenFile;

    /** Lets {@code --key} follow each command that does not use it to select a key. */
    public static CommandLine shareKeyOption(CommandLine command) {
        OptionSpec option = command.getCommandSpec().root().findOption("--key");
        for (CommandLine subcommand : command.getSubcommands().values()) {
            if (subcommand.getCommandSpec().findOption("--key") == null) {
                subcommand
                        .getCommandSpec()
                        .addOption(OptionSpec.builder(option)
                                .hasInitialValue(false)
                                .build());
            }
            shareKeyOption(subcommand);
        }
        return command;
    }

    /**
     * Returns the environment as these options override it. An identity in the options replaces the one in the
     * environment.
     */
    public Map<String, String> over(Map<String, String> environment) {
        if (tokenFile != null && (certificate != null || key != null)) {
            throw new IllegalArgumentException(
                    "give either --token-file or a certificate, because a client has one identity");
        }
        Map<String, String> merged = new HashMap<>(environment);
        if (tokenFile != null) {
            merged.remove(CERTIFICATE);
            merged.remove(KEY);
        } else if (certificate != null || key != null) {
            merged.remove(TOKEN_FILE);
        }
        override(merged, CA, "--ca", ca);
        override(merged, CERTIFICATE, "--cert", certificate);
        override(merged, KEY, "--key", key);
        override(merged, TOKEN_FILE, "--token-file", tokenFile);
        return merged;
    }

    /**
     * Overrides a variable with an option. An empty option is an error, so that a script with an unset file name does
     * not silently use the environment's identity.
     */
    private static void override(Map<String, String> environment, String variable, String option, String value) {
        if (value != null && value.isEmpty()) {
            throw new IllegalArgumentException(option + " is empty; it takes the name of a file");
        }
        if (value != null) {
            environment.put(variable, value);
        }
    }

    /** Returns whether {@code --token-file} names a file that does not exist. */
    public boolean namesMissingTokenFile() {
        return tokenFile != null && !Files.exists(FileNames.path(tokenFile));
    }

    /**
     * Returns the credentials that the result of {@link #over} names.
     *
     * @throws IllegalArgumentException if they are incomplete
     */
    public static Credentials credentialsIn(Map<String, String> merged) {
        String caFile = merged.getOrDefault(CA, "");
        String certificateFile = merged.getOrDefault(CERTIFICATE, "");
        String keyFile = merged.getOrDefault(KEY, "");
        String token = merged.getOrDefault(TOKEN_FILE, "");
        if (certificateFile.isEmpty() != keyFile.isEmpty()) {
            throw new IllegalArgumentException(
                    keyFile.isEmpty()
                            ? "the certificate needs its key; give --key before the command, or set " + KEY
                            : "the key needs its certificate; give --cert or set " + CERTIFICATE);
        }
        if (caFile.isEmpty()) {
            if (!certificateFile.isEmpty() || !token.isEmpty()) {
                throw new IllegalArgumentException(
                        "a token or certificate is used only with TLS; give the cluster's ca.pem in --ca or " + CA);
            }
            return Credentials.NONE;
        }
        Credentials credentials = Credentials.trusting(FileNames.path(caFile));
        if (!certificateFile.isEmpty()) {
            credentials = credentials.withCertificate(FileNames.path(certificateFile), FileNames.path(keyFile));
        }
        return token.isEmpty() ? credentials : credentials.withTokenFile(FileNames.path(token));
    }
}
