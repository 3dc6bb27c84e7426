package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the script that makes CI fail when a test is skipped. */
final class CheckSkipsTest {
    private static final String REPORT = """
            <testsuite name="io.tenure.PortTest(slow)" tests="3" skipped="2">
              <testcase name="runs" classname="io.tenure.PortTest(slow)" time="0.1"/>
              <testcase name="needsCurl(Path)[1]" classname="io.tenure.PortTest(slow)" time="0.0">
                <skipped message="no curl"/>
              </testcase>
              <testcase name="needsCurlToo" classname="io.tenure.PortTest(slow)" time="0.0">
                <skipped type="org.opentest4j.TestAbortedException"><![CDATA[no curl]]></skipped>
              </testcase>
            </testsuite>
            """;

    @TempDir
    Path scratch;

    @Test
    void everySkippedTestMustBeListedWithAReason() throws Exception {
        Files.writeString(scratch.resolve("TEST-io.tenure.PortTest-slow.xml"), REPORT);
        String first = "PortTest#needsCurl It needs curl.\n";

        assertThat(check(first + "PortTest#needsCurlToo So does this.\n").exitCode())
                .isZero();
        for (String list : List.of(first, first + "PortTest#needsCurlToo\n")) {
            Shell failed = check(list);
            assertThat(failed.exitCode()).isOne();
            assertThat(failed.output()).containsOnlyOnce("SKIPPED").contains("SKIPPED: PortTest#needsCurlToo ");
        }
    }

    @Test
    void missingReportsAreAnError() throws Exception {
        assertThat(check("")).isEqualTo(new Shell(2, "check-skips: . contains no test reports\n"));
    }

    private Shell check(String list) throws Exception {
        Files.writeString(scratch.resolve("list"), list);
        String script = Repository.ROOT.resolve(".ci/check-skips").toString();
        return Shell.run(scratch, scratch.resolve("out"), List.of("bash", script, "list", "."));
    }
}
