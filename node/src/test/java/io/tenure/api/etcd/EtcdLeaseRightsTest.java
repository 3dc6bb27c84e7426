package io.tenure.api.etcd;

import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.compact;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.op;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.txn;
import static io.tenure.api.etcd.service.EtcdMessages.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.tenure.api.SecuredPorts;
import io.tenure.api.SecuredPorts.Visitor;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.CampaignRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.redis.RespClient;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rights to leases and to the history, through a follower of a secured cluster. */
@Tag("full")
final class EtcdLeaseRightsTest {
    @TempDir
    private static Path directory;

    private static SecuredPorts secured;
    private static int follower;
    private static GrpcClient etcd;
    private static String writer;
    private static String reader;
    private static String stranger;

    @BeforeAll
    static void start() throws IOException {
        secured = new SecuredPorts(new SecuredCluster(directory, 3, "", "", true));
        secured.addVisitors();
        follower = (secured.cluster().leader() + 1) % 3;
        etcd = secured.cluster()
                .connectEtcd(follower, secured.cluster().certificates().anonymous());
        writer = secured.token(Visitor.WRITER);
        reader = secured.token(Visitor.READER);
        stranger = secured.token(Visitor.OTHER_WRITER);
    }

    @AfterAll
    static void stop() {
        etcd.close();
        secured.close();
    }

    private static CallOptions as(String token) {
        return CallOptions.NONE.withTimeout(Await.TIMEOUT).with("token", token);
    }

    private static <R> R call(String token, Rpc<?, R> rpc, Message.Builder request) {
        return etcd.await(new Rpc<Message, R>(rpc.path(), rpc.responses()), request.build(), as(token));
    }

    private static long renew(String token, long id) throws Exception {
        return renew(etcd, token, id);
    }

    private static long renew(GrpcClient client, String token, long id) throws Exception {
        try (GrpcStream<LeaseId, LeaseResponse> stream = client.open(Rpc.LEASE_KEEP_ALIVE, as(token))) {
            stream.sendLast(lease(id).build());
            return stream.next(Await.TIMEOUT).getTTL();
        }
    }

    private static long grantWithKey(String token, String key) {
        long id = call(token, Rpc.LEASE_GRANT, grant(0, 600)).getID();
        call(token, Rpc.PUT, put(key, "v").setLease(id));
        return id;
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessage("etcdserver: permission denied");
    }

    @Test
    void aReaderWhoGrantsAnEndedLeaseAgainGetsNoKeyToDelete() {
        long id = grantWithKey(writer, "app/again");
        call(writer, Rpc.LEASE_REVOKE, lease(id));
        call(reader, Rpc.LEASE_GRANT, grant(id, 600));

        call(writer, Rpc.PUT, put("app/again", "v").setLease(id));

        assertDenied(() -> call(reader, Rpc.LEASE_REVOKE, lease(id)));
    }

    @Test
    void aStrangerUsesNoLeaseWithOrWithoutKeys() throws Exception {
        long empty = call(writer, Rpc.LEASE_GRANT, grant(0, 600)).getID();
        for (long id : new long[] {empty, grantWithKey(writer, "app/held")}) {
            assertDenied(() -> call(stranger, Rpc.PUT, put("other/k", "v").setLease(id)));
            assertDenied(() ->
                    call(stranger, Rpc.TXN, txn(txn(put("other/k", "v").setLease(id)))));
            assertDenied(() -> call(
                    stranger,
                    Rpc.LOCK,
                    LockRequest.newBuilder().setName(bytes("other/l")).setLease(id)));
            assertDenied(() -> call(stranger, Rpc.LEASE_REVOKE, lease(id)));
            assertThat(renew(stranger, id)).isZero();

            assertThat(renew(writer, id)).isEqualTo(600);
        }
        String audit = secured.awaitAudit(secured.cluster().leader(), "refused user:other_writer forwarder ");
        assertThat(audit.lines().filter(line -> line.contains("user other_writer may not use the lease")))
                .isNotEmpty()
                .allMatch(line -> line.contains(" refused user:other_writer forwarder 127.0.0.1:"));
    }

    @Test
    void aReaderCopiesNoKeyIntoTheLeaseOfAnother() throws Exception {
        long id = grantWithKey(writer, "app/source");
        try (RespClient redis =
                new RespClient(secured.connect(Visitor.READER, secured.cluster().redisPort(follower)))) {
            redis.call("auth", "reader", reader);
            assertThat(redis.call("copy", "app/source", "free/copy")).contains("NOPERM", "may not use the lease");
            assertThat(redis.call("eval", "return redis.call('copy',KEYS[1],KEYS[2])", "2", "app/source", "free/copy"))
                    .contains("NOPERM");
            redis.call("auth", "writer", writer);
            redis.call("copy", "app/source", "app/copy");
            redis.call("rename", "app/copy", "app/renamed");
        }

        assertThat(call(writer, Rpc.RANGE, get("app/renamed")).getKvs(0).getLease())
                .isEqualTo(id);
        assertThat(call(writer, Rpc.RANGE, get("free/copy")).getCount()).isZero();
    }

    @Test
    void aHolderWhoseKeyWasCopiedRenewsUnderEveryLeaderAndAfterARestartFromASnapshot(@TempDir Path own)
            throws Exception {
        try (SecuredPorts ports =
                new SecuredPorts(new SecuredCluster(own, 3, "", "snapshots: {everyLogBytes: 4 KiB}", true))) {
            SecuredCluster cluster = ports.cluster();
            String holder = ports.addUser("holder", "app/");
            cluster.awaitEtcdPort(0);
            try (GrpcClient first =
                    cluster.connectEtcd(0, cluster.certificates().anonymous())) {
                first.await(Rpc.LEASE_GRANT, grant(7, 600).build(), as(holder));
                first.await(Rpc.PUT, put("app/k", "v").setLease(7).build(), as(holder));
            }
            try (RespClient redis = new RespClient(ports.connect(Visitor.ROOT, cluster.redisPort(1)))) {
                assertThat(redis.call("copy", "app/k", "debug/k")).contains("1");
            }
            assertRenewsThroughEachNode(cluster, holder);

            ports.root().transfer();
            assertRenewsThroughEachNode(cluster, holder);

            ports.root().set("filler", "x".repeat(8_000));
            for (int id = 0; id < 3; id++) {
                Path snapshot = cluster.directory(id).resolve("snapshot.txt");
                Await.until(
                        "the copy in " + snapshot,
                        () -> Files.exists(snapshot)
                                && Files.readString(snapshot, StandardCharsets.ISO_8859_1)
                                        .contains("debug/k"));
            }
            cluster.stopAll();
            cluster.startAll();
            assertRenewsThroughEachNode(cluster, holder);
        }
    }

    private static void assertRenewsThroughEachNode(SecuredCluster cluster, String token) throws Exception {
        for (int id = 0; id < 3; id++) {
            cluster.awaitEtcdPort(id);
            try (GrpcClient client =
                    cluster.connectEtcd(id, cluster.certificates().anonymous())) {
                assertThat(renew(client, token, 7)).as("node %d", id).isEqualTo(600);
            }
        }
    }

    @Test
    void theLeaderRefusesALockWhoseKeyOrValueIsTooLarge() {
        CampaignRequest.Builder campaign = CampaignRequest.newBuilder().setName(bytes("app/" + "n".repeat(5_000)));
        assertThatThrownBy(() -> call(writer, Rpc.CAMPAIGN, campaign)).hasMessageContaining("at most");

        campaign.setName(bytes("app/n")).setValue(bytes("v".repeat(2_000_000)));
        assertThatThrownBy(() -> call(writer, Rpc.CAMPAIGN, campaign)).hasMessageContaining("at most");
    }

    /** Its compactor records a revision in a key, compacts the previous one, and only logs an error. */
    @Test
    void kubernetesWithAPrefixKeepsWorkingAlthoughItsCompactionsAreRefused() {
        String token = secured.addUser("kube", "/registry/", "compact_rev_key");
        long first =
                call(token, Rpc.PUT, put("/registry/pods/a", "1")).getHeader().getRevision();
        long revision = 0;
        for (long round = 0; round < 3; round++) {
            long previous = revision;
            TxnRequest.Builder record = txn(put("compact_rev_key", Long.toString(previous)))
                    .addCompare(version("compact_rev_key", round))
                    .addFailure(op(get("compact_rev_key")));
            TxnResponse recorded = call(token, Rpc.TXN, record);
            assertThat(recorded.getSucceeded()).isTrue();
            revision = recorded.getHeader().getRevision();
            if (previous != 0) {
                assertDenied(() -> call(token, Rpc.COMPACT, compact(previous)));
            }
        }

        // Its events share a lease.
        long events = grantWithKey(token, "/registry/events/1");
        assertThat(call(token, Rpc.TXN, txn(put("/registry/events/2", "v").setLease(events)))
                        .getSucceeded())
                .isTrue();
        assertThat(call(token, Rpc.RANGE, get("/registry/pods/a").setRevision(first))
                        .getCount())
                .isOne();
        call(secured.addUser("compactor", ""), Rpc.COMPACT, compact(revision));
    }
}
