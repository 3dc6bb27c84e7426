package io.tenure.server.training;

import com.google.protobuf.ByteString;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersReply;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.Tokens;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Sends the requests of an application that registers itself with the SDK, which node.jar does not contain. It retries
 * nothing: each method throws an {@link IOException} if a request is not served. Not thread-safe.
 */
final class TrainingClient implements AutoCloseable {
    private static final int RENEWALS = 12;
    private static final long TTL_MILLIS = 15_000;
    private static final String USER = "application";
    private static final ByteString SERVICES = ByteString.copyFromUtf8("services/");
    private static final ByteString DATA = ByteString.copyFromUtf8("data/");
    private static final ByteString VALUE = ByteString.copyFromUtf8("{\"address\": \"10.0.0.1:8080\"}");

    private final int number;
    private final Dialer login;
    private BlockingLink link;
    private int leader;
    private SessionOpened session;
    private long lastWrite;

    /** Clients with different numbers use different keys, and begin at different nodes. */
    TrainingClient(int number, Dialer login) {
        this.number = number;
        this.login = login;
    }

    /** Logs in at one node, and then at the leader if that is another. */
    void findLeader(List<TrainingCluster.Addresses> nodes) throws IOException {
        int first = number % nodes.size();
        connect(nodes.get(first));
        leader = askForStatus().getLeaderId();
        if (leader < 0) {
            throw new IOException("there is no leader");
        }
        if (leader != first) {
            connect(nodes.get(leader));
        }
    }

    int leader() {
        return leader;
    }

    /** Adds a user with this token, unless an earlier attempt has done so. */
    void addUser(String token) throws IOException {
        UsersRequest.Builder read = UsersRequest.newBuilder().setName(USER);
        UsersReply before = call(ClientRequest.newBuilder().setUsers(read)).getUsers();
        if (before.getUsersCount() > 0) {
            return;
        }
        UserRecord.Builder user = UserRecord.newBuilder()
                .addWritePrefixes(SERVICES)
                .addWritePrefixes(DATA)
                .addTokenHashes(Tokens.hash(token));
        UsersRequest.Builder put = read.setBasedOn(before.getVersion()).setPut(user);
        UsersReply after = call(ClientRequest.newBuilder().setUsers(put)).getUsers();
        if (after.getUsersCount() == 0) {
            throw new IOException("the user is not committed yet: " + after.getWaitingFor());
        }
    }

    /** Registers a key and renews it, and meanwhile writes, reads and watches. Half of the clients then deregister. */
    void useKeys() throws IOException {
        ByteString name = ByteString.copyFromUtf8("instance-" + number);
        ByteString registration = SERVICES.concat(name);
        session = call(ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()))
                .getSession();
        long index = call(ClientRequest.newBuilder()
                        .setScan(ScanRequest.newBuilder()
                                .setSpan(Spans.ofPrefix(SERVICES))
                                .setLimit(4)))
                .getIndex();
        transact(step(StepKind.SET, registration).setValue(VALUE).setMillisFromNow(TTL_MILLIS));
        KeyCondition.Builder isOwned = KeyCondition.newBuilder()
                .setKey(registration)
                .setRevision(get(registration).getRevision());
        call(ClientRequest.newBuilder()
                .setWatch(WatchRequest.newBuilder()
                        .setSpan(Spans.ofPrefix(SERVICES))
                        .setAfterIndex(index)
                        .setWaitMillis(1)));
        for (int i = 0; i < RENEWALS; i++) {
            transact(step(StepKind.EXPIRE, registration)
                    .addConditions(isOwned)
                    .setMillisFromNow(TTL_MILLIS)
                    .setKeeps(true));
            set(DATA.concat(name));
            get(DATA.concat(name));
            askForStatus();
        }
        if (number % 2 == 0) {
            transact(step(StepKind.DELETE, registration).addConditions(isOwned));
        }
    }

    private void connect(TrainingCluster.Addresses node) throws IOException {
        close();
        link = new BlockingLink(Duration.ofMillis(TrainingCluster.TIMEOUT_MILLIS), login);
        link.connect(node.client());
    }

    private ClientReply askForStatus() throws IOException {
        return call(
                ClientRequest.newBuilder().setStatus(StatusRequest.newBuilder().setBrief(true)));
    }

    private ClientReply get(ByteString key) throws IOException {
        return call(ClientRequest.newBuilder().setGet(GetRequest.newBuilder().setKey(key)));
    }

    private void set(ByteString key) throws IOException {
        call(ClientRequest.newBuilder()
                .setSet(SetRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(++lastWrite)
                        .setKey(key)
                        .setValue(VALUE)));
    }

    private static KeyStep.Builder step(StepKind kind, ByteString key) {
        return KeyStep.newBuilder().setKind(kind).setKey(key);
    }

    private void transact(KeyStep.Builder step) throws IOException {
        call(ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(session.getSession())
                        .setBirthIndex(session.getBirthIndex())
                        .setNumber(++lastWrite)
                        .addSteps(step)));
    }

    private ClientReply call(ClientRequest.Builder request) throws IOException {
        ClientReply reply = link.call(request);
        if (reply.getOutcome() == Outcome.INVALID) {
            throw new IllegalStateException(request.getOperationCase() + " is invalid: " + reply.getReason());
        }
        if (reply.getOutcome() != Outcome.DONE) {
            throw new IOException(
                    request.getOperationCase() + " ended with " + reply.getOutcome() + ": " + reply.getReason());
        }
        return reply;
    }

    @Override
    public void close() {
        if (link != null) {
            link.close();
        }
    }
}
