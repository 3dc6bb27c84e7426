package io.tenure.cli.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class SelectionTest {
    private static final Predicate<Set<String>> NONE_IS_BAD =
            files -> files.stream().noneMatch(name -> name.contains("bad"));

    @Test
    void onlyTheFilesThatFailAreLeftOut() throws IOException {
        assertThat(select(Set.of("a", "bad1"), Set.of("b", "bad2", "c"), NONE_IS_BAD))
                .contains(Set.of("a", "b", "c"));
    }

    @Test
    void aReplacementWinsAConflictWithAHeldFile() throws IOException {
        assertThat(select(Set.of("old"), Set.of("new"), files -> files.size() < 2))
                .contains(Set.of("new"));
    }

    @Test
    void theCheckMayRefuseAnEmptyList() throws IOException {
        Predicate<Set<String>> check = NONE_IS_BAD.and(files -> !files.isEmpty());
        assertThat(select(Set.of("a"), Set.of("b", "bad"), check)).contains(Set.of("a", "b"));
        assertThat(select(Set.of("bad"), Set.of("b"), check)).contains(Set.of("b"));
    }

    @Test
    void aServiceLosesItsLastFileOnlyIfThatBlocksAnotherChange() throws IOException {
        assertThat(select(Set.of("api/bad"), Set.of(), NONE_IS_BAD)).isEmpty();
        assertThat(select(Set.of("api/bad"), Set.of("db/bad"), NONE_IS_BAD)).isEmpty();
        assertThat(select(Set.of("api/bad"), Set.of("web/old"), Set.of(), NONE_IS_BAD))
                .contains(Set.of());
        for (Predicate<Set<String>> check : List.of(NONE_IS_BAD, NONE_IS_BAD.and(files -> !files.isEmpty()))) {
            assertThat(select(Set.of("api/bad", "db/a"), Set.of("web/a"), check))
                    .contains(Set.of("db/a", "web/a"));
        }
    }

    @Test
    void aDeletedFileStaysOnlyIfAllItsReplacementsFail() throws IOException {
        Set<String> deleted = Set.of("api/old", "db/old", "web/old");
        Set<String> added = Set.of("api/bad", "web/bad", "web/a");
        for (Predicate<Set<String>> check : List.of(NONE_IS_BAD, NONE_IS_BAD.and(files -> !files.isEmpty()))) {
            assertThat(select(Set.of(), deleted, added, check)).contains(Set.of("api/old", "web/a"));
        }
    }

    @Test
    void aDeletionDoesNotEmptyItsOwnService() throws IOException {
        assertThat(select(Set.of("api/bad1", "api/bad2"), Set.of("api/bad3"), Set.of(), NONE_IS_BAD))
                .isEmpty();
    }

    @Test
    void anOutageOfDnsEmptiesNoService() throws IOException {
        assertThat(select(Set.of("api/bad", "db/bad"), Set.of("web/a"), NONE_IS_BAD))
                .isEmpty();
        assertThat(selectLive(Set.of("api/bad", "db/bad"), Set.of("web/a"), NONE_IS_BAD))
                .isEmpty();
        assertThat(selectLive(Set.of("api/bad"), Set.of("nginx.conf"), NONE_IS_BAD))
                .isEmpty();
    }

    @Test
    void aLiveRegistrationThatGoesBadBlocksNoOtherService() throws IOException {
        assertThat(selectLive(Set.of("api/bad", "web/a"), Set.of("web/b"), NONE_IS_BAD))
                .contains(Set.of("web/a", "web/b"));
        assertThat(selectLive(Set.of("api/bad", "web/a"), Set.of("web/bad"), NONE_IS_BAD))
                .isEmpty();
    }

    @Test
    void aCorrectionPassesWhileAnotherServiceKeepsItsLastGoodValue() throws IOException {
        Set<String> both = Set.of("api/corrected", "web/typo");
        Selection.Check check = choice -> !choice.kept().contains("api/corrected") && !choice.follows("web/typo");
        assertThat(new Selection(both, both, Set.of(), Set.of(), both, check).find())
                .contains(new Choice(Set.of("web/typo"), Set.of()));
    }

    @Test
    void aConfigurationThatConflictsWithWorkingBackendsIsRejected() throws IOException {
        Predicate<Set<String>> check = files -> !files.containsAll(Set.of("nginx.conf", "api/a"));
        assertThat(selectLive(Set.of("api/a", "web/a"), Set.of("nginx.conf"), check))
                .isEmpty();
    }

    @Test
    void aTypoOfANewServiceBlocksNoOther() throws IOException {
        assertThat(select(Set.of(), Set.of("db/bad", "web/a"), NONE_IS_BAD)).contains(Set.of("web/a"));
    }

    private static Optional<Set<String>> select(Set<String> held, Set<String> added, Predicate<Set<String>> check)
            throws IOException {
        return select(held, Set.of(), added, check);
    }

    /** Returns the files after the switch. Before it, there are the held ones, and those whose key was just deleted. */
    private static Optional<Set<String>> select(
            Set<String> held, Set<String> deleted, Set<String> added, Predicate<Set<String>> check) throws IOException {
        Set<String> shown = new HashSet<>(held);
        shown.addAll(deleted);
        Set<String> differing = new HashSet<>(shown);
        differing.addAll(added);
        return new Selection(added, differing, held, shown, shown, choice -> check.test(files(added, choice)))
                .find()
                .map(choice -> files(added, choice));
    }

    /** All files have keys here, and those in a directory are registrations. */
    private static Optional<Set<String>> selectLive(
            Set<String> shown, Set<String> written, Predicate<Set<String>> check) throws IOException {
        Set<String> keys = new HashSet<>(shown);
        keys.addAll(written);
        Set<String> live = new HashSet<>(keys);
        live.removeIf(name -> !name.contains("/"));
        return new Selection(live, written, Set.of(), Set.of(), shown, choice -> check.test(files(keys, choice)))
                .find()
                .map(choice -> files(keys, choice));
    }

    private static Set<String> files(Set<String> keys, Choice choice) {
        Set<String> files = new HashSet<>(keys);
        files.removeAll(choice.omitted());
        files.addAll(choice.kept());
        return files;
    }
}
