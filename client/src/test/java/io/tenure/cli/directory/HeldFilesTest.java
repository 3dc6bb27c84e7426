package io.tenure.cli.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Drives the rule as an export does, in virtual time. Names that begin with "bad" fail the check. */
final class HeldFilesTest {
    private static final Duration PERIOD = Duration.ofSeconds(20);

    private final Set<String> keys = new HashSet<>();
    private final Set<String> files = new HashSet<>();
    private HeldFiles holds = new HeldFiles(PERIOD, Set.of());
    private long nowNanos = Long.MAX_VALUE - 1;

    @Test
    void upToHalfOfADirectoryLeavesAfterOnePeriod() {
        register("a", "b", "c", "d");
        expire("a", "b");
        assertThat(after(19)).hasSize(4);
        assertThat(after(1)).containsOnly("c", "d");
    }

    @Test
    void keysThatExpireAndReturnOneAfterAnotherNeverLoseTheirFiles() {
        register("a", "b", "c", "d");
        for (String name : List.of("a", "b", "c", "d")) {
            expire(name);
            after(5);
        }
        assertThat(after(3600)).hasSize(4);
        for (String name : List.of("a", "b", "c")) {
            register(name);
            assertThat(after(5)).hasSize(4);
        }
        assertThat(after(10)).containsOnly("a", "b", "c");
    }

    @Test
    void aSurvivorAndOtherDirectoriesDoNotOutweighAMajority() {
        register("web/a", "web/b", "web/c", "db/a", "db/b", "db/c");
        expire("web/a", "web/b", "db/a");
        assertThat(after(3600)).containsOnly("web/a", "web/b", "web/c", "db/b", "db/c");
    }

    @Test
    void aRollingReplacementBySigtermAppliesAtOnce() {
        register("a", "b");
        for (String name : List.of("a", "b")) {
            delete(name);
            assertThat(files).isEqualTo(keys);
            register(name + "2");
        }
        delete("a2");
        delete("b2");
        assertThat(files).isEmpty();
    }

    @Test
    void aRollingReplacementByKillLeavesNoFileBehind() {
        register("a", "b", "c");
        for (String name : List.of("a", "b", "c")) {
            register(name + "2");
            expire(name);
            after(1);
        }
        assertThat(after(20)).containsOnly("a2", "b2", "c2");
    }

    @Test
    void aCrashLoopUnderNewNamesLeavesNoFileBehind() {
        for (int crash = 0; crash < 10; crash++) {
            register("a" + crash);
            after(15);
            expire("a" + crash);
        }
        register("b");
        assertThat(after(20)).containsOnly("b");
    }

    @Test
    void aRegistrationThatFailsTheCheckIsNeitherAReplacementNorHeld() {
        register("a");
        expire("a");
        register("bad");
        assertThat(after(3600)).containsOnly("a");
        expire("bad");
        assertThat(files).containsOnly("a");
    }

    @Test
    void aRejectedRegistrationDoesNotShortenThePeriod() {
        register("a", "b");
        expire("a", "b");
        register("bad");
        after(19);
        register("a");
        assertThat(after(19)).containsOnly("a", "b");
    }

    @Test
    void anOutageOrARestartBeginsThePeriodAgain() {
        register("a", "b");
        expire("a");
        after(19);
        holds.onOutage(nowNanos);
        after(19);
        holds = new HeldFiles(PERIOD, files);
        publish();
        assertThat(after(19)).containsOnly("a", "b");
        assertThat(after(1)).containsOnly("b");
    }

    private void register(String... names) {
        keys.addAll(List.of(names));
        publish();
    }

    private void expire(String... names) {
        for (String name : names) {
            keys.remove(name);
            holds.onExpired(name);
            publish();
        }
    }

    private void delete(String name) {
        keys.remove(name);
        holds.onDeleted(name);
        publish();
    }

    private Set<String> after(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            if (holds.isReleaseDue(nowNanos)) {
                publish();
            }
        }
        return files;
    }

    private void publish() {
        Set<String> held =
                holds.update(keys, files::contains, name -> files.contains(name) && !keys.contains(name), nowNanos);
        files.clear();
        files.addAll(held);
        keys.stream().filter(name -> !name.startsWith("bad")).forEach(files::add);
        holds.onSwitched(files::contains, nowNanos);
        assertThat(holds.isReleaseDue(nowNanos)).isFalse();
    }
}
