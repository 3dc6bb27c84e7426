package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.load.TenureTarget;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench.jar drive}, the client process that {@code bench.jar compare} controls. */
@Command(
        name = "drive",
        mixinStandardHelpOptions = true,
        hidden = true,
        description = "Runs the client process of the compare command.")
public final class DriveCommand implements Callable<Integer> {
    @Option(names = "--cluster", paramLabel = "H:P,...", required = true, description = "client addresses")
    private String cluster;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ComparedClient client = new SdkClient(cluster);
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            new Driver(client, commands, System.out).serve();
        }
        return 0;
    }

    /** This client never reports a leader, because the comparison asks Tenure's nodes directly. */
    private static final class SdkClient extends TenureTarget implements ComparedClient {
        private final String addresses;

        SdkClient(String addresses) {
            super(addresses);
            this.addresses = addresses;
        }

        @Override
        public int leader() {
            return -1;
        }

        @Override
        public Target connectAnother() {
            return connectAnother(addresses);
        }
    }
}
