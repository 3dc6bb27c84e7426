package io.tenure.bench.fault.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.fault.etcd.EtcdLock.Holding;
import io.tenure.bench.fault.etcd.EtcdWatcher.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checks of the etcd clients find the faults that they look for. */
final class EtcdChecksTest {
    private static final Change PUT = new Change(3, "k", "v");
    private static final Change DELETE = new Change(5, "k", null);

    @Test
    void aMissingARepeatedAndAReorderedEventAreViolations() {
        assertThat(differences(PUT, DELETE)).isEmpty();
        assertThat(differences(DELETE)).hasSize(1);
        assertThat(differences(PUT, PUT, DELETE)).hasSize(1);
        assertThat(differences(DELETE, PUT)).hasSize(1);
    }

    @Test
    void twoHoldersAtOnceAreAViolation() {
        Holding first = new Holding(10, 0, 5_000_000);

        assertThat(EtcdLock.overlaps(List.of(new Holding(11, 5_000_000, 9_000_000), first)))
                .isEmpty();
        assertThat(EtcdLock.overlaps(List.of(new Holding(11, 3_000_000, 9_000_000), first)))
                .containsExactly("the leases a and b both held the etcd lock for 2 ms");
    }

    private static List<String> differences(Change... received) {
        EtcdWatcher.Run run = new EtcdWatcher.Run(2);
        run.changes.addAll(List.of(received));
        run.last = 6;
        return EtcdWatcher.differences(
                List.of(run), List.of(new Change(1, "k", "old"), PUT, DELETE, new Change(7, "k", "new")));
    }
}
