package io.tenure.deploy.readme;

import io.tenure.bench.Bench;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Checks that command lines name existing files and options. It caches the help text of each Java program. */
final class CommandLines {
    /** Third-party programs and shell keywords, which are not checked. */
    private static final Set<String> FOREIGN = Set.of("""
            apt awk cat cd cmp cp curl docker done etcdctl etcdutl export for git grep gunzip helm install keytool kill
            kubectl ln micromamba mkdir mvn openssl patronictl printf rclone realpath redis-cli rm sh sha256sum ssh
            systemctl tail tar touch umask unset until useradd""".split("\\s"));

    /** Folders that exist once a cluster has been set up, and the prefixes of the keys in examples. */
    private static final Pattern DATA = Pattern.compile("(assignment|data|certs|app|config|user|hosts|web)/");

    /** As in a shell, text in quotes belongs to one word. */
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|\\S)+");

    private final Path scratch;
    private final String java;
    private final CommandLine bench = Bench.commandLine();
    private final Map<List<String>, String> helps = new HashMap<>();

    /** {@code directory} is for temporary files. */
    CommandLines(Path directory) throws IOException, InterruptedException {
        java = ClassArchive.javaHome(directory, ClassArchive.values()) + "/bin/java";
        scratch = directory.resolve("out");
    }

    /**
     * Returns the error in a command line, or an empty string if it is valid. Leading variable assignments are ignored.
     */
    String problem(String typed) throws IOException, InterruptedException {
        String line = typed.replaceFirst("^([A-Z_]+=(\"[^\"]*\"|\\S*) )+", "")
                .replaceFirst("^\\w+=\\$\\((.*)\\)$", "$1")
                .replaceFirst("^sudo (-u \\w+ )?", "")
                // The launchers of the release archive run these jars.
                .replaceFirst("^(\\S*bin/)?tenure ", "java -jar node/target/node.jar ")
                .replaceFirst("^(\\S*bin/)?kv ", "java -jar client/target/kv.jar ")
                .replaceFirst("^java -cp lib/kv[.]jar ", "java -cp client/target/kv.jar ");
        List<String> words = WORD.matcher(line.replaceAll("[\\[\\]|]", " "))
                .results()
                .map(MatchResult::group)
                .toList();
        boolean isDefinition = words.get(0).matches("\\w+(=\\$!|\\(\\))");
        if (isDefinition || FOREIGN.contains(words.get(0))) {
            return "";
        }
        if (line.startsWith("java -cp ")) {
            return Files.exists(Repository.ROOT.resolve(words.get(2))) ? "" : "there is no file " + words.get(2);
        }
        boolean isJar = line.startsWith("java -jar ");
        List<String> program = words.subList(0, isJar ? 3 : 1);
        Path file = Repository.ROOT.resolve(program.get(program.size() - 1));
        if (!Files.isRegularFile(file) || (!isJar && !Files.isExecutable(file))) {
            return "there is no program " + file;
        }
        return problem(program, words.subList(program.size(), words.size()));
    }

    private String problem(List<String> program, List<String> arguments) throws IOException, InterruptedException {
        String help = "";
        for (String argument : arguments) {
            if (argument.equals("--")) {
                break; // The rest is text, or another program's command line.
            }
            if (help.isEmpty()) {
                help = help(program, arguments);
            }
            if (argument.startsWith("-") && !mentions(help, argument)) {
                return "no option " + argument + " in: " + help;
            }
            // An absolute path names a file on the reader's machine.
            boolean isInRepository = argument.contains("/")
                    && !argument.startsWith("/")
                    && !argument.matches("'.* .*'") // This is another program's command line.
                    && !DATA.matcher(argument).lookingAt();
            if (isInRepository && !Files.exists(Repository.ROOT.resolve(argument))) {
                return "there is no file " + argument;
            }
        }
        return "";
    }

    /** Returns the help of the program, and of each subcommand that the first arguments name. */
    private String help(List<String> program, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(program);
        String latest = helpOf(program);
        StringBuilder help = new StringBuilder(latest);
        for (String argument : arguments) {
            Pattern listed = Pattern.compile("(?m)^  " + Pattern.quote(argument) + "(\\s|$)");
            if (argument.startsWith("-") || !listed.matcher(latest).find()) {
                break;
            }
            command.add(argument);
            latest = helpOf(List.copyOf(command));
            help.append(latest);
        }
        return help.toString();
    }

    /** A script is read and not run, because it lists its options at the top and might start a build. */
    private String helpOf(List<String> command) throws IOException, InterruptedException {
        if (command.get(0).endsWith(".sh")) {
            return Files.readString(Repository.ROOT.resolve(command.get(0)));
        }
        if (command.size() > 3 && command.get(2).equals("bench/target/bench.jar")) {
            // A JVM for each of its many commands would be slow.
            CommandLine named = bench;
            for (String word : command.subList(3, command.size())) {
                named = named.getSubcommands().getOrDefault(word, named);
            }
            return named.getUsageMessage(CommandLine.Help.Ansi.OFF);
        }
        if (!helps.containsKey(command)) {
            List<String> question = new ArrayList<>(command);
            if (command.get(0).equals("java")) {
                question.set(0, java);
            }
            question.add("--help");
            helps.put(command, Shell.run(Repository.ROOT, scratch, question).output());
        }
        return helps.get(command);
    }

    private static boolean mentions(String help, String option) {
        return Pattern.compile("(?<![\\w-])" + Pattern.quote(option) + "(?![\\w-])")
                .matcher(help)
                .find();
    }
}
