package io.tenure.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class BenchTest {
    /** Building the parser takes most of the time of a case. picocli resets the options before each parse. */
    private static final CommandLine BENCH = Bench.commandLine();

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "                              | bench.jar: a command is required",
                "frobnicate                    | bench.jar: Unmatched argument at index 0: 'frobnicate'",
                "load --workload put           | load: Invalid value for option '--workload': expected one of [SET, GET,"
                        + " MIXED, MOSTLY_GET, CAS, ADD] (case-insensitive) but was 'put'",
                "load --outstanding 0          | load: --clients is 1; at least 1 and at most --outstanding (0)",
                "load --outstanding 2 --clients 3 | load: --clients is 3; at least 1 and at most --outstanding (2)",
                "load --seconds 0              | load: --seconds must be greater than 0, and --warmup not negative",
                "load --warmup -1              | load: --seconds must be greater than 0, and --warmup not negative",
                "load --rate -1                | load: key size, value size and rate must not be negative",
                "load --value-size -1          | load: key size, value size and rate must not be negative",
                "load --keys 0                 | load: outstanding and keys must be at least 1",
                "load --preload --history h    | load: --preload would write what --history does not record",
                "load --workload add --preload | load: --preload would write values that are not numbers",
                "load --workload cas --history h | load: --history records only set and get; use the transactions command to check the others",
                "load --cluster nowhere        | load: \"nowhere\" has no port; write host:port",
                "load --key-size -1            | load: key size, value size and rate must not be negative",
                "load --key-distribution hot   | load: Invalid value for option '--key-distribution': expected one of"
                        + " [UNIFORM, ZIPF] (case-insensitive) but was 'hot'",
                "geo --local gcp3 --etcd-api --tls | geo: --tls cannot be combined with --etcd-api",
                "check-history                 | check-history: Missing required parameter: 'FILE'",
                "failover --times 0            | failover: --times and --keys must be at least 1, --clients 2, --rate and"
                        + " --settle not negative",
                "failover --nodes 0            | failover: --nodes must be at least 1",
                "scenarios --profile lan       | scenarios: Invalid value for option '--profile': expected one of"
                        + " [ASSIGNMENT, SHORT] (case-insensitive) but was 'lan'",
                "scenarios --node-jar none.jar | scenarios: none.jar is missing; build it with: mvn package -DskipTests",
                "flips --times 0               | flips: --times, --keys and --rate must be greater than 0",
                "flips --nodes 5               | flips: --nodes must be 3, because an entry is corrupted on two of three nodes",
                "geo                          | geo: Missing required option: '--local=MATRIX'",
                "geo --local gcp4              | geo: there is no matrix gcp4; known are gcp3, gcp3us, gcp5, or name a file",
                "geo --local gcp3 --seconds 0  | geo: --seconds, --fault-seconds and --rate must be greater than 0, and"
                        + " --warmup not negative",
                "geo --local gcp3 --with x     | geo: --with knows etcd and etcd-default, not x",
                "geo --local gcp3 --read-leases x | geo: --read-leases takes all, or some of us-east1, europe-west1,"
                        + " asia-northeast1, not x",
                "geo --local gcp3 --read-leases us-east1 | geo: --read-leases must name a region other than the leader's,"
                        + " which is us-east1",
                "geo --local gcp3 --read-leases --faults partition | geo: the fault partition cannot be combined with"
                        + " --read-leases, --read-lease-prefix or --early-commit",
                "geo --local gcp3 --faults holder | geo: the fault holder needs --read-leases",
                "geo --local gcp3 --faults cuts | geo: matrix gcp3 cuts nothing; say what, with lines like: FROM > TO cut",
                "geo --local gcp3 --bulk-mbits 0 | geo: --bulk-mbits must be at least 1",
                "geo --local gcp3 --bulk-mbits 5 | geo: --bulk-mbits needs --faults bulk",
                "geo --local gcp3 --tls --early-commit | geo: --tls cannot be combined with --read-leases,"
                        + " --read-lease-prefix or --early-commit",
                "geo --local gcp3 --faults x   | geo: there is no fault x; known are crash, silence, stop, transfer,"
                        + " partition, cuts, link, bulk, holder",
                "geo --local gcp3 --leader x   | geo: --leader must be one of us-east1, europe-west1, asia-northeast1, not x",
                "failover --profile wan        | failover: --profile must be one of [assignment, geo, lan], not wan",
                "failover --node-jar none.jar  | failover: none.jar is missing; build it with: mvn package -DskipTests"
            })
    void badUsageGetsAOneLineError(String arguments, String message) {
        StringWriter err = new StringWriter();
        CommandLine command = BENCH.setErr(new PrintWriter(err, true));
        String[] words = arguments == null ? new String[0] : arguments.split(" ");
        assertThat(command.execute(words)).isEqualTo(1);
        assertThat(err.toString().lines().findFirst()).contains(message);
        assertThat(err.toString()).doesNotContain("\tat ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--minutes 0        | chaos: --minutes must be greater than 0",
                "--minutes soon     | chaos: Invalid value for option '--minutes': 'soon' is not a double",
                "--clients 1        | chaos: --clients must be at least 2, --hot-keys and --cold-keys 1, --rate greater than"
                        + " 0",
                "--rate 0           | chaos: --clients must be at least 2, --hot-keys and --cold-keys 1, --rate greater than"
                        + " 0",
                "--tls --old-build old | chaos: --old-build cannot be combined with --tls, because the old client uses plaintext",
                "--nodes 2          | chaos: --nodes must be at least 3, so that one node can fail",
                "--faults switch-read-lease | chaos: the fault switch-read-lease needs --read-leases",
                "--profile wan      | chaos: --profile must be one of [assignment, geo, lan], not wan",
                "--node-jar no.jar  | chaos: no.jar is missing; build it with: mvn package -DskipTests"
            })
    void chaosExitsWith2IfItCannotRun(String arguments, String message) {
        StringWriter err = new StringWriter();
        CommandLine command = BENCH.setErr(new PrintWriter(err, true));
        assertThat(command.execute(("chaos " + arguments).split(" "))).isEqualTo(2);
        assertThat(err.toString().lines().findFirst()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--lock-ttl 0        | clients: --locks must not be negative, and --lock-ttl must be 1 to 86400",
                "--events kill,start | clients: start can only be the first of --events"
            })
    void clientsExitsWith2IfItCannotRun(String arguments, String message) {
        StringWriter err = new StringWriter();
        CommandLine command = BENCH.setErr(new PrintWriter(err, true));
        assertThat(command.execute(("clients " + arguments).split(" "))).isEqualTo(2);
        assertThat(err.toString().lines().findFirst()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "resize --rate 0             | members: --rate must be at least 1",
                "upgrades                    | members: upgrades needs --old-build",
                "upgrades --old-build absent | node.jar is missing; build that checkout"
            })
    void membersExitsWith2IfItCannotRun(String arguments, String message) {
        StringWriter err = new StringWriter();
        CommandLine command = BENCH.setErr(new PrintWriter(err, true));
        assertThat(command.execute(("members " + arguments).split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"reconnect --rounds 0       | --rounds must be at least 1"})
    void securityExitsWith2IfItCannotRun(String arguments, String message) {
        StringWriter err = new StringWriter();
        CommandLine command = BENCH.setErr(new PrintWriter(err, true));
        assertThat(command.execute(("security " + arguments).split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--systems tenure,absent | there is no build absent",
                "--systems tenure,tenure | --systems must name each system once",
                "--systems tenure --slower-max 5 | --slower-max needs two systems",
                "--wide --systems aeron | aeron cannot be combined with --etcd-api, --wide or --recovery",
                "--turns 0 | --turns and --seconds must be greater than 0",
                "--settle -1 | --settle and --warmup must not be negative",
                "--rows put | there is no row put",
                "--only nothing | no row matches"
            })
    void compareExitsWith2IfItCannotRun(String arguments, String message) {
        StringWriter err = new StringWriter();
        CommandLine command = BENCH.setErr(new PrintWriter(err, true));
        assertThat(command.execute(("compare " + arguments).split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(message);
    }

    @Test
    void aNonLinearizableHistoryExitsWith1() throws Exception {
        Path file = folder.resolve("h");
        Files.writeString(
                file,
                "{\"key\":\"k\",\"op\":\"read\",\"value\":\"x\",\"invoke\":1,\"return\":2,\"outcome\":\"ok\",\"client\":\"c\"}\n");
        assertThat(Bench.commandLine().execute("check-history", file.toString()))
                .isEqualTo(1);
    }

    @Test
    void theHelpListsEachPublicCommandOnOneLine() {
        CommandLine bench = Bench.commandLine();
        assertThat(bench.getUsageMessage().lines().filter(line -> line.matches(" {2}\\w.*")))
                .allMatch(line -> line.length() <= 80)
                .map(line -> line.strip().split(" ", 2)[0])
                .containsExactlyInAnyOrderElementsOf(
                        bench.getHelp().subcommands().keySet());
    }
}
