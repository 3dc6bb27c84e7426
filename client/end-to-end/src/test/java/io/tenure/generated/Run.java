package io.tenure.generated;

import com.google.protobuf.ByteString;
import io.tenure.client.KeyChange;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Access;
import io.tenure.reference.Effect;
import io.tenure.reference.Store;
import io.tenure.reference.TransactionEvaluation;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/**
 * A cluster with its model, as a call sees it. A call sends its request first, and then passes the same operation to
 * {@link #expect}, once for each change that it has made. Until then, the model has the state before the request.
 */
public final class Run {
    /** Far more than a run takes, and far less than the difference between two TTLs that are drawn. */
    private static final long TOLERANCE_MILLIS = 600_000;

    /** A watch of any interface. Its connection belongs to {@link Cluster#connection}. */
    public interface Watcher {
        /** Waits for the events up to this revision, and compares them with the model. */
        void catchUp(long revision) throws Exception;
    }

    private final Cluster cluster;
    private final List<ByteString> keys;
    private final List<String> commands;
    private final Set<String> succeeded;
    private final List<Watcher> watchers = new ArrayList<>();
    private final Map<Path, Store> backups = new LinkedHashMap<>();
    private Store model = new Store();
    private Commits commits;
    private Arguments draw;
    private int node;
    private long present;
    private long nowMillis;
    private long stepNanos;
    private long lastRevision;
    private long historyStart;
    private long ringStart;
    private boolean haveNodesRestarted;
    private boolean hasOldTtls;

    Run(Cluster cluster, List<ByteString> keys, List<String> commands, Set<String> succeeded) throws IOException {
        this.cluster = cluster;
        this.keys = keys;
        this.commands = commands;
        this.succeeded = succeeded;
        for (User user : Arguments.USERS) {
            cluster.add(user);
            model.users().put(user.name(), user);
        }
        replaceModel(model);
        new StateChecks(cluster, model, present).checkMembers();
    }

    void step(Call call, long seed) throws Exception {
        RandomGenerator random = new SplittableRandom(seed);
        User user = model.users()
                .get(Arguments.USERS
                        .get(List.of(0, 0, 0, 0, 0, 0, 1, 1, 2, 2, 3, 4).get(random.nextInt(12)))
                        .name());
        node = random.nextInt(3) % cluster.size();
        draw = new Arguments(random, model, present, Cluster.SIZES, user, keys);
        draw = draw.oneIn(3) ? draw.repetitive() : draw;
        stepNanos = System.nanoTime();
        hasOldTtls = false;
        nowMillis = cluster.sdk(User.ROOT)
                .execute(Transaction.of(Step.get("c")))
                .steps()
                .getFirst()
                .clusterTimeMillis();
        commands.add("# " + call.name() + " as " + user.name() + " on node " + node + ", at revision " + present);
        call.body().run(this);
        settle();
    }

    /** Compares the whole state, and moves {@link #present} on. Each step ends with this. */
    public void settle() throws Exception {
        commits.fetch();
        commits.requireAllExplained();
        if (commits.newest() > present || haveNodesRestarted) {
            StateChecks checks = new StateChecks(cluster, model, commits.newest());
            checks.checkMembers();
            checks.checkExpiryTimes(present, hasOldTtls ? TOLERANCE_MILLIS : slackMillis(keys), haveNodesRestarted);
        }
        haveNodesRestarted = false;
        present = commits.newest();
        for (Watcher watcher : List.copyOf(watchers)) {
            watcher.catchUp(present);
        }
    }

    void finish() throws IOException {
        StateChecks checks = new StateChecks(cluster, model, present);
        checks.checkExpiryTimes(present, 0, true);
        checks.checkHistory(historyStart);
        checks.checkBackup();
    }

    public Cluster cluster() {
        return cluster;
    }

    public Store model() {
        return model;
    }

    public Arguments draw() {
        return draw;
    }

    public User user() {
        return draw.user();
    }

    /** Goes on with this step as another user, whose draws see the state of the last {@link #settle}. */
    public void actAs(User other) {
        draw = new Arguments(
                draw.random(), model, present, Cluster.SIZES, model.users().get(other.name()), keys);
        commands.add("# as " + other.name());
    }

    /** The backups so far with their states, to which the caller may add. */
    public Map<Path, Store> backups() {
        return backups;
    }

    /** The node that this step should talk to. It has all earlier changes. */
    public int node() {
        return node;
    }

    /** Names this user's connection to a port. HTTP ports close idle connections, so each minute has its own. */
    public String httpConnectionName(String port, int toNode) {
        return port + " " + user().name() + toNode + " " + TimeUnit.NANOSECONDS.toMinutes(System.nanoTime());
    }

    /** Returns the user's token if the next request is to log in with it, and not with a certificate. */
    public Optional<String> drawToken() throws IOException {
        if (user().equals(User.ROOT) || !draw.oneIn(3)) {
            return Optional.empty();
        }
        say("# with the token of " + user().name());
        return Optional.of(Files.readString(cluster.tokenFile(user())));
    }

    public TenureClient sdk() {
        return cluster.sdk(user());
    }

    /** The cluster's revision before this step. */
    public long present() {
        return present;
    }

    /** Returns the cluster's revision now. */
    public long newest() {
        commits.fetch();
        return commits.newest();
    }

    /** The cluster time before this step. */
    public long nowMillis() {
        return nowMillis;
    }

    /** Whether two times, or two TTLs, differ only by the real time that a run takes. */
    public static boolean isAbout(long millis, long otherMillis) {
        return Math.abs(millis - otherMillis) < TOLERANCE_MILLIS;
    }

    /** Returns by how much a time in a response about these keys may differ from the model's. */
    public long slackMillis(List<ByteString> named) {
        boolean isExact =
                named.stream().allMatch(key -> model.version(key, present).getDeadlineMillis() >= 0);
        return isExact ? 50 + 2 * (System.nanoTime() - stepNanos) / 1_000_000 : TOLERANCE_MILLIS;
    }

    /** Call this if the step gives keys the TTL that they had left at some time, which the model knows only roughly. */
    public void allowOldTtls() {
        hasOldTtls = true;
    }

    /** Notes the command with which a person can repeat the request. Call it before sending. */
    public void say(String command) {
        commands.add(command);
    }

    /** Records a successful result, under a name as in {@link Call#name}. */
    public void succeeded(String name) {
        succeeded.add(name);
    }

    /** The watches that are compared after each step. The caller may add and remove some. */
    public List<Watcher> watchers() {
        return watchers;
    }

    /** Returns the watchers of one interface. */
    public <T> List<T> watchers(Class<T> type) {
        return watchers.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the revision just before the oldest change that has not been expected yet, or else the newest one. */
    public long beforeNextChange() {
        commits.fetch();
        return commits.nextRevision() - 1;
    }

    /** Returns the changes that have not been expected yet, the oldest first. */
    public List<KeyChange> unexplained() {
        commits.fetch();
        return commits.unexplained();
    }

    /** The rights of this step's user in the model's latest state. */
    public Access access() {
        return new Access(model, commits.newest(), user());
    }

    /**
     * What the model says to a transaction. It has no effect and no reply if it is denied or invalid. If it is both,
     * the cluster may give either reason.
     */
    public record Verdict(boolean isDenied, boolean isInvalid, TransactionReply reply, Effect effect) {
        public boolean isRefused() {
            return isDenied || isInvalid;
        }
    }

    /** Evaluates a transaction of this step's user, but requires nothing. */
    public Verdict evaluate(TransactionRequest request) {
        long revision = beforeNextChange();
        Map<ByteString, Long> leaseEnds = new HashMap<>();
        model.grants()
                .forEach((id, grant) ->
                        model.keysOfLease(id, revision).forEach(kv -> leaseEnds.put(kv.getKey(), grant.endMillis())));
        LongFunction<TransactionEvaluation> writingAt = written -> new TransactionEvaluation(
                model,
                request,
                new TransactionEvaluation.Moment(revision, written, nowMillis, leaseEnds),
                Cluster.SIZES);
        TransactionEvaluation result = writingAt.apply(revision + 1);
        if (!result.isInvalid() && result.effect().keys().isEmpty()) {
            // It has no revision of its own, so a step whose key a later one deletes again reports the cluster's.
            result = writingAt.apply(revision);
        }
        boolean isDenied = !access().allows(request) || !access().allows(result.effect());
        return new Verdict(isDenied, result.isInvalid(), result.reply(), isDenied ? Effect.NONE : result.effect());
    }

    /** Requires that the cluster has committed what this transaction does, and applies that to the model. */
    public Verdict expect(TransactionRequest request) {
        Verdict verdict = evaluate(request);
        expect(verdict.effect());
        return verdict;
    }

    /** The same for an effect, whose written keys have the revision after {@link #beforeNextChange}. */
    public void expect(Effect effect) {
        commits.fetch();
        lastRevision = commits.accept(effect, false);
        String creator = cluster.usesTls(user()) ? user().name() : "";
        effect.leaseSeconds()
                .forEach((id, seconds) -> model.grants().put(id, new Store.Grant(creator, nowMillis + 1000 * seconds)));
        // A later write of this step has a later time, so it changes a TTL even if it repeats it.
        nowMillis += lastRevision == 0 ? 0 : 2;
    }

    /** Waits until a key whose tiny TTL was expected has expired. */
    public void expectExpiry(ByteString key) {
        Await.until(
                "the key expires",
                () -> cluster.sdk(User.ROOT).getBytes(key.toByteArray()).isEmpty());
        commits.fetch();
        lastRevision = commits.accept(Effect.of(Map.of(key, KeyVersion.getDefaultInstance())), true);
    }

    /** The last revision at which the effect that was expected last has changed a key, or 0. */
    public long lastRevision() {
        return lastRevision;
    }

    /** The history reaches back at least to this revision. */
    public long historyStart() {
        return historyStart;
    }

    /** The etcd port certainly has this revision in its ring. It may refuse older ones as compacted. */
    public long ringStart() {
        List<PastChange> changes = model.history(KeySpan.getDefaultInstance(), 0, commits.newest());
        int dropped = changes.size() - Cluster.RING_CHANGES_MIN;
        return Math.max(ringStart, dropped > 0 ? changes.get(dropped - 1).getRevision() : 0);
    }

    /** Call this before nodes stop. It closes all connections and watches. */
    public void disconnect() {
        haveNodesRestarted = true;
        watchers.clear();
        cluster.disconnect();
    }

    /** Call this after nodes have restarted, which empties their rings. */
    public void forgetRing() {
        ringStart = newest();
    }

    /** Call this after a purge. */
    public void forgetHistory() {
        historyStart = newest();
    }

    /** Goes on with a cluster that has no past, and whose state is in this model, as after a restore. */
    public void replaceModel(Store replacement) {
        model = replacement;
        commits = new Commits(cluster, model);
        present = newest();
        historyStart = present;
        ringStart = present;
    }
}
