package io.tenure.cli.security;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.terminal.CommandHints;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Users;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.client.security.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv user} and its subcommands. */
@Command(
        name = "user",
        description = {
            "List, add, change or remove users and their tokens.",
            "These commands need the root certificate or the admin role. Without a command, it lists the users."
        },
        subcommands = {
            UserCommand.Add.class,
            UserCommand.ListAll.class,
            UserCommand.SetRights.class,
            UserCommand.Remove.class,
            UserCommand.Tokens.class
        },
        commandListHeading = "%nCommands:%n",
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  kv user add alice --write app/ --token-out alice.token",
            "  kv user list",
            "  kv help user token add"
        })
public final class UserCommand extends Subcommand {
    private static final String TOKEN_OUT =
            "Write the token to this new file, which only you can read, instead of printing it.";

    @Override
    public Integer call() {
        return list(kv);
    }

    private static int list(Invocation kv) {
        List<User> users = kv.client().users().list();
        if (kv.format() == Format.TEXT) {
            Answers.printRows(kv.out(), UserTable.rows(users));
            return ExitCode.DONE;
        }
        Answers.printJson(kv.out(), json -> {
            json.writeArrayPropertyStart("users");
            for (User user : users) {
                json.writeStartObject();
                UserTable.write(json, user);
                json.writeEndObject();
            }
            json.writeEndArray();
        });
        return ExitCode.DONE;
    }

    @Command(name = "list", description = "List the users, their rights, and the IDs of their tokens.")
    static final class ListAll implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() {
            return list((Invocation) spec.root().userObject());
        }
    }

    /** The options that describe a user's rights. */
    static final class RightsOptions {
        @Option(
                names = "--read",
                paramLabel = "PREFIX",
                description =
                        "Allow reading the keys with this prefix. Repeat it for more prefixes; '' covers all keys.")
        private List<String> read = new ArrayList<>();

        @Option(
                names = "--write",
                paramLabel = "PREFIX",
                description = "Allow writing and reading the keys with this prefix. Repeat it for more prefixes.")
        private List<String> write = new ArrayList<>();

        @Option(names = "--monitor", description = "Allow seeing metrics, slow writes and members.")
        private boolean monitor;

        @Option(names = "--scripts", description = "Allow running Lua scripts on the Redis ports.")
        private boolean scripts;

        @Option(
                names = "--admin",
                description = "Allow everything, including backups and changes of users and members.")
        private boolean admin;

        Rights rights(Invocation kv) {
            read.forEach(prefix -> warnIfMisleading(kv, "--read", prefix));
            write.forEach(prefix -> warnIfMisleading(kv, "--write", prefix));
            return new Rights(read, write, monitor, admin, scripts);
        }

        private static void warnIfMisleading(Invocation kv, String option, String prefix) {
            String quoted = KeyAnswers.quote(prefix);
            if (prefix.endsWith("*")) {
                kv.err().println("kv: the * in " + quoted + " is not a wildcard; it matches only a literal *");
            }
            if (prefix.contains(",")) {
                kv.err()
                        .println("kv: the comma in " + quoted + " is part of the prefix; for several prefixes, repeat "
                                + option);
            }
        }
    }

    /** A change of one user. */
    @Command(footerHeading = Subcommand.EXAMPLES)
    abstract static class Change implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Parameters(index = "0", paramLabel = "NAME", description = "The user's name.")
        String name;

        final Invocation kv() {
            return (Invocation) spec.root().userObject();
        }

        final ParameterException usageError(String message) {
            return new ParameterException(spec.commandLine(), message);
        }

        final int print(User user) {
            kv().recordWrite(true);
            if (kv().format() == Format.TEXT) {
                Answers.printRows(kv().out(), UserTable.rows(List.of(user)));
            } else {
                printJson("done", json -> UserTable.write(json, user));
            }
            return ExitCode.DONE;
        }

        final int printRemoved(String what) {
            kv().recordWrite(true);
            if (kv().format() == Format.TEXT) {
                kv().out().println("removed " + what);
            } else {
                printJson("done", json -> json.writeStringProperty("name", name));
            }
            return ExitCode.DONE;
        }

        /**
         * Reports that there is nothing to remove. This is a failure, so that a mistyped name does not look like a
         * successful revocation.
         */
        final int nothingToRemove(String reason) {
            kv().err().println("kv: nothing was removed, because " + reason);
            return ExitCode.CONDITION_FAILED;
        }

        private void printJson(String outcome, Answers.Fields fields) {
            Answers.printJson(kv().out(), json -> {
                json.writeStringProperty("outcome", outcome);
                fields.write(json);
            });
        }

        /**
         * Draws a token and has {@code grant} give it to the user. The token is withheld only if the cluster certainly
         * lacks it.
         *
         * @param file null to print the token
         */
        final int issueToken(String file, BiFunction<Users, Token, User> grant) throws IOException {
            if (kv().credentialOptions().namesMissingTokenFile()) {
                throw usageError(
                        "--token-file names your own token, and that file does not exist; to save the new token, use --token-out");
            }
            Users users = kv().client().users();
            Token token = Token.generate();
            Path saved = file == null ? null : TokenFile.create(file, token);
            User user;
            try {
                user = grant.apply(users, token);
            } catch (OutcomeUnknownException e) {
                printToken("unknown", token, file, json -> json.writeStringProperty("name", name));
                kv().printError(e.getMessage() + " Keep the token" + (file == null ? "" : " in " + file)
                        + ": it is valid if 'kv user list' shows its ID, " + token.id());
                return ExitCode.UNKNOWN;
            } catch (InvalidRequestException | NotDoneException e) {
                if (saved != null) {
                    Files.deleteIfExists(saved);
                }
                throw e;
            }
            kv().recordWrite(true);
            printToken("done", token, file, json -> UserTable.write(json, user));
            if (file == null && !kv().out().isWritable()) {
                kv().err()
                        .println("kv: the new token could not be printed; revoke it with 'kv user token remove " + name
                                + " " + token.id() + "', and add another");
                return ExitCode.UNKNOWN;
            }
            kv().err()
                    .println("kv: user " + name + " has a new token with ID " + token.id()
                            + (file == null
                                    ? "; store it now, because it cannot be shown again"
                                    : ", saved in " + file));
            return ExitCode.DONE;
        }

        private void printToken(String outcome, Token token, String file, Answers.Fields user) {
            if (kv().format() == Format.JSON) {
                printJson(outcome, json -> {
                    user.write(json);
                    json.writeStringProperty("tokenId", token.id());
                    json.writeStringProperty(
                            file == null ? "token" : "tokenFile", file == null ? token.secret() : file);
                });
            } else if (file == null) {
                kv().out().println(token.secret());
            }
        }
    }

    @Command(
            name = "add",
            description = {
                "Create a user, and print its token once.",
                "Standard output has only the token. A name has up to 64 lowercase letters, digits, dots, hyphens and underscores."
            },
            footer = {
                "  kv user add alice --read app/ --write app/sessions/ --token-out alice.token",
                "  kv user add grafana --monitor > grafana.token",
                "  kv user add bob --admin --no-token"
            })
    static final class Add extends Change {
        @Mixin
        private RightsOptions options;

        @Option(names = "--token-out", paramLabel = "FILE", description = TOKEN_OUT)
        private String file;

        @Option(
                names = "--no-token",
                description = "Create no token, for a user that has a certificate from 'tenure certs --user'.")
        private boolean hasNoToken;

        @Override
        public Integer call() throws IOException {
            if (name.contains(":")) {
                throw usageError("a user name has no colon; in place of NAME:PASSWORD, use " + CommandHints.NEW_TOKEN);
            }
            if (hasNoToken && file != null) {
                throw usageError("--no-token cannot be combined with --token-out");
            }
            Rights rights = options.rights(kv());
            return hasNoToken
                    ? print(kv().client().users().add(name, rights))
                    : issueToken(file, (users, token) -> users.add(name, rights, token));
        }
    }

    @Command(
            name = "set",
            description = {
                "Replace all rights of a user.",
                "The user loses every right that you do not give again. It keeps its tokens."
            },
            footer = {"  kv user set alice --write app/ --monitor", "  kv user set alice --no-rights"})
    static final class SetRights extends Change {
        @Mixin
        private RightsOptions options;

        @Option(names = "--no-rights", description = "Remove all rights.")
        private boolean hasNoRights;

        @Override
        public Integer call() {
            Rights rights = options.rights(kv());
            if (rights.equals(Rights.NONE) != hasNoRights) {
                throw usageError(
                        "give either --no-rights, or at least one of --read, --write, --scripts, --monitor and --admin");
            }
            return print(kv().client().users().setRights(name, rights));
        }
    }

    @Command(
            name = "remove",
            description = {"Remove a user, and close its connections.", "The exit code is 4 if there is no such user."},
            footer = "  kv user remove alice")
    static final class Remove extends Change {
        @Override
        public Integer call() {
            if (!kv().client().users().remove(name)) {
                return nothingToRemove("there is no user " + name);
            }
            kv().err()
                    .println("kv: any certificate of " + name + " works again if you add another user with that name");
            return printRemoved("user " + name);
        }
    }

    @Command(
            name = "token",
            description = {
                "Add or remove a token of a user.",
                "A user can have two tokens, so that you can deploy a new one before you remove the old one."
            },
            subcommands = {AddToken.class, RemoveToken.class},
            synopsisSubcommandLabel = "COMMAND",
            commandListHeading = "%nCommands:%n")
    static final class Tokens implements Callable<Integer> {
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() {
            throw new ParameterException(spec.commandLine(), "a command is required: add, remove");
        }
    }

    @Command(
            name = "add",
            description = {
                "Give a user another token, and print it once.",
                "The first token for root creates that user, as an administrator."
            },
            footer = "  kv user token add alice --token-out alice-new.token")
    static final class AddToken extends Change {
        @Option(names = "--token-out", paramLabel = "FILE", description = TOKEN_OUT)
        private String file;

        @Override
        public Integer call() throws IOException {
            return issueToken(file, (users, token) -> users.addToken(name, token));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Revoke a token, and close its connections.",
                "The exit code is 4 if there is no such user or token."
            },
            footer = {"  kv user token remove alice", "  kv user token remove alice 3f9a01c2"})
    static final class RemoveToken extends Change {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ID",
                description = "The token's ID, as 'kv user list' shows it (default: the older of two tokens).")
        private String id;

        @Override
        public Integer call() {
            Users users = kv().client().users();
            List<String> ids = users.get(name).map(User::tokenIds).orElse(null);
            if (ids == null || ids.isEmpty()) {
                return nothingToRemove(ids == null ? "there is no user " + name : "user " + name + " has no token");
            }
            if (id == null && ids.size() == 1) {
                // Otherwise, repeating the last step of a rotation would revoke the new token.
                throw usageError("user " + name + " has only one token; to revoke it, run 'kv user token remove " + name
                        + " " + ids.get(0) + "'");
            }
            String chosen = id == null ? ids.get(0) : id;
            return users.removeToken(name, chosen)
                    ? printRemoved("token " + chosen + " of user " + name)
                    : nothingToRemove("user " + name + " has no token with ID " + chosen);
        }
    }
}
