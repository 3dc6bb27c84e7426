package io.tenure.bench.measure.compare;

import static io.tenure.bench.harness.etcd.Requests.check;

import io.tenure.bench.harness.load.KeyDistribution;
import io.tenure.bench.harness.load.KeyGenerator;
import io.tenure.bench.harness.load.LoadPlan;
import io.tenure.bench.harness.load.Preload;
import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.ValueGenerator;
import io.tenure.bench.harness.load.ValueKind;
import io.tenure.bench.harness.load.Workload;
import io.tenure.bench.measure.compare.Setup.Ports;
import java.util.List;
import java.util.Locale;

/** The rows in which each system gets its own client: Tenure's SDK, Aeron's client or gRPC. */
final class SdkRows {
    static final String PREFIX = "key-";

    private static final int KEY_BYTES = 16;
    private static final LoadPlan SMALL = data(PREFIX, 100_000, ValueKind.LETTERS, 100);
    private static final LoadPlan LARGE = data(PREFIX + "json-", 200, ValueKind.JSON, 100 << 10);
    private static final Setup FILLED =
            Setup.shared(Ports.OWN, servers -> Preload.run(SMALL, List.of(servers.target())));

    private SdkRows() {}

    static List<Row> all() {
        return List.of(
                load("set1", "SET of 100 B", 1, sets(SMALL)),
                load("set64", "SET of 100 B", 64, sets(SMALL)),
                load("set1024", "SET of 100 B", 1_024, sets(SMALL)),
                load("get1", "Linearizable GET of 100 B", 1, SdkRows::gets),
                load("get64", "Linearizable GET of 100 B", 64, SdkRows::gets),
                load("set-json", "SET of 100 KiB of JSON", 8, sets(LARGE)));
    }

    private static Row load(String name, String title, int inFlight, Row.Preparation preparation) {
        return new Row.Load(
                name, String.format(Locale.ROOT, "%s; %,d", title, inFlight), FILLED, inFlight, 0, preparation);
    }

    /** The lengths vary, because overwriting a value of the same length is Tenure's best case. */
    private static LoadPlan data(String prefix, int keys, ValueKind kind, int meanBytes) {
        return new LoadPlan(
                Workload.SET, 1, 0, keys, KeyDistribution.UNIFORM, prefix, KEY_BYTES, meanBytes, false, kind, true);
    }

    private static Row.Preparation sets(LoadPlan data) {
        return clients -> {
            Target target = clients.servers.target();
            KeyGenerator keys = new KeyGenerator(data);
            ValueGenerator values = new ValueGenerator("compare", data);
            return _ -> target.set(keys.name(keys.pick()), values.next());
        };
    }

    private static Traffic gets(Clients clients) throws InterruptedException {
        Target target = clients.servers.target();
        KeyGenerator keys = new KeyGenerator(SMALL);
        return _ -> target.get(keys.name(keys.pick()))
                .thenAccept(value -> check(
                        value != null && Math.abs(value.length() - SMALL.valueBytes()) <= SMALL.valueBytes() / 2,
                        "a GET has not returned a value that was written"));
    }
}
