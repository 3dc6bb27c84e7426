package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every relative link in a Markdown file leads to a file of the repository, and to a heading if it names one. */
@Tag("rules")
final class LinksTest {
    private static final Pattern PAGE = Pattern.compile("docs/[\\w/-]+\\.md(#[\\w-]+)?");

    @Test
    void allRelativeLinksResolve() {
        List<String> pages = Repository.files(".*\\.md");
        List<String> broken = new ArrayList<>();
        for (String page : pages) {
            for (String link : new Markdown(Repository.read(page)).links()) {
                if (!resolves(page, link)) {
                    broken.add(page + ": " + link);
                }
            }
        }

        assertThat(pages).contains("README.md", "docs/failures.md");
        assertThat(broken).as("broken links").isEmpty();
    }

    @Test
    void everyPageThatAMessageNamesExists() {
        List<String> links = ProductTexts.ALL.literals().stream()
                .flatMap(text -> PAGE.matcher(text.content()).results())
                .map(MatchResult::group)
                .toList();
        assertThat(links).contains("docs/backup.md#restore-a-backup", "docs/backup.md#recover-from-a-survivor");
        assertThat(links).allMatch(link -> resolves("README.md", link));
    }

    @Test
    void everyPageThatAScriptOrSettingsFileNamesExists() {
        List<String> links =
                Repository.files("(deploy|bench|client/examples)/.*\\.(sh|yaml|txt|service|py|go|mjs)").stream()
                        .flatMap(file -> PAGE.matcher(Repository.read(file)).results())
                        .map(MatchResult::group)
                        .toList();

        assertThat(links).contains("docs/failures.md#if-a-member-differs", "docs/members.md#rollback");
        assertThat(links).allMatch(link -> resolves("README.md", link));
    }

    @Test
    void aMissingFileOrHeadingIsABrokenLink() {
        assertThat(resolves("docs/failures.md", "../README.md")).isTrue();
        assertThat(resolves("docs/failures.md", "#a-node-is-down")).isTrue();
        assertThat(resolves("README.md", "docs/failures.md#a-node-is-down")).isTrue();
        assertThat(resolves("docs/failures.md", "README.txt")).isFalse();
        assertThat(resolves("docs/failures.md", "#no-such-heading")).isFalse();
        assertThat(resolves("README.md", "docs/failures.md#no-such-heading")).isFalse();
        assertThat(resolves("README.md", "..")).isFalse();
    }

    @Test
    void linksAndAnchorsFollowGitHubsRules() {
        Markdown page = new Markdown("""
                # 1.4 The `dump.txt` file: [why](a.md#b)?
                ## Read & write_mode
                ## Limits
                ## Limits ##
                <a id="own"></a> ![chart](c.png "title") `[code](no.md)`
                ```sh
                # a comment, [code](no.md)
                ```
                [name]: d.md
                """);

        assertThat(page.links()).containsExactly("a.md#b", "c.png", "d.md");
        assertThat(page.anchors())
                .containsExactlyInAnyOrder("14-the-dumptxt-file-why", "read--write_mode", "limits", "limits-1", "own");
    }

    private static boolean resolves(String page, String link) {
        URI uri = URI.create(link);
        if (uri.isAbsolute()) {
            return true;
        }
        Path source = Repository.ROOT.resolve(page);
        Path target = uri.getPath().isEmpty()
                ? source
                : source.resolveSibling(uri.getPath()).normalize();
        if (!target.startsWith(Repository.ROOT) || !Files.exists(target)) {
            return false;
        }
        if (uri.getFragment() == null) {
            return true;
        }
        String name = Repository.ROOT.relativize(target).toString();
        return name.endsWith(".md")
                ? new Markdown(Repository.read(name)).anchors().contains(uri.getFragment())
                : uri.getFragment().matches("L\\d+(-L\\d+)?");
    }
}
