package io.tenure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.service.EtcdMessages;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.Versioned;
import io.tenure.transport.LoggedLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster without special settings has everything from its first entry, and its files stay plain. */
@Timeout(120)
final class NewClusterTest {
    @TempDir
    Path directory;

    @Test
    void theFilesAndTheLogOutputShowNothingOfStorageFormats() throws IOException {
        try (LoggedLines output = new LoggedLines();
                ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "")) {
            TenureClient client = cluster.client();
            client.set("name1", "Sam");
            assertThat(cluster.log(0)).containsExactly("NO-OP 0", "SET name1 Sam 0");
            assertThat(client.getAll(List.of("name1")).get(0).revision()).isEqualTo(2);

            client.delete("name1");
            cluster.stopAll();
            assertThat(cluster.log(0)).containsExactly("NO-OP 0", "SET name1 Sam 0", "DEL name1 0");
            assertThat(Files.readAllLines(cluster.directory(0).resolve("metadata.txt")))
                    .contains(
                            "format 2",
                            "cluster ports\\s(needs\\sa\\srelease\\sthat\\sreads\\sformat\\s6\\sfrom\\sentry\\s1)")
                    .map(line -> line.substring(0, line.indexOf(' ')))
                    .containsExactly(
                            "format",
                            "cluster",
                            "node",
                            "incarnation",
                            "bootCount",
                            "term",
                            "votedFor",
                            "leasePromisedMillisMax",
                            "committed",
                            "tagsLostUpTo",
                            "logStart",
                            "install",
                            "rejoining",
                            "write",
                            "checksum");
            assertThat(output.lines())
                    .isNotEmpty()
                    .noneMatch(Pattern.compile("(?i)(?<!in)format").asPredicate());
        }
    }

    @Test
    void anEtcdPortThatIsAddedLaterShowsTheEarlierVersions() throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "");
                GrpcClient etcd = cluster.connectEtcd(0)) {
            long created = cluster.client().set("key", "1").index();
            cluster.client().set("key", "2");
            long revision = cluster.client().set("key", "3").index();
            cluster.stop(0);
            cluster.setEtcdPorts(id -> true, "");
            cluster.start(0);
            cluster.awaitEtcdPort(0);

            Kv found = etcd.await(Rpc.RANGE, EtcdMessages.get("key").build()).getKvs(0);
            assertThat(List.of(found.getCreateRevision(), found.getModRevision(), found.getVersion()))
                    .containsExactly(created, revision, 3L);
        }
    }

    @Test
    @Tag("full")
    void theOnlyMemberKeepsItsRevisionsAndLeasesIfItLosesItsMetadataAndItsIndex() throws IOException {
        try (ClusterWithPorts cluster = new ClusterWithPorts(directory, 1, "")) {
            TenureClient client = cluster.client();
            NativeLeases leases = new NativeLeases(client);
            long plain = client.set("plain", "1").index();
            leases.grant(7, 600);
            long attached = leases.put("attached", "1", 7);
            cluster.stop(0);
            for (String name : List.of("metadata.txt", "metadata.copy.txt", "logs.idx")) {
                Files.delete(cluster.directory(0).resolve(name));
            }
            cluster.start(0);

            assertThat(client.getAll(List.of("plain", "attached")))
                    .map(Versioned::revision)
                    .containsExactly(plain, attached);
            leases.revoke(7);
            assertThat(client.scanAll(Scan.of(KeyRange.all())))
                    .map(KeyEntry::key)
                    .containsExactly("plain");
            assertThat(cluster.log(0)).noneMatch(line -> line.startsWith("FORMAT"));
        }
    }
}
