package io.tenure.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how bin/tenure and bin/kv start the JVM, with a fake java that prints its arguments and counts its class data
 * dumps.
 */
final class LauncherTest {
    private static final String JAVA = """
            #!/bin/sh
            case "$*" in
              -version) echo "openjdk version \\"$version\\"" >&2 ;;
              *AOTMode=record*) [ -z "$training_fails" ] && echo "$*" > profiles ;;
              *AOTMode=create*) echo dump >> "$JAVA_HOME/dumps"; { cat profiles; echo "$*"; } > new.jsa ;;
              *TrainingRun | *tenure.training*)
                if [ -n "$is_slow" ]; then echo $$ > "$JAVA_HOME/job"; exec /bin/sleep 300; fi
                { echo "Kv id: 1"; echo "@cp Kv 2"; } > loaded ;;
              *-Xshare:dump*) echo dump >> "$JAVA_HOME/dumps"; [ -z "$dump_fails" ] && cp classes new.jsa ;;
              *running) for _ in $(seq 600); do ls .cache/tenure/node-*.jsa 2> /dev/null && break; /bin/sleep 0.1; done; echo "$*" ;;
              *brief) for _ in $(seq 600); do [ -s "$JAVA_HOME/job" ] && break; /bin/sleep 0.1; done ;;
              *quoted) echo "$JDK_JAVA_OPTIONS" ;;
              *environment) echo "$home $key $name" ;;
              *) printf '<%s>' "$@"; echo ;;
            esac
            """;

    private static final String QUIET = "<--sun-misc-unsafe-memory-access=allow>";

    /** Begins a script with a {@code sleep} that returns at once, which skips the launcher's pause. */
    private static final String WITHOUT_PAUSE = """
            unset INVOCATION_ID KUBERNETES_SERVICE_HOST
            echo '#!/bin/sh' > jdk/sleep; chmod +x jdk/sleep; PATH=$PWD/jdk:$PATH
            """;

    @TempDir
    Path scratch;

    @BeforeEach
    void install() throws Exception {
        Files.writeString(Files.createDirectories(scratch.resolve("jdk/bin")).resolve("java"), JAVA);
        assertThat(run("""
                chmod +x jdk/bin/java; touch jdk/dumps
                mkdir -p app/conf; cp -R "$repo/deploy/bin" "$repo/deploy/lib" app; cp "$repo/deploy/jvm.options" app/conf
                touch app/lib/node.jar app/lib/kv.jar
                # The script sees an idle host with enough memory, whatever else runs on this one.
                mkdir -p proc/1 cgroup; echo 'MemAvailable:   2000000 kB' > proc/meminfo; echo init > proc/1/cmdline
                sed 's,/proc/,"$home"/../proc/,; s,/sys/fs/,"$home"/../,g' "$repo/deploy/lib/create-class-archive.sh" \\
                  > app/lib/create-class-archive.sh
                """)).isEqualTo(new Shell(0, ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "version=24.0.2 app/bin/tenure | is Java 24.0.2, but Tenure needs Java 25 or later",
                "version=1.8.0_392 app/bin/kv | is Java 1.8.0_392, but Tenure needs Java 25 or later",
                "version= app/bin/kv | does not run. Tenure needs Java 25 or later",
                "JAVA_HOME=nowhere app/bin/kv | kv: JAVA_HOME is nowhere, but nowhere/bin/java does not exist",
                "mkdir few; ln -s $(command -v dirname) few; JAVA_HOME= PATH=$PWD/few app/bin/tenure | tenure: Java was not found",
                "cp app/bin/kv jdk; jdk/kv | Link to bin/kv in the unpacked archive instead of copying it",
                "rm app/lib/kv.jar; app/bin/kv | lib/kv.jar is missing",
                "rm app/conf/jvm.options; app/bin/tenure | cannot read the JVM options in",
                "sh app/lib/create-class-archive.sh aot | --aot to train that cache even on a busy host",
                "TENURE_NODES_PER_HOST=0 app/bin/tenure | TENURE_NODES_PER_HOST must be auto or a number from 1 to 99, not '0'"
            })
    void aBrokenInstallationIsExplained(String script, String message) throws Exception {
        Shell refused = run(script);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains(message);
    }

    @Test
    void argumentsArriveUnchangedWhenTheLauncherIsASymlink() throws Exception {
        assertThat(run("mkdir a b; ln -s ../app/bin/kv a/kv; ln -s \"$PWD/a/kv\" b/other; b/other set '*' '' 'x y'")
                        .output())
                .endsWith("><set><*><><x y>\n");
    }

    @Test
    void theEnvironmentArrivesUnchanged() throws Exception {
        assertThat(run("home=a key=b name=c app/bin/kv environment")).isEqualTo(new Shell(0, "a b c\n"));
    }

    @Test
    void environmentVariablesAddOrReplaceJvmOptions() throws Exception {
        assertThat(run("TENURE_JVM=-XX:+UseG1GC TENURE_JAVA_OPTS=-XX:+UseZGC app/bin/tenure")
                        .output())
                .startsWith(QUIET + "<-XX:+UseZGC><-Dtenure.command");
        assertThat(run("TENURE_JAVA_OPTS='-Xms1g -Xmx1g' app/bin/tenure").output())
                .contains("<-XX:+ExitOnOutOfMemoryError>", "<-Xms1g><-Xmx1g><-Dtenure.command=app/bin/tenure>");
        assertThat(run("TENURE_JVM=-Xmx1g TENURE_JAVA_OPTS=-Dx app/bin/tenure").output())
                .startsWith(QUIET + "<-Xmx1g><-Dx><-Dtenure.command");
        assertThat(run("TENURE_JAVA_OPTS=-Xms4g TENURE_KV_JAVA_OPTS=-Dx app/bin/kv")
                        .output())
                .contains("<-Dx>")
                .doesNotContain("-Xms4g");
        assertThat(run("app/bin/tenure").output()).contains(QUIET);
    }

    @Test
    void onlyCommandsThatKeepRunningStartWithASmallHeap() throws Exception {
        for (String command : new String[] {"-o json register k v", "lock k -- job", "export a/ --dir d --follow"}) {
            assertThat(run("TENURE_KV_JAVA_OPTS=-Xms1g app/bin/kv " + command).output())
                    .containsSubsequence("<-Xms8m>", "<-Xms1g>");
        }
        assertThat(run("app/bin/kv import file").output()).contains("<import>").doesNotContain("-Xms");
    }

    @Test
    void aQuotedOptionStaysWhole() throws Exception {
        assertThat(run("TENURE_JVM='-Dx=\"a b\" -Xmx1g' app/bin/tenure quoted").output())
                .startsWith("-Dx=\"a b\" -Xmx1g");
    }

    @Test
    void onlyARunningNodePreallocatesItsHeap() throws Exception {
        String tenure = "TENURE_NODES_PER_HOST=1 app/bin/tenure --conf node.yaml";
        assertThat(run(tenure).output()).contains("AlwaysPreTouch");
        assertThat(run(tenure + " --check").output()).contains("<--check>").doesNotContain("AlwaysPreTouch");
    }

    @ParameterizedTest
    @CsvSource({
        "memory.max, 1073741824, true",
        "memory.max, max, false",
        "memory/memory.limit_in_bytes, 1073741824, true",
        "memory/memory.limit_in_bytes, 9223372036854771712, false",
        "cpu.max, 1, false"
    })
    void aContainerPreallocatesItsHeapOnlyUnderAMemoryLimit(String file, String limit, boolean preallocates)
            throws Exception {
        String output = run("""
                mkdir -p cgroup/memory; echo %s > cgroup/%s; sed s,/sys/fs/,, app/bin/tenure > app/bin/moved
                TENURE_NODES_PER_HOST=auto sh app/bin/moved --conf node.yaml
                """.formatted(limit, file)).output();
        assertThat(output).contains("MaxRAMPercentage=40");
        assertThat(output.contains("AlwaysPreTouch")).as(output).isEqualTo(preallocates);
    }

    @Test
    void onlyARunningNodeStartsAgents() throws Exception {
        String agents = "-Dcom.sun.management.jmxremote.port=9010 -javaagent:a.jar=9404 -Xmx1g -agentlib:jdwp=server=y";
        String tenure = "TENURE_JVM='" + agents + "' app/bin/tenure ";
        for (String command : List.of("verify data", "restore -", "join --check")) {
            assertThat(run(tenure + command).output()).startsWith(QUIET + "<-Xmx1g><-Dtenure.command");
        }
        assertThat(run(tenure + "join --region verify").output()).contains(agents.replace(" ", "><"));
        assertThat(run("JDK_JAVA_OPTIONS='-Dx -javaagent:\"a b\" -Dy' app/bin/tenure verify quoted")
                        .output())
                .isEqualTo("-Dx -Dy\n");
    }

    @Test
    void kvUsesTheInstalledCdsArchiveOnlyIfItFits() throws Exception {
        assertThat(run("sh app/lib/create-class-archive.sh kv")).isEqualTo(new Shell(0, ""));
        assertThat(run("unset HOME; app/bin/kv").output())
                .containsPattern("SharedArchiveFile=[^>]*/app/lib/kv-classes/kv-");
        assertThat(run("unset HOME; version=26 app/bin/kv get").output())
                .endsWith("<get>\n")
                .doesNotContain("SharedArchiveFile");
    }

    @Test
    void concurrentStartsCreateOneCdsArchive() throws Exception {
        assertThat(run("for i in 1 2 3 4 5 6; do app/bin/kv get > out$i & done; wait; cat out?")
                        .output())
                .hasLineCount(6);
        assertThat(run("app/bin/kv get").output()).contains("<-XX:SharedArchiveFile=");
        assertThat(dumps()).isOne();
    }

    @Test
    void theCdsArchiveResolvesNoConstantsInAdvance() throws Exception {
        assertThat(run("app/bin/kv > /dev/null; cat .cache/tenure/*.jsa")).isEqualTo(new Shell(0, "Kv id: 1\n"));
    }

    @Test
    void aNewJarOrRuntimeGetsANewCdsArchiveAndOldOnesAreRemoved() throws Exception {
        // The new jar has the size and the modification time of the old one, as two builds can.
        run("""
                app/bin/kv; app/bin/kv
                cp -p app/lib/kv.jar new.jar; mv new.jar app/lib/kv.jar; app/bin/kv
                version=26 app/bin/kv; version=27 app/bin/kv
                """);
        assertThat(dumps()).isEqualTo(4);
        assertThat(run("ls .cache/tenure | grep 'jsa$'").output()).hasLineCount(3);
    }

    @Test
    void kvRunsQuietlyIfItCannotCreateACdsArchive() throws Exception {
        for (String script : List.of(
                "dump_fails=yes app/bin/kv get",
                "app/bin/kv get",
                "HOME=$PWD/jdk/dumps app/bin/kv get",
                "unset HOME; app/bin/kv get")) {
            Shell ran = run(script);
            assertThat(ran.exitCode()).as(script).isZero();
            assertThat(ran.output()).hasLineCount(1).endsWith("<get>\n").doesNotContain("SharedArchiveFile");
        }
        assertThat(dumps()).as("a failed attempt is not repeated at once").isOne();
    }

    @Test
    void aNodeUsesTheInstalledCdsArchiveOnlyIfItFits() throws Exception {
        assertThat(run("""
                echo a > app/lib/node.jar; for i in 1 2; do sh app/lib/create-class-archive.sh --no-aot; done
                """)).isEqualTo(new Shell(0, ""));
        assertThat(run("unset HOME; app/bin/tenure").output()).containsPattern("SharedArchiveFile=[^>]*/app/lib/node-");
        assertThat(run("""
                version=26 app/bin/tenure
                TENURE_JAVA_OPTS=-XX:AOTCache=own app/bin/tenure
                echo b > new.jar; touch -r app/lib/node.jar new.jar; mv new.jar app/lib/node.jar; app/bin/tenure
                """).output()).hasLineCount(3).doesNotContain("SharedArchiveFile");
        assertThat(dumps()).isOne();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "printf 'java\\000-jar\\000/opt/lib/node-1f.jar\\000' > proc/1/cmdline | because a node is running",
                "echo 'MemAvailable: 900000 kB' > proc/meminfo | because less than 1 GiB of memory is available",
                "echo 536870912 > cgroup/memory.max | because less than 1 GiB of memory is available",
                "rm proc/meminfo | because the free memory is unknown",
                "export training_fails=yes | no AOT cache was created"
            })
    void anInstallationSucceedsWithoutAnAotCache(String obstacle, String message) throws Exception {
        Shell installed = run(obstacle + "; sh app/lib/create-class-archive.sh && ls app/lib");
        assertThat(installed.output()).contains(message).contains(".jsa").doesNotContain(".aot");
        assertThat(run("app/bin/tenure").output())
                .containsPattern("<-XX:SharedArchiveFile=[^>]*/app/lib/node-")
                .doesNotContain("AOTCache");
        assertThat(run("sh app/lib/create-class-archive.sh --aot; app/bin/tenure")
                        .output())
                .contains("AOTCache");
    }

    @Test
    void anInstalledNodeGetsAnAotCacheThatAFleetHasTrainedAndThatHasNoMachineCode() throws Exception {
        assertThat(run("for a in '' --aot ''; do sh app/lib/create-class-archive.sh $a; done"))
                .isEqualTo(new Shell(0, "Training the node's AOT cache. This takes about a minute.\n"));
        assertThat(dumps()).isEqualTo(2);
        assertThat(run("cat app/lib/node-*.aot").output().lines())
                .hasSize(2)
                .allMatch(options -> options.contains("-XX:-AOTAdapterCaching"))
                .noneMatch(options -> options.contains("TieredStopAtLevel"))
                .anyMatch(options -> options.contains("-Dtenure.training.clients="));
        assertThat(run("unset HOME; app/bin/tenure").output())
                .containsPattern("<-XX:AOTCache=[^>]*/app/lib/node-")
                .doesNotContain("SharedArchiveFile");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TENURE_JAVA_OPTS=-Dcom.sun.management.jmxremote.port=9010",
                "JAVA_TOOL_OPTIONS=-javaagent:a.jar",
                "echo --add-opens=a/b=c > options; TENURE_JAVA_OPTS=@options",
                "TENURE_JAVA_OPTS=-XX:StartFlightRecording"
            })
    void optionsThatRuleOutTheAotCacheSelectTheCdsArchive(String variable) throws Exception {
        assertThat(run("sh app/lib/create-class-archive.sh --aot; " + variable + " app/bin/tenure")
                        .output())
                .containsPattern("<-XX:SharedArchiveFile=[^>]*/app/lib/node-[0-9]*.jsa>")
                .doesNotContain("AOTCache");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "-Xmx1g              | TENURE_JAVA_OPTS=@options                    | true",
                "-Xshare:auto        | TENURE_JAVA_OPTS=@options                    | false",
                "-XX:AOTCache=own    | TENURE_JVM=@options                          | false",
                "-Xshare:auto        | JDK_JAVA_OPTIONS='\"@options\"'              | false",
                "-Xshare:auto        | JAVA_TOOL_OPTIONS=-XX:VMOptionsFile=options  | false",
                "AOTCache=own        | TENURE_JAVA_OPTS=-XX:Flags=options           | false",
                "-XX:VMOptionsFile=a | TENURE_JAVA_OPTS=@options                    | false"
            })
    void aNodeGetsNoArchiveIfAFileOfOptionsMaySelectAnother(String content, String variable, boolean getsOne)
            throws Exception {
        String output = run("""
                sh app/lib/create-class-archive.sh --aot
                echo %s > options; %s app/bin/tenure
                """.formatted(content, variable)).output();
        assertThat(output).contains("<-jar>");
        assertThat(output.contains("/app/lib/node-")).as(output).isEqualTo(getsOne);
    }

    @Test
    void aNodeStartsWithoutACdsArchiveAndLeavesOneForItsNextStart() throws Exception {
        String tenure = "app/bin/tenure";
        assertThat(run(WITHOUT_PAUSE + tenure + " --conf running").output())
                .endsWith("--conf running\n")
                .doesNotContain("SharedArchiveFile");
        assertThat(run("cat .cache/tenure/node-*.jsa").output()).isEqualTo("Kv id: 1\n");
        assertThat(run(tenure).output()).containsPattern("SharedArchiveFile=[^>]*/.cache/tenure/node-");
    }

    @Test
    void theCreationOfACdsArchiveEndsWithTheNodeAndLeavesNoLock() throws Exception {
        assertThat(run(WITHOUT_PAUSE + "is_slow=yes app/bin/tenure --conf brief"))
                .isEqualTo(new Shell(0, ""));
        Optional<ProcessHandle> job = ProcessHandle.of(
                Long.parseLong(Files.readString(scratch.resolve("jdk/job")).strip()));
        try {
            Await.until(() -> job.filter(ProcessHandle::isAlive).isEmpty(), () -> "the end of the launcher's job");
            Await.until(() -> scratch.resolve(".cache/tenure").toFile().list().length == 0, () -> "an empty cache");
        } finally {
            job.ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    private int dumps() throws Exception {
        return Files.readAllLines(scratch.resolve("jdk/dumps")).size();
    }

    private Shell run(String script) throws Exception {
        return Shell.bash(
                scratch,
                Map.of(
                        "JAVA_HOME",
                        scratch.resolve("jdk").toString(),
                        "HOME",
                        scratch.toString(),
                        "XDG_CACHE_HOME",
                        "",
                        "version",
                        "25.0.1"),
                script);
    }

    @Test
    void aNodeUnderAServiceManagerCreatesNoCdsArchive() throws Exception {
        assertThat(run("""
                unset INVOCATION_ID KUBERNETES_SERVICE_HOST; . app/lib/class-archive.sh; sleep() { echo "$who waits"; exit; }
                (who=service INVOCATION_ID=1; create_node_archive_later)
                (who=pod KUBERNETES_SERVICE_HOST=host; create_node_archive_later)
                (who=terminal; create_node_archive_later)
                """).output()).isEqualTo("terminal waits\n");
    }
}
