package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.Condition;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.client.Watch;
import io.tenure.client.members.ChangeOptions;
import io.tenure.client.members.MemberChange;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.HeldKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Calls the asynchronous, binary and observing forms of the SDK's operations on a real node. */
final class SdkFormsTest extends SingleNode {
    private static final ReadOptions QUORUM = ReadOptions.of(ReadMode.QUORUM);

    @Test
    void severalKeysAreWrittenAndReadAsynchronously() {
        long revision =
                client.setAllAsync(Map.of("k/a", "1", "k/b", "2")).join().index();
        List<String> keys = List.of("k/b", "absent", "k/a");
        List<Versioned> found = client.getAllAsync(keys).join();
        assertThat(found).map(each -> each.value().orElse("none")).containsExactly("2", "none", "1");
        assertThat(found.get(0).revision()).isEqualTo(revision);
        assertThat(client.readAllAsync(keys, QUORUM).join()).isEqualTo(found);
        assertThat(client.scanAsync(Scan.of(KeyRange.prefix("k/"))).join().entries())
                .map(KeyEntry::key)
                .containsExactly("k/a", "k/b");
    }

    @Test
    void aTransactionThatAlsoGuardsARangeReportsTheKeyOfItsFailedCondition() {
        long revision = client.set("k", "v").revision();
        Transaction guarded =
                Transaction.when(Condition.absent("k")).unlessWrittenAfter(revision, List.of(KeyRange.prefix("k")));
        assertThat(client.execute(guarded).conflict().orElseThrow().found().value())
                .contains("v");
    }

    @Test
    void binaryKeysAreReadAndDeleted() {
        byte[] first = {-1, 0};
        byte[] second = {-2, 0};
        client.setBytes(first, second);
        client.setBytes(second, first);
        assertThat(client.getBytesAsync(first).join()).contains(second);

        assertThat(client.deleteBytes(first).changed()).isTrue();
        List<Versioned> found =
                client.readAllBytesAsync(List.of(first, second), QUORUM).join();
        assertThat(found.get(0).bytes()).isEmpty();
        assertThat(found.get(1).bytes()).contains(first);

        assertThat(client.deleteBytesAsync(second).join().changed()).isTrue();
        assertThat(client.getBytesAsync(second).join()).isEmpty();
    }

    @Test
    void aTimeToLiveIsSetAndShortenedAsynchronously() {
        client.setExpiringAsync("k", "v", LONG).join();
        assertThat(client.get("k")).contains("v");
        assertThat(client.timeToLive("k").orElseThrow()).isGreaterThan(Duration.ofMinutes(50));
        client.expireAsync("k", Duration.ofMinutes(20)).join();
        assertThat(client.timeToLive("k").orElseThrow()).isBetween(Duration.ofMinutes(10), Duration.ofMinutes(21));
    }

    @Test
    void aTransactionStepReturnsThePreviousValueOnlyIfAsked() {
        client.set("k", "1");
        assertThat(previous(Step.set("k", "2"))).isEmpty();
        assertThat(previous(Step.set("k", "3").returningPrevious())).contains("2");
    }

    private Optional<String> previous(Step step) {
        return client.execute(Transaction.of(step)).steps().get(0).previous().flatMap(Versioned::value);
    }

    @Test
    void anObserverSeesTheLeaderAndItsResignation() {
        Election election = new Election(keepAlive(client, LONG), "leader");
        HeldKey held = election.campaign("sam");
        Watch observer = election.observe();
        assertThat(nextChange(observer).value()).isEqualTo("sam");
        held.close();
        assertThat(nextChange(observer).isDeleted()).isTrue();
    }

    private static KeyEntry nextChange(Watch watch) {
        List<KeyEntry> entries;
        do {
            entries = watch.next().entries();
        } while (entries.isEmpty());
        return entries.get(0);
    }

    @Test
    void aMemberChangeReportsWhatItWaitsFor() {
        List<String> reports = new ArrayList<>();
        client.changeMembers(MemberChange.update(0).withRegion("eu"), ChangeOptions.DEFAULT.withProgress(reports::add));
        assertThat(reports).isNotEmpty().noneMatch(String::isBlank);
    }
}
