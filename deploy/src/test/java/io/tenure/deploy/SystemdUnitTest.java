package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the systemd units of a node and of its health check. */
final class SystemdUnitTest {
    private static final Path UNIT = Repository.ROOT.resolve("deploy/systemd/tenure@.service");
    private static final Path LIVEZ = UNIT.resolveSibling("tenure-livez@.service");

    @TempDir
    Path scratch;

    @Test
    void systemdAcceptsTheNodeUnit() throws Exception {
        assumeTrue(Shell.has("systemd-analyze"), "no systemd-analyze on this machine");
        Shell verified = verify(Files.readString(UNIT));
        assertThat(verified.exitCode()).as(verified.output()).isZero();
        assertThat(verified.output()).isEmpty();
        assertThat(verify(Files.readString(UNIT).replace("LimitNOFILE", "LimitFiles"))
                        .output())
                .as("the output for a unit with a mistake")
                .contains("Unknown key", "LimitFiles");
    }

    /**
     * Exit code 75 means that the address is not available yet. The restarts must be slow enough to stay below
     * systemd's start limit.
     */
    @Test
    void restartsForAMissingAddressStayBelowTheStartLimit() throws Exception {
        // ExecStopPost runs after the node has exited. A unit file escapes $ as $$.
        String after = setting("ExecStopPost").replace("$$", "$").replace("sleep ", "echo ");
        String pause = run("EXIT_STATUS=75 " + after);
        assertThat(run("EXIT_STATUS=2 " + after)).isEmpty();
        int seconds = Integer.parseInt(pause.strip()) + Integer.parseInt(setting("RestartSec"));
        assertThat(seconds * Integer.parseInt(setting("StartLimitBurst")))
                .isGreaterThan(Integer.parseInt(setting("StartLimitIntervalSec")));
        assertThat(seconds).isLessThan(Integer.parseInt(setting("TimeoutStopSec")));
    }

    @ParameterizedTest
    @CsvSource({"tenure-livez@", "tenure-backup@"})
    void systemdAcceptsTheTimersAndTheirUnits(String name) throws Exception {
        assumeTrue(Shell.has("systemd-analyze"), "no systemd-analyze on this machine");
        String path = UNIT.resolveSibling(name).toString();
        assertThat(Shell.run(
                        scratch,
                        scratch.resolve("out"),
                        List.of("systemd-analyze", "verify", path + ".service", path + ".timer")))
                .isEqualTo(new Shell(0, ""));
    }

    @Test
    void systemdAcceptsTheUnitOfTheExporter() throws Exception {
        assumeTrue(Shell.has("systemd-analyze"), "no systemd-analyze on this machine");
        assertThat(run("systemd-analyze verify " + Shell.quoted(UNIT.resolveSibling("tenure-export@.service"))))
                .isEmpty();
    }

    /** systemd turns an unset variable into an empty argument or none, and kv refuses both. */
    @ParameterizedTest
    @CsvSource({"tenure-export@.service", "tenure-backup@.service"})
    void everyVariableInTheArgumentsOfKvHasADefault(String name) throws Exception {
        Path unit = UNIT.resolveSibling(name);
        List<String> defaults = Files.readAllLines(unit).stream()
                .filter(line -> line.startsWith("Environment="))
                .toList();
        assertThat(Pattern.compile("\\$\\{?(\\w+)")
                        .matcher(setting(unit, "ExecStart"))
                        .results())
                .isNotEmpty()
                .allSatisfy(variable -> assertThat(defaults).anyMatch(line -> line.contains(variable.group(1) + "=")));
    }

    /** {@code codes} are the successive exit codes of curl: 7 is a closed port, 22 an HTTP error, and 28 a timeout. */
    @ParameterizedTest
    @CsvSource({"0, ''", "7, ''", "28 22 0, ''", "28 28 7, ''", "28 22 28, try-restart tenure@%i"})
    void onlyANodeThatKeepsFailingItsHealthCheckIsRestarted(String codes, String done) throws Exception {
        String line = setting(LIVEZ, "ExecStart").replace("$$", "$");
        String standIns = "TENURE_HTTP=node; codes=(" + codes
                + "); curl() { return ${codes[asked++]}; }; sleep() { :; }; systemctl() { echo $*; }; ";
        assertThat(run(standIns + line.substring(line.indexOf('\'') + 1, line.lastIndexOf('\'')))
                        .strip())
                .isEqualTo(done);
    }

    private static String setting(String key) throws Exception {
        return setting(UNIT, key);
    }

    private static String setting(Path unit, String key) throws Exception {
        return Files.readAllLines(unit).stream()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .findFirst()
                .orElseThrow();
    }

    private String run(String line) throws Exception {
        return Shell.run(scratch, scratch.resolve("out"), List.of("bash", "-c", line))
                .output();
    }

    private Shell verify(String unit) throws Exception {
        Path file = Files.writeString(scratch.resolve("tenure@.service"), unit);
        return Shell.run(scratch, scratch.resolve("out"), List.of("systemd-analyze", "verify", file.toString()));
    }
}
