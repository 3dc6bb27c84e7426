package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs scripts of deploy/gcp/test as an ordinary user with real sudo, in private namespaces. */
final class GcpClusterIT {
    @TempDir
    Path scratch;

    @Test
    void theCommandsOfTheManualCreateCheckAndDeleteACluster() throws Exception {
        runInSandbox("first-steps.sh");
    }

    @Test
    @Tag("long")
    void anOrdinaryUserOperatesASecuredCluster() throws Exception {
        runInSandbox("operate.sh");
    }

    private void runInSandbox(String script) throws Exception {
        assumeTrue(
                LoopbackHost.isPossible() && Shell.has("sudo") && Shell.has("unshare") && Shell.has("etcdctl"),
                "it needs Linux, sshd, sudo and etcdctl");
        assumeTrue(
                Shell.run(scratch, scratch.resolve("out"), asRoot("unshare", "--mount", "--net", "true"))
                                .exitCode()
                        == 0,
                "private namespaces need root, or TENURE_TEST_SUDO=yes");
        Path java =
                Files.writeString(scratch.resolve("java"), ClassArchive.javaScript(ClassArchive.NODE, ClassArchive.KV));
        Path scripts = Repository.ROOT.resolve("deploy/gcp/test");
        Path out = scratch.resolve("out");
        String users = Files.readString(Path.of("/etc/passwd"));
        Process sandbox = new ProcessBuilder(asRoot(
                        "timeout",
                        "--signal=KILL",
                        "12m",
                        scripts.resolve("sandbox.sh").toString(),
                        Files.createDirectory(scratch.resolve("machines")).toString(),
                        System.getProperty("java.home"),
                        java.toString(),
                        scripts.resolve(script).toString()))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        sandbox.getOutputStream().close();
        assertThat(sandbox.waitFor()).as("%s", Files.readString(out)).isZero();
        assertThat(out).content().contains("all steps have passed");
        assertThat(Path.of("/etc/passwd")).hasContent(users);
    }

    private static List<String> asRoot(String... command) {
        List<String> words = new ArrayList<>(List.of(command));
        if ("yes".equals(System.getenv("TENURE_TEST_SUDO"))) {
            words.addAll(0, List.of("sudo", "-n"));
        }
        return words;
    }
}
