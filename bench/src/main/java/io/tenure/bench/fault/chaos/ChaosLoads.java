package io.tenure.bench.fault.chaos;

import io.tenure.bench.fault.etcd.EtcdClients;
import io.tenure.bench.harness.load.Latencies;
import io.tenure.bench.harness.load.Load;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.OldSdk;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.harness.process.ClusterCertificates;
import io.tenure.bench.harness.process.LogText;
import io.tenure.client.ReadMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** The clients that send SET and GET, all into one history. One thread controls them. */
final class ChaosLoads implements AutoCloseable {
    private static final String COLD_KEY_PREFIX = "cold";
    private static final int OUTSTANDING_OF_CLIENT = 4;
    private static final int BINARY_VALUE_BYTES = 49;
    private static final int ETCD_CLIENTS = 6;
    private static final int CONFIG_CLIENTS = 3;
    private static final int CONFIG_OPS_PER_SECOND = 4;

    private final ChaosPlan plan;
    private final ChaosEnvironment context;
    private final List<ChaosClient> clients = new ArrayList<>();
    private final List<Load> loads = new ArrayList<>();

    /** This and {@code oldLoad} are null unless the run includes an old build. */
    private OldSdk oldSdk;

    private Load oldLoad;

    /** This and {@code etcdLoad} are null unless the nodes have etcd ports. */
    private EtcdClients etcd;

    private Load etcdLoad;

    /** What the clients have counted. {@code writes} and {@code earlyWrites} leave out the old client. */
    record Counts(long errors, long unknown, long writes, long earlyWrites, long oldClientOperations) {}

    ChaosLoads(ChaosPlan plan, ChaosEnvironment context) {
        this.plan = plan;
        this.context = context;
    }

    void start() throws IOException {
        ChaosSetup setup = context.machines().setup();
        int hot = plan.clients() / 2;
        // Some clients only read, because blocked writes use up all request slots of the other clients.
        int readers = hot / 2;
        // The first load always uses lease reads, so that the history check compares them with follower reads.
        ReadMode reads = plan.readLeases() || setup.earlyCommit() ? ReadMode.FOLLOWER : ReadMode.LEASE;
        add(onHotKeys(Workload.MIXED, hot - readers), ReadMode.LEASE, false);
        if (readers > 0) {
            add(onHotKeys(Workload.GET, readers), reads, false);
        }
        int valueBytes = setup.binaryValues() ? BINARY_VALUE_BYTES : 0;
        add(
                load(Workload.MIXED, plan.clients() - hot, COLD_KEY_PREFIX, plan.coldKeys(), valueBytes),
                reads,
                setup.binaryValues());
        if (setup.prefixLeases()) {
            add(
                    new LoadPlan(
                            Workload.MIXED,
                            CONFIG_CLIENTS * OUTSTANDING_OF_CLIENT,
                            CONFIG_OPS_PER_SECOND,
                            ReadLeaseHolders.CONFIG_KEYS,
                            ReadLeaseHolders.CONFIG_KEY_PREFIX,
                            0,
                            true),
                    ReadMode.LEASE,
                    false);
        }
        if (setup.oldBuild().isPresent()) {
            oldSdk = new OldSdk(
                    setup.oldBuild().get().resolve(ChaosSetup.KV_JAR),
                    context.machines().addressesFor(0));
            oldLoad = new Load(
                    onHotKeys(Workload.MIXED, 2), List.of(oldSdk), "old", new Latencies(), context.recorder()::add);
            loads.add(oldLoad);
        }
        if (setup.etcd()) {
            etcd = new EtcdClients(
                    context.machines()::etcdAddresses,
                    ClusterCertificates.grpcDialer(
                            context.machines().processes().credentials()),
                    context.hotKeyPrefix());
            etcd.start();
            // These clients keep calling nodes that are down, so their failures do not count as outages.
            List<Target> targets = Collections.nCopies(ETCD_CLIENTS, etcd.target());
            LoadPlan load = onHotKeys(Workload.MIXED, ETCD_CLIENTS);
            etcdLoad = new Load(load, targets, "etcd", new Latencies(), context.recorder()::addUncounted);
            loads.add(etcdLoad);
        }
        loads.forEach(Load::start);
    }

    /** Checks what the etcd clients have seen against the whole log. */
    List<String> verifyEtcd(LogText log) {
        return etcd == null ? List.of() : etcd.verify(log);
    }

    private LoadPlan onHotKeys(Workload workload, int count) {
        return load(workload, count, context.hotKeyPrefix(), plan.hotKeys(), 0);
    }

    /** Returns the load of {@code count} clients, with their share of the total rate. */
    private LoadPlan load(Workload workload, int count, String keyPrefix, int keys, int valueBytes) {
        return new LoadPlan(
                workload,
                count * OUTSTANDING_OF_CLIENT,
                plan.opsPerSecond() * count / plan.clients(),
                keys,
                keyPrefix,
                valueBytes,
                true);
    }

    private void add(LoadPlan load, ReadMode reads, boolean isBinary) {
        int first = clients.size();
        for (int i = 0; i < load.outstanding() / OUTSTANDING_OF_CLIENT; i++) {
            int number = first + i;
            clients.add(new ChaosClient(
                    () -> context.machines().addressesFor(number),
                    context.cluster().credentials(),
                    reads,
                    isBinary));
        }
        loads.add(new Load(
                load,
                clients.subList(first, clients.size()),
                new Latencies(),
                operation -> context.recorder().add(isBinary ? ChaosClient.asLogged(operation) : operation)));
    }

    void reconnect() {
        clients.forEach(ChaosClient::reconnect);
    }

    /** Returns the violations. {@code progress} receives what the etcd clients have done. */
    List<String> stop(Consumer<String> progress) throws InterruptedException {
        List<String> violations = new ArrayList<>();
        for (Load load : loads) {
            if (!load.stop(ChaosEnvironment.RECOVERY_TIME_MAX)) {
                violations.add(
                        "operations without outcome after " + ChaosEnvironment.RECOVERY_TIME_MAX.toSeconds() + " s");
            }
            if (load.invalid() != null) {
                violations.add("a node rejected an operation as invalid: "
                        + load.invalid().getMessage());
            }
        }
        if (oldLoad != null && oldLoad.done() == 0) {
            violations.add("no operation of the old client succeeded; the first failure: " + oldLoad.firstError());
        }
        if (etcd != null) {
            etcd.stop();
            progress.accept("etcd Put and Range: " + etcdLoad.done() + " done, " + etcdLoad.unknown() + " unknown");
            etcd.summary().forEach(progress);
            if (etcdLoad.done() == 0) {
                violations.add("no Put or Range succeeded; the first failure: " + etcdLoad.firstError());
            }
        }
        Counts counts = counts();
        context.machines()
                .setup()
                .lackOfEarlyWrites(counts.earlyWrites(), counts.writes())
                .ifPresent(violations::add);
        return violations;
    }

    Counts counts() {
        return new Counts(
                loads.stream().mapToLong(Load::errors).sum(),
                loads.stream().mapToLong(Load::unknown).sum(),
                clients.stream().mapToLong(ChaosClient::acknowledgedWrites).sum(),
                clients.stream().mapToLong(ChaosClient::earlyWrites).sum(),
                oldLoad == null ? 0 : oldLoad.done());
    }

    @Override
    public void close() {
        clients.forEach(Target::close);
        if (etcd != null) {
            etcd.close();
        }
        if (oldSdk != null) {
            oldSdk.close();
        }
    }
}
