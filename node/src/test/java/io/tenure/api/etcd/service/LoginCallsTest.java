package io.tenure.api.etcd.service;

import static io.tenure.api.etcd.service.EtcdMessages.TIMED_OUT;
import static io.tenure.api.etcd.service.EtcdMessages.bytes;
import static io.tenure.api.etcd.service.EtcdMessages.get;
import static io.tenure.api.etcd.service.EtcdMessages.grant;
import static io.tenure.api.etcd.service.EtcdMessages.lease;
import static io.tenure.api.etcd.service.EtcdMessages.put;
import static io.tenure.api.etcd.service.EtcdMessages.range;
import static io.tenure.api.etcd.service.EtcdMessages.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.proto.AuthStatusResponse;
import io.tenure.api.etcd.proto.AuthenticateRequest;
import io.tenure.api.etcd.proto.AuthenticateResponse;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseLeasesResponse;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveRequest;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.api.etcd.state.AttachedKeys;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.Outcome;
import io.tenure.security.Identity;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Logins and rights on a follower that may not know the newest users. {@code EtcdRightsTest} has every method. */
final class LoginCallsTest {
    private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";
    private static final String INVALID_TOKEN = "UNAUTHENTICATED etcdserver: invalid auth token";

    private final ScriptedNode node = new ScriptedNode();

    @BeforeEach
    void addUsers() {
        node.setUser("alice", "a/", "b/");
        node.setUser("bob", "b/");
        node.write("secret", "a/k");
        node.run();
    }

    private RecordedCall open(String token, EtcdMethod method) {
        RecordedCall call = new RecordedCall(node);
        call.identity = Identity.NOBODY;
        call.token = token;
        return node.open(method, call);
    }

    private RecordedCall call(String token, EtcdMethod method, Message.Builder request) {
        return open(token, method).request(request);
    }

    private void catchUp() {
        node.lags = false;
        node.run();
    }

    private static WatchRequest.Builder watch(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)));
    }

    @Test
    void aStrangerLearnsThatItMustLogInButNoRevisionOfKeys() {
        AuthStatusResponse status =
                call(null, EtcdMethod.AUTH_STATUS, EmptyRequest.newBuilder()).response(AuthStatusResponse.class);

        assertThat(status.getEnabled()).isTrue();
        assertThat(status.getHeader().getRevision()).isZero();
    }

    @Test
    void aTokenIsRefusedOnlyAfterTheNodeHasCaughtUp() {
        node.lags = true;
        node.setUser("carol", "a/");
        RecordedCall known = open("carol", EtcdMethod.RANGE);
        RecordedCall unknown = open("mallory", EtcdMethod.RANGE);
        RecordedCall login = call(
                null,
                EtcdMethod.AUTHENTICATE,
                AuthenticateRequest.newBuilder().setName("carol").setPassword("carol"));
        assertThat(List.of(known, unknown, login)).allMatch(RecordedCall::isOpen);
        assertThat(known.isPaused).isTrue();

        catchUp();

        assertThat(unknown.end()).isEqualTo(INVALID_TOKEN);
        assertThat(login.response(AuthenticateResponse.class).getToken()).isEqualTo("carol");
        assertThat(texts(known.request(get("a/k")).response(RangeResponse.class).getKvsList()))
                .containsExactly("a/k=secret");
    }

    @Test
    void aNodeThatCannotCatchUpIsUnavailableInsteadOfRefusingAToken() {
        node.lags = true;
        node.setUser("carol", "a/");
        RecordedCall call = open("carol", EtcdMethod.RANGE);
        node.pass(2_200);
        assertThat(call.end()).isEqualTo(TIMED_OUT);
    }

    @Test
    void tokensAreCheckedAgainAfterABarrierHasFailed() {
        node.replies = reply -> ScriptedNode.failure(Result.Failure.NOT_DONE, Outcome.NOT_LEADER, "");
        RecordedCall duringOutage = open("mallory", EtcdMethod.RANGE);
        node.run();
        assertThat(duringOutage.end()).isEqualTo(TIMED_OUT);

        node.replies = reply -> reply;
        RecordedCall afterOutage = open("mallory", EtcdMethod.RANGE);
        node.run();
        assertThat(afterOutage.end()).isEqualTo(INVALID_TOKEN);
    }

    @Test
    void strangersShareOneBarrierAtATime() {
        node.holdsReplies = true;
        List<RecordedCall> calls = Stream.generate(() -> open("mallory", EtcdMethod.PUT))
                .peek(call -> node.run())
                .limit(50)
                .toList();
        assertThat(node.reads).hasSize(1);
        node.holdsReplies = false;
        node.run();
        assertThat(node.reads).hasSize(2);
        assertThat(calls).extracting(RecordedCall::end).containsOnly(INVALID_TOKEN);
    }

    @Test
    void aCallWithoutCredentialsEndsBeforeItsRequestIsRead() {
        RecordedCall call = open(null, EtcdMethod.PUT);
        node.run();
        assertThat(call.end()).isEqualTo("INVALID_ARGUMENT etcdserver: user name is empty");
    }

    @Test
    void aNewRightHoldsOnANodeThatLags() {
        node.lags = true;
        node.setUser("bob", "a/");
        RecordedCall read = call("bob", EtcdMethod.RANGE, get("a/k").setSerializable(true));
        RecordedCall write = call("bob", EtcdMethod.PUT, put("a/new", "v"));
        RecordedCall watch = call("bob", EtcdMethod.WATCH, watch("a/k"));
        catchUp();
        assertThat(List.of(read.end(), write.end())).containsOnly("OK ");
        assertThat(watch.take(WatchResponse.class))
                .extracting(WatchResponse::getCanceled)
                .containsExactly(false);
    }

    @Test
    void aRemovedUserGetsNothingFromANodeThatLags() {
        node.setUser("alice", "");
        call("alice", EtcdMethod.LEASE_GRANT, grant(7, 10));
        node.lags = true;
        node.setUser("alice");
        long index = node.lastIndex();
        List<RecordedCall> calls = List.of(
                call("alice", EtcdMethod.RANGE, range("a/", "a0")),
                call("alice", EtcdMethod.LEASE_GRANT, grant(8, 10)),
                call("alice", EtcdMethod.LEASE_REVOKE, lease(7)),
                call("alice", EtcdMethod.LEASE_LEASES, EmptyRequest.newBuilder()),
                call("alice", EtcdMethod.COMPACT, CompactionRequest.newBuilder().setRevision(1)));
        catchUp();
        assertThat(calls).extracting(RecordedCall::end).containsOnly(DENIED);
        assertThat(node.lastIndex()).isEqualTo(index);
    }

    @Test
    void noEventFollowsTheLossOfItsRight() {
        RecordedCall lost = call("alice", EtcdMethod.WATCH, watch("b/k")).request(watch("a/k"));
        RecordedCall kept = call("alice", EtcdMethod.WATCH, watch("b/k"));
        lost.take(WatchResponse.class);
        kept.take(WatchResponse.class);

        node.setUser("alice", "b/");
        node.write("new secret", "a/k", "b/k");
        node.run();

        assertThat(lost.take(WatchResponse.class)).isEmpty();
        assertThat(lost.end()).isEqualTo("UNAVAILABLE etcdserver: the caller's rights have changed");
        assertThat(kept.take(WatchResponse.class)).hasSize(1);
    }

    @Test
    void aWaiterThatLosesItsRightLeavesNoKey() {
        node.write("held", "a/lock/1");
        RecordedCall waiter =
                call("alice", EtcdMethod.LOCK, LockRequest.newBuilder().setName(bytes("a/lock")));
        node.setUser("alice", "b/");
        node.pass(200);
        assertThat(waiter.isOpen()).isFalse();
        assertThat(node.call(EtcdMethod.RANGE, range("a/lock/", "a/lock0"))
                        .response(RangeResponse.class)
                        .getCount())
                .isOne();
    }

    @Test
    void aLeaseWithoutKeysNeedsTheRightsOfItsCreatorUnlessItWasGrantedWithoutTls() {
        call("alice", EtcdMethod.LEASE_GRANT, grant(7, 10));
        node.call(EtcdMethod.LEASE_GRANT, grant(8, 10));

        assertThat(call("bob", EtcdMethod.LEASE_KEEP_ALIVE, lease(7))
                        .request(lease(8))
                        .take(LeaseResponse.class))
                .extracting(LeaseResponse::getTTL)
                .containsExactly(0L, 10L);
        assertThat(call("bob", EtcdMethod.LEASE_REVOKE, lease(7)).end()).isEqualTo(DENIED);
        assertThat(call("bob", EtcdMethod.PUT, put("b/k", "v").setLease(7)).end())
                .isEqualTo(DENIED);
        assertThat(call("bob", EtcdMethod.LEASE_LEASES, EmptyRequest.newBuilder())
                        .response(LeaseLeasesResponse.class)
                        .getLeasesList())
                .containsExactly(lease(8).build());
        assertThat(call("bob", EtcdMethod.LEASE_REVOKE, lease(8)).end()).isEqualTo("OK ");
        assertThat(call("alice", EtcdMethod.LEASE_REVOKE, lease(7)).end()).isEqualTo("OK ");
    }

    @Test
    void aRevocationSparesALeaseThatAnotherUserHasGrantedSinceTheCheck() {
        call("bob", EtcdMethod.LEASE_GRANT, grant(7, 10));
        node.lags = true;
        node.holdsReplies = true;
        RecordedCall revocation = call("bob", EtcdMethod.LEASE_REVOKE, lease(7));
        node.call(EtcdMethod.LEASE_REVOKE, lease(7));
        node.call(EtcdMethod.LEASE_GRANT, grant(7, 20));
        long index = node.lastIndex();
        node.holdsReplies = false;
        node.run();
        catchUp();
        assertThat(revocation.end()).startsWith("NOT_FOUND");
        assertThat(node.lastIndex()).isEqualTo(index);
    }

    @Test
    void aLeaseNeedsTheRightsToItsKeysInEveryPrefix() {
        call("bob", EtcdMethod.LEASE_GRANT, grant(7, 10));
        call("bob", EtcdMethod.PUT, put("b/k", "v").setLease(7));
        node.setUser("alice", "b/", "c/");
        call("alice", EtcdMethod.PUT, put("c/secret", "v").setLease(7));
        LeaseTimeToLiveRequest.Builder inspect =
                LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true);

        assertThat(List.of(
                        call("bob", EtcdMethod.LEASE_TIME_TO_LIVE, inspect),
                        call("bob", EtcdMethod.PUT, put("b/more", "v").setLease(7)),
                        call("bob", EtcdMethod.LEASE_REVOKE, lease(7))))
                .extracting(RecordedCall::end)
                .containsOnly(DENIED);
        assertThat(renewedTtl("alice", 7)).isEqualTo(10);
        assertThat(call("bob", EtcdMethod.PUT, put("b/k", "").setIgnoreLease(true))
                        .end())
                .as("a key that keeps its lease")
                .isEqualTo("OK ");

        node.setUser("carol", "b/");
        node.run();
        assertThat(renewedTtl("carol", 7)).isZero();
        node.lags = true;
        node.delete("c/secret");
        RecordedCall renewal = call("carol", EtcdMethod.LEASE_KEEP_ALIVE, lease(7));
        catchUp();
        assertThat(renewal.take(LeaseResponse.class).get(0).getTTL()).isEqualTo(10);
    }

    @Test
    void aCreatorRenewsItsLeaseWhileItMayWriteOneOfItsKeys() {
        call("bob", EtcdMethod.LEASE_GRANT, grant(7, 10));
        call("bob", EtcdMethod.PUT, put("b/k", "v").setLease(7));
        call("alice", EtcdMethod.PUT, put("a/other", "v").setLease(7));
        assertThat(renewedTtl("bob", 7)).isEqualTo(10);

        node.delete("b/k");
        node.run();
        assertThat(renewedTtl("bob", 7)).isZero();
    }

    private long renewedTtl(String user, long id) {
        return call(user, EtcdMethod.LEASE_KEEP_ALIVE, lease(id))
                .take(LeaseResponse.class)
                .get(0)
                .getTTL();
    }

    @Test
    void aRevocationSparesAKeyThatWasAttachedSinceTheCheck() {
        call("bob", EtcdMethod.LEASE_GRANT, grant(7, 10));
        node.lags = true;
        node.holdsReplies = true;
        RecordedCall revocation = call("bob", EtcdMethod.LEASE_REVOKE, lease(7));
        call("alice", EtcdMethod.PUT, put("a/k", "v").setLease(7));
        long index = node.lastIndex();

        node.holdsReplies = false;
        node.run();
        catchUp();

        assertThat(revocation.end()).isEqualTo(DENIED);
        assertThat(node.lastIndex()).isEqualTo(index);
    }

    @Test
    void theKeysOfALeaseAreFoundAsTheyWereAtARevision() {
        node.call(EtcdMethod.LEASE_GRANT, grant(7, 10));
        Stream.of("b", "d")
                .forEach(key -> node.call(EtcdMethod.PUT, put(key, "").setLease(7)));
        AttachedKeys keys = new AttachedKeys(node.store(), 7, node.lastIndex());
        node.delete("b");
        Stream.of("a", "c", "e")
                .forEach(key -> node.call(EtcdMethod.PUT, put(key, "").setLease(7)));

        assertThat(Stream.of("", "c", "e").map(start -> keys.firstFrom(bytes(start))))
                .containsExactly(bytes("b"), bytes("d"), null);
    }

    @Test
    void aNodeThatIsBehindRenewsNoLeaseOfAUser() {
        call("alice", EtcdMethod.LEASE_GRANT, grant(7, 60));
        RecordedCall renewals = call("alice", EtcdMethod.LEASE_KEEP_ALIVE, lease(7));
        assertThat(renewals.take(LeaseResponse.class)).hasSize(1);
        node.isInSync = false;
        node.pass(5_200);
        assertThat(renewals.end()).startsWith("UNAVAILABLE");
        assertThat(call("alice", EtcdMethod.LEASE_KEEP_ALIVE, lease(7)).end()).startsWith("sent away");
    }
}
