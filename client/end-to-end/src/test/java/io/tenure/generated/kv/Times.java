package io.tenure.generated.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.generated.Run;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/** Draws the ways to type a duration or a past state. */
final class Times {
    record State(String text, long revision) {}

    private Times() {}

    /** The duration must be whole hours. */
    static String drawDuration(Arguments draw, long millis) {
        long hours = millis / 3_600_000;
        return draw.pick(List.of(
                millis + "ms",
                millis / 1000 + "s",
                millis / 60_000 + "m",
                hours + "h",
                hours - 1 + ".5h30m",
                hours - 1 + " h 60 min",
                hours % 24 == 0 ? hours / 24 + "d" : hours - 1 + "h20m1200s1200000ms",
                (hours - 1) / 24 + "d" + ((hours - 1) % 24 + 1) + "h"));
    }

    /** Each node has its own times, so only in a cluster of one does a time certainly mean one revision. */
    static State drawState(Run run, long revision, long latest) {
        State plain = new State(Long.toString(revision), revision);
        if (run.cluster().size() > 1
                || revision <= run.historyStart()
                || revision > run.present()
                || run.draw().oneIn(3)) {
            return plain;
        }
        TenureClient root = run.cluster().sdk(User.ROOT);
        Optional<KeyChange> change = root.history(KeyRange.all()).after(run.historyStart()).until(revision).stream()
                .findFirst();
        if (change.flatMap(KeyChange::time).isEmpty()) {
            return plain;
        }
        Instant time = change.get().time().orElseThrow();
        long found;
        try {
            found = root.at(time).revision();
        } catch (HistoryUnavailableException nearARestart) {
            return plain;
        }
        assertThat(found)
                .as("the revision at the time of %s", change)
                .isGreaterThanOrEqualTo(change.get().revision());
        List<String> forms = List.of(
                time.toString(),
                time.atOffset(ZoneOffset.ofHoursMinutes(5, 30)).toString(),
                time.atOffset(ZoneOffset.ofHours(-8))
                        .toString()
                        .replace('T', ' ')
                        .replace("-08:00", " -0800 PST"),
                time.toString().replace('.', ',').replace("Z", " UTC"),
                "@" + time.toEpochMilli(),
                "@" + BigDecimal.valueOf(time.toEpochMilli(), 3));
        return found < revision || found > latest ? plain : new State(run.draw().pick(forms), found);
    }
}
