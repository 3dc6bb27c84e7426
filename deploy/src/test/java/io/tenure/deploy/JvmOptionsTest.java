package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.JvmOptions;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** deploy/jvm.options is the only place for JVM options, and the scripts and the benchmarks read it alike. */
final class JvmOptionsTest {
    private static final Path FILE = Repository.ROOT.resolve("deploy/jvm.options");

    @TempDir
    Path scratch;

    @Test
    void noScriptUnitOrImageDuplicatesTheJvmOptions() throws Exception {
        List<String> options = Files.readAllLines(FILE).stream()
                .filter(line -> line.startsWith("-"))
                .toList();
        assertThat(options).hasSizeGreaterThan(10);
        for (Path file : filesMatching("deploy/(?!src/).*")) {
            String text = Files.readString(file);
            if (!file.equals(FILE)) {
                // deploy/lib names G1 to replace it, and to create the class data archive, which needs it.
                assertThat(file.getParent().endsWith("deploy/lib") ? text.replace("-XX:+UseG1GC", "") : text)
                        .as("%s", file)
                        .doesNotContain(options);
                // Only deploy/lib and bin/kv may set -XX options, to divide the heap or to use the class data archive.
                assertThat(text.contains("-XX:") && !file.toString().matches(".*/deploy/(lib/.*|bin/kv)"))
                        .as("%s has a JVM option of its own", file)
                        .isFalse();
            }
        }
        for (Path file : filesMatching("bench/src/main/java/.*")) {
            assertThat(file).content().doesNotContain("InlineSmallCode", "MetaspaceSize", "G1HeapRegionSize");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 31})
    void benchmarksUseTheOptionsOfADeployment(int nodes) throws Exception {
        assertThat(read("server_jvm_options \"$file\" '' " + nodes, FILE)).isEqualTo(JvmOptions.deployed(nodes));
    }

    @Test
    void onlyANodeWithAHostOfItsOwnPreallocatesItsHeap() throws Exception {
        assertThat(JvmOptions.deployed(1))
                .contains("-XX:InitialRAMPercentage=40", "-XX:MaxRAMPercentage=40", "-XX:+AlwaysPreTouch");
        assertThat(JvmOptions.deployed(3))
                .contains("-XX:InitialRAMPercentage=3", "-XX:MaxRAMPercentage=13.3", "-XX:+ExitOnOutOfMemoryError")
                .doesNotContain("-XX:+AlwaysPreTouch");
        assertThat(read("server_jvm_options \"$file\" '' ''", FILE))
                .contains("-XX:MaxRAMPercentage=40", "-XX:+ExitOnOutOfMemoryError")
                .doesNotContain("-XX:+AlwaysPreTouch", "-XX:InitialRAMPercentage=40");
    }

    @Test
    void theOptionsOfTheUserComeLastAndMayNameAnotherCollector() throws Exception {
        assertThat(read("local_jvm_options \"$file\" -Xmx1g 3", FILE))
                .containsAll(JvmOptions.split(JvmOptions.shortCompiles() + " " + JvmOptions.metaspace()))
                .contains("-XX:MaxRAMPercentage=8.3", "-XX:+UseG1GC")
                .endsWith("-Xmx1g");
        assertThat(read("local_jvm_options \"$file\" -XX:+UseSerialGC 3", FILE)).doesNotContain("-XX:+UseG1GC");
    }

    @Test
    void aServerUsesG1UnlessAnotherCollectorIsNamedAnywhere() throws Exception {
        String g1 = "-XX:+UseG1GC";
        String other = "-XX:+UseParallelGC";
        String server = "server_jvm_options \"$file\" \"${own:-}\" 1";
        Path edited = Files.writeString(scratch.resolve("edited"), Files.readString(FILE) + other);

        assertThat(read(server, FILE)).contains(g1);
        assertThat(read(server, edited)).contains(other).doesNotContain(g1);
        assertThat(read("own=" + other + "; " + server, FILE)).contains(other).doesNotContain(g1);
        assertThat(read("JDK_JAVA_OPTIONS=" + other + "; " + server, FILE)).doesNotContain(g1);
        ClusterPlan plan = new ClusterPlan(1, scratch, scratch, List.of(), JvmOptions.deployed(1));
        assertThat(plan.jvmOptions()).contains(g1);
        assertThat(plan.withJvmOption(other).jvmOptions()).contains(other).doesNotContain(g1);
    }

    @Test
    void aFileThatWasEditedOnWindowsIsRead() throws Exception {
        Path edited = Files.writeString(
                scratch.resolve("edited"), Files.readString(FILE).replace("\n", "\r\n") + "-Xms4g # heap\r\n-Xmx4g");
        assertThat(read("server_jvm_options \"$file\" '' 1", edited))
                .startsWith(JvmOptions.deployed(1).toArray(String[]::new))
                .endsWith("-Xms4g", "-Xmx4g");
    }

    @ParameterizedTest
    @CsvSource({
        "-Xmx4g, ':1: put -Xmx4g into a section'",
        "[server];Xmx4g, ':2: expected a JVM option or one of'",
        "[servers], ':1: expected a JVM option or one of'",
        "[server];-Xms4g -Xmx4g, ':2: write one option per line'"
    })
    void anErrorInTheOptionsFileIsReportedWithItsLine(String text, String message) throws Exception {
        Path file = Files.writeString(scratch.resolve("wrong"), text.replace(';', '\n'));
        Shell refused = run("server_jvm_options \"$file\" '' 1", file);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains(file + message);
    }

    private List<String> read(String call, Path file) throws Exception {
        Shell shell = run(call, file);
        assertThat(shell.exitCode()).as(shell.output()).isZero();
        return JvmOptions.split(shell.output());
    }

    private Shell run(String call, Path file) throws Exception {
        String script = "fail() { echo \"$*\"; exit 1; }; . deploy/lib/jvm-options.sh; " + call + "; echo $jvm_options";
        return Shell.run(
                Repository.ROOT,
                scratch.resolve("out"),
                Map.of("file", file.toString(), "JAVA_TOOL_OPTIONS", ""),
                List.of("sh", "-euc", script));
    }

    private static List<Path> filesMatching(String regex) {
        return Repository.files(regex).stream().map(Repository.ROOT::resolve).toList();
    }
}
