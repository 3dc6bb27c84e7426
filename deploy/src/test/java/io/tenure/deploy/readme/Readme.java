package io.tenure.deploy.readme;

import io.tenure.manual.Markdown;
import io.tenure.manual.Repository;
import java.util.List;
import java.util.stream.Stream;

/** The pages of the manual, and the commands that they show. */
public final class Readme {
    private Readme() {}

    static List<String> pages() {
        return Repository.files("(README|bench/README|docs/.*|deploy/.*README)\\.md");
    }

    static Markdown read() {
        return read("README.md");
    }

    public static Markdown read(String file) {
        return new Markdown(Repository.read(file));
    }

    /** Returns the lines of sh blocks, and any other code that begins like one of the project's commands. */
    static List<String> commands(String file) {
        Markdown page = read(file);
        Stream<String> inBlocks = page.blocks().stream()
                .flatMap(block -> block.code()
                        .replace("\\\n", "")
                        .lines()
                        .map(String::strip)
                        .filter(line -> block.language().equals("sh") || isOurs(line)));
        return Stream.concat(inBlocks, page.codeSpans().stream().filter(Readme::isOurs))
                .toList();
    }

    private static boolean isOurs(String text) {
        return text.startsWith("java -jar ") || text.matches("[a-z]+/\\S*\\.sh\\b.*");
    }
}
