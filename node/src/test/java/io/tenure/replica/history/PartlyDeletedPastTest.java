package io.tenure.replica.history;

import static io.tenure.api.etcd.service.EtcdMessages.delete;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.range;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the revisions of a deletion that has taken several log entries. */
final class PartlyDeletedPastTest {
    private static final int KEYS = 1_500;
    private static final String LIMITS = "limits: {valueBytesMax: 600 KiB}";
    private static final CallOptions CALL = CallOptions.NONE.withTimeout(Await.TIMEOUT);
    private static final Scan ALL = Scan.of(KeyRange.prefix("k/")).keysOnly();

    @TempDir
    Path directory;

    /** The revisions with all keys, and with none. */
    private long before;

    private long after;

    private static String key(int number) {
        return "k/" + (10_000 + number) + "x".repeat(1_000);
    }

    private static void awaitTimeSample(TenureClient client) {
        // Only a revision after a time sample is read from the ring.
        Await.until(
                "a time sample",
                () -> client
                        .history(KeyRange.key("z"))
                        .until(client.set("z", "v").index())
                        .stream()
                        .findFirst()
                        .orElseThrow()
                        .time(),
                Optional::isPresent);
    }

    private void fillAndDelete(TenureClient client) {
        awaitTimeSample(client);
        for (int first = 0; first < KEYS; first += 500) {
            Step[] fill = IntStream.range(first, first + 500)
                    .mapToObj(i -> Step.set(key(i), "v"))
                    .toArray(Step[]::new);
            before = client.execute(Transaction.of(fill)).index();
        }
        client.deleteAll(KeyRange.prefix("k/"));
        after = client.history(KeyRange.key(key(KEYS - 1))).stream()
                .findFirst()
                .orElseThrow()
                .revision();
        assertThat(after).isGreaterThan(before + 3);
    }

    private void checkNativeReads(ClusterWithPorts cluster) throws IOException {
        TenureClient client = cluster.client();
        assertThat(client.at(before + 1).scanAll(ALL)).hasSize(KEYS);
        assertThat(client.at(after).scanAll(ALL)).isEmpty();
        for (long revision = before + 2; revision < after; revision++) {
            var past = client.at(revision);
            for (Scan scan : new Scan[] {ALL, ALL.reversed().withLimit(1)}) {
                assertThatThrownBy(() -> past.scanAll(scan).count())
                        .isInstanceOf(HistoryUnavailableException.class)
                        .hasMessageContaining("in the middle of a large deletion")
                        .hasMessageContaining("the nearest earlier state is revision " + before);
            }
            URI listing = URI.create("http://127.0.0.1:" + cluster.httpPort(0) + "/keys?prefix=k/&at=" + revision);
            HttpURLConnection http = (HttpURLConnection) listing.toURL().openConnection();
            assertThat(http.getResponseCode()).isEqualTo(410);
            try (InputStream body = http.getErrorStream()) {
                assertThat(body).asString(StandardCharsets.UTF_8).contains("\"earlierRevision\":" + before);
            }
            assertThat(past.get(key(0))).isEmpty();
            assertThat(past.get(key(KEYS - 1))).contains("v");
            assertThat(past.get("z")).contains("v");
        }
    }

    @Test
    void theFilesShowNoPartOfTheRange() throws IOException {
        try (ClusterWithPorts cluster = ClusterWithPorts.steady(directory, 1, LIMITS)) {
            fillAndDelete(cluster.client());
            checkNativeReads(cluster);
        }
    }

    @Test
    void theRingShowsNoPartOfTheRange() throws IOException {
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, LIMITS)) {
            fillAndDelete(cluster.client());
            checkNativeReads(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noPastReadShowsAKeyThatIsLeftOfALease(boolean isInRing) throws IOException {
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, LIMITS);
                GrpcClient etcd = cluster.connectEtcd(0)) {
            TenureClient client = cluster.client();
            awaitTimeSample(client);
            client.set("k/other", "v");
            etcd.await(Rpc.LEASE_GRANT, grant(7, 600).build(), CALL);
            for (int i = 0; i < 300; i++) {
                before = etcd.await(Rpc.PUT, put(key(i), "v").setLease(7).build(), CALL)
                        .getHeader()
                        .getRevision();
            }
            after = etcd.await(Rpc.LEASE_REVOKE, lease(7).build(), CALL)
                    .getHeader()
                    .getRevision();
            long first = client.history(KeyRange.key(key(0))).stream()
                    .findFirst()
                    .orElseThrow()
                    .revision();
            if (!isInRing) {
                // The ring knows no past expiry time, so a new one leaves this scan to the files.
                client.execute(Transaction.of(Step.expire("k/other", Duration.ofHours(2))));
            }

            assertThat(client.history(KeyRange.key(key(299))).stream()
                            .findFirst()
                            .orElseThrow()
                            .kind())
                    .isEqualTo(KeyChange.Kind.DELETED);
            assertThat(client.at(before).scanAll(ALL)).hasSize(301);
            assertThat(client.at(after).scanAll(ALL)).hasSize(1);
            assertThat(client.at(first).get("z")).contains("v");
            assertThatThrownBy(() -> client.at(first).scanAll(ALL).count())
                    .hasMessageContaining("in the middle of a large deletion")
                    .hasMessageContaining("the nearest earlier state is revision " + (first - 1));
        }
    }

    @Test
    void etcdsClientSeesAllKeysOrNoneOrIsToldCompacted() throws IOException {
        try (ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, LIMITS);
                GrpcClient etcd = cluster.connectEtcd(0)) {
            fillAndDelete(cluster.client());
            RangeRequest.Builder count = range("k/", "k0").setCountOnly(true);
            assertThat(etcd.await(Rpc.RANGE, count.setRevision(before + 1).build(), CALL)
                            .getCount())
                    .isEqualTo(KEYS);
            assertThat(etcd.await(Rpc.RANGE, count.setRevision(after).build(), CALL)
                            .getCount())
                    .isZero();
            for (long revision = before + 2; revision < after; revision++) {
                count.setRevision(revision);
                assertThatThrownBy(() -> etcd.await(Rpc.RANGE, count.build(), CALL))
                        .hasMessageContaining("compacted");
                assertThatThrownBy(() -> etcd.await(Rpc.TXN, txn(count).build(), CALL))
                        .hasMessageContaining("compacted");
                assertThatThrownBy(() ->
                                etcd.await(Rpc.TXN, txn(delete("z", ""), count).build(), CALL))
                        .hasMessageContaining("compacted");
                RangeRequest rest =
                        range(key(KEYS - 1), "zz").setRevision(revision).build();
                assertThat(etcd.await(Rpc.RANGE, rest, CALL).getCount()).isEqualTo(2);
            }
            assertThat(cluster.client().get("z")).contains("v");
        }
    }
}
