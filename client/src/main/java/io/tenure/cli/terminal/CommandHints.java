package io.tenure.cli.terminal;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Points from the commands and options of etcdctl, consul, redis-cli and the node to the right one. */
public final class CommandHints {
    /** What to use instead of a password for a new user. */
    public static final String NEW_TOKEN = "--token-out FILE, because kv creates a random token, which is the password";

    private static final String ANOTHER_TOKEN = "'kv user token add NAME', because a user's token is its password";
    private static final String OWN_TOKEN = "--token-file FILE";
    private static final Set<String> RESTORE_COMMANDS = Set.of("verify", "restore", "recover");
    private static final Set<String> NODE_COMMANDS = Set.of("certs", "join", "rejoin", "begin", "demo", "to-etcd");

    private CommandHints() {}

    /**
     * Returns the error message for a word that is not one of {@code commands}, or empty if there is no advice for it.
     */
    public static Optional<String> explain(String word, List<String> commands) {
        if (NODE_COMMANDS.contains(word) || RESTORE_COMMANDS.contains(word)) {
            return Optional.of("'" + word + "' is a command of the node; run 'tenure " + word
                    + (NODE_COMMANDS.contains(word) ? " --help'" : "', as docs/backup.md describes"));
        }
        String name = word.toLowerCase(Locale.ROOT);
        return Optional.ofNullable(commands.contains(name) ? "'kv " + name + "'" : replacement(name))
                .map(advice -> "unknown command '" + word + "'; use " + advice);
    }

    /** Returns what to use instead of a command that {@code kv user} lacks, or empty if there is no advice. */
    public static Optional<String> insteadOfUserCommand(String word) {
        return Optional.ofNullable(
                switch (word) {
                    case "passwd" -> ANOTHER_TOKEN;
                    case "grant-role", "revoke-role" -> "'kv user set NAME' with all of its rights";
                    case "delete" -> "'kv user remove NAME'";
                    case "get" -> "'kv user list'";
                    default -> null;
                });
    }

    /**
     * Returns what to use instead of an option that a command of kv lacks, or empty if there is no advice.
     *
     * @param command all its words after "kv", such as "user add"
     */
    public static Optional<String> insteadOfOption(String option, String command) {
        return Optional.ofNullable(
                switch (option) {
                    case "--prefix", "-recurse", "--recurse", "--recursive" -> forPrefix(command);
                    case "--endpoints", "--endpoint", "-http-addr", "--host", "--port" ->
                        "--cluster HOST:PORT,HOST:PORT";
                    case "--cacert", "-ca-file", "--tls" -> "--ca FILE";
                    case "--user" -> OWN_TOKEN;
                    case "--password", "--pass", "--token", "-token" -> forPassword(command);
                    case "--new-user-password", "--interactive" ->
                        command.startsWith("user") ? forPassword(command) : null;
                    case "--no-password" -> command.equals("user add") ? "--no-token" : null;
                    case "-w", "--write-out", "--json" -> "-o json";
                    case "--command-timeout", "--dial-timeout" -> "--timeout TIME";
                    case "--lease" -> "'kv set KEY VALUE --ttl TIME'";
                    case "--keys-only", "-keys" -> "'kv scan PREFIX --keys-only'";
                    case "--count-only" -> "'kv scan PREFIX --count'";
                    case "--rev" -> command.equals("watch") ? "--from" : "'kv get KEY --at REVISION'";
                    default -> null;
                });
    }

    private static String forPassword(String command) {
        return switch (command) {
            case "user add", "user token add" -> NEW_TOKEN;
            case "user set" -> ANOTHER_TOKEN;
            default -> OWN_TOKEN;
        };
    }

    private static String forPrefix(String command) {
        return switch (command) {
            case "get", "mget" -> "'kv scan PREFIX'";
            case "delete" -> "'kv delete-prefix PREFIX'";
            case "scan", "watch", "export", "history", "revert", "delete-prefix" -> "'kv " + command + " PREFIX'";
            default -> null;
        };
    }

    private static String replacement(String name) {
        return switch (name) {
            case "put" -> "'kv set KEY VALUE'";
            case "snapshot", "save", "bgsave" ->
                "'kv backup FILE' to save a backup, 'tenure verify' to check it, and 'tenure restore' to restore it";
            case "endpoint", "ping", "info", "alarm" -> "'kv health' or 'kv status'";
            case "undo", "rollback", "undelete" -> "'kv history' to find the change, and 'kv revert' to undo it";
            case "member" -> "'kv members'";
            case "move-leader" -> "'kv transfer'";
            case "lease", "setex" -> "'kv set KEY VALUE --ttl TIME' or 'kv expire'";
            case "role", "auth", "acl" -> "'kv user'";
            case "keys", "ls", "list" -> "'kv scan PREFIX'";
            case "incr", "incrby", "decr", "decrby" -> "'kv add KEY N'";
            case "del", "rm", "unlink" -> "'kv delete KEY'";
            default -> null;
        };
    }
}
