package io.tenure.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.api.redis.RespClient;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.Shell;
import io.tenure.deploy.EtcdEndpoints;
import io.tenure.manual.Markdown;
import io.tenure.protocol.TenureVersion;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the contents of the release archive, and its commands with a real Java runtime. */
final class ArchiveIT {

    @TempDir
    static Path shared;

    private static Path home;

    @TempDir
    Path scratch;

    @BeforeAll
    static void unpack() throws Exception {
        home = Files.createDirectory(shared.resolve("my programs")).resolve(ReleaseArchive.NAME);
        List<String> tar = List.of("tar", "-xzf", ReleaseArchive.file().toString());
        assertThat(Shell.run(home.getParent(), shared.resolve("out"), tar)).isEqualTo(new Shell(0, ""));
        Path bin = Files.createDirectory(shared.resolve("bin"));
        for (String program : List.of("tenure", "kv")) {
            Files.createSymbolicLink(bin.resolve(program), bin.relativize(home.resolve("bin/" + program)));
        }
    }

    @Test
    void theArchiveContainsTheDocumentedFiles() throws Exception {
        assertThat(List.of(
                        "conf/node0.yaml",
                        "conf/single.yaml",
                        "conf/jvm.options",
                        "systemd/tenure@.service",
                        "systemd/tenure-livez@.timer",
                        "monitoring/alerts.yaml",
                        "monitoring/dashboard.json",
                        "licenses/LICENSE",
                        "docs/getting-started.md",
                        "client/examples/go/add.go",
                        "client/examples/go/report.go",
                        "client/examples/javascript/watch.mjs",
                        "client/examples/python/lock.py",
                        "client/examples/pom.xml"))
                .allSatisfy(file -> assertThat(home.resolve(file)).isNotEmptyFile());
        assertThat(home.resolve("systemd/tenure@.service"))
                .content()
                .contains(" /opt/tenure/bin/tenure $TENURE_ARGUMENTS --conf ");
    }

    /** {@code .ci/check-builds archive} builds a project against it, but that needs no sources or Javadoc. */
    @Test
    void theMavenRepositoryHasSourcesAndJavadoc() throws Exception {
        assertThat(entries("client", "sources")).contains("io/tenure/client/TenureClient.java");
        assertThat(entries("client", "javadoc"))
                .contains("index.html", "io/tenure/client/recipes/Election.html")
                .noneMatch(name -> name.matches("io/tenure/(cli|client/logic|client/driver)/.*"));
        assertThat(entries("testkit", "sources")).contains("io/tenure/testkit/TenureCluster.java");
        assertThat(entries("testkit", "javadoc")).contains("io/tenure/testkit/TenureCluster.html");
    }

    private static List<String> entries(String artifact, String classifier) throws IOException {
        Path jar = home.resolve(
                "sdk/io/tenure/%1$s/%2$s/%1$s-%2$s-%3$s.jar".formatted(artifact, TenureVersion.current(), classifier));
        assertThat(Path.of(jar + ".sha1")).isNotEmptyFile();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    @Test
    void everyLinkLeadsToAFileOfTheArchive() throws Exception {
        List<Path> pages;
        try (Stream<Path> files = Files.walk(home)) {
            pages = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        assertThat(pages).contains(home.resolve("README.md"), home.resolve("CHANGELOG.md"));
        for (Path page : pages) {
            assertThat(markdown(page).links().stream().map(URI::create).filter(link -> !link.isAbsolute()))
                    .as("the links of %s", page)
                    .allSatisfy(link -> {
                        Path target = link.getPath().isEmpty() ? page : page.resolveSibling(link.getPath());
                        assertThat(target).exists().startsWith(home);
                        if (link.getFragment() != null) {
                            assertThat(markdown(target).anchors()).contains(link.getFragment());
                        }
                    });
        }
    }

    /** GettingStartedIT runs the commands that the two pages share. */
    @Test
    void theFirstPageSetsThePathAndThenFollowsGettingStarted() throws Exception {
        List<String> blocks = markdown(home.resolve("README.md")).blocks("sh");
        List<String> findKv = List.of("bash", "-c", blocks.get(0) + "; test \"$(command -v kv)\" -ef bin/kv");

        assertThat(Shell.run(home, scratch.resolve("out"), findKv)).isEqualTo(new Shell(0, ""));
        assertThat(markdown(home.resolve("docs/getting-started.md")).blocks("sh"))
                .containsSequence(blocks.subList(1, blocks.size()));
    }

    private static Markdown markdown(Path page) throws IOException {
        return new Markdown(Files.readString(page));
    }

    /** Tar gives a directory without an entry the mode of the umask, which may lock out the user of the node. */
    @Test
    void everyDirectoryHasAnEntryThatOthersMayEnter() throws Exception {
        List<String> tar = List.of("tar", "-tvzf", ReleaseArchive.file().toString());
        List<String> entries = Shell.run(scratch, scratch.resolve("out"), tar)
                .output()
                .lines()
                .filter(line -> line.startsWith("drwxr-xr-x"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .toList();
        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files.filter(Files::isDirectory)
                            .map(each -> home.getParent().relativize(each) + "/"))
                    .containsExactlyInAnyOrderElementsOf(entries);
        }
    }

    @Test
    void everyBundledLibraryHasItsLicense() throws Exception {
        List<String[]> rows = Files.readAllLines(home.resolve("licenses/THIRD-PARTY.txt")).stream()
                .filter(line -> line.contains("  https://"))
                .map(line -> line.split(" {2,}", -1))
                .toList();
        assertThat(rows)
                .allSatisfy(
                        row -> assertThat(home.resolve("licenses/" + row[3])).isNotEmptyFile());
        for (String jar : List.of("lib/node.jar", "lib/kv.jar")) {
            try (ZipFile zip = new ZipFile(home.resolve(jar).toFile())) {
                assertThat(zip.stream()
                                .map(ZipEntry::getName)
                                .filter(name -> name.endsWith(".class"))
                                .map(name -> name.replaceFirst("^META-INF/versions/\\d+/", "")
                                        .replace('/', '.'))
                                .filter(name -> !name.startsWith("io.tenure."))
                                .filter(name -> rows.stream().noneMatch(row -> name.startsWith(row[1] + "."))))
                        .as("classes in %s that licenses/THIRD-PARTY.txt does not cover", jar)
                        .isEmpty();
            }
        }
    }

    @Test
    void usageAndErrorsNameTheCommandAsItWasTyped() throws Exception {
        assertThat(run("tenure verify --help").output()).startsWith("Usage: tenure verify ");
        assertThat(run("\"$home/bin/tenure\" demo --restart 3"))
                .isEqualTo(new Shell(1, "tenure: --restart must be 0, 1 or 2, not 3; see --help\n"));
    }

    @Test
    void completionOffersCommandsAndOptions() throws Exception {
        String script = """
                . "$home/completion/tenure.bash"
                try() { COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _tenure_complete; echo "${COMPREPLY[*]}"; }
                try tenure d; try kv de; try kv --timeout 1s get --req
                try kv user token r; try kv user add alice --mon; try kv --ca s
                """;
        assertThat(run(script)).isEqualTo(new Shell(0, "demo\ndelete delete-prefix\n--require\nremove\n--monitor\n\n"));
    }

    @Test
    void kvLoadsItsClassesFromTheCdsArchiveAndSurvivesItsCorruption() throws Exception {
        String script = """
                export XDG_CACHE_HOME="$PWD/cache" TENURE_KV_JAVA_OPTS="-Xlog:class+load:file=$PWD/loaded"
                kv --version
                grep -E ' (io.tenure.cli.Kv|picocli.CommandLine) ' loaded | grep -c 'shared objects file'
                chmod u+w cache/tenure/*.jsa
                dd if=/dev/zero of="$(ls cache/tenure/*.jsa)" bs=65536 seek=16 count=64 conv=notrunc 2> /dev/null
                kv --version
                """;
        String version = "tenure " + TenureVersion.current() + "\n";
        assertThat(run(script)).isEqualTo(new Shell(0, version + "2\n" + version));
    }

    @Test
    void theNodeLoadsItsClassesFromTheInstalledCdsArchiveAndSurvivesItsCorruption() throws Exception {
        String script = """
                cp -R "$home" own; chmod -R u+w own; sh own/lib/create-class-archive.sh --no-aot
                TENURE_JAVA_OPTS=-Xlog:class+load:file=loaded own/bin/tenure --version
                grep -c 'io.tenure.server.cli.Main source: shared objects file' loaded
                # This node stops after its first lines, because its data directory is a file.
                echo "{nodeId: 0, clusterId: c, dataDir: loaded, members: [{id: 0, peer: '127.0.0.1:1', client: '127.0.0.1:2'}]}" > node.yaml
                own/bin/tenure --conf node.yaml 2>&1 | grep -c 'the JVM uses the class data archive .*/own/lib/node-'
                chmod u+w own/lib/*.jsa
                dd if=/dev/zero of="$(ls own/lib/*.jsa)" bs=65536 seek=16 count=64 conv=notrunc 2> /dev/null
                own/bin/tenure --conf node.yaml 2>&1 | grep -c 'the JVM cannot use the class data archive'
                own/bin/tenure --version
                """;
        String version = "tenure " + TenureVersion.current() + "\n";
        assertThat(run(script)).isEqualTo(new Shell(0, version + "1\n1\n1\n" + version));
    }

    @Test
    void aNodeRunsLuaScriptsAndItsIdleWorkerEndsWithIt() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        Files.writeString(scratch.resolve("node.yaml"), """
                nodeId: 0
                clusterId: lua
                dataDir: data
                members: [{id: 0, peer: '127.0.0.1:%d', client: '127.0.0.1:%d'}]
                redis: {port: %d, timeoutMillis: 20000}
                """.formatted(ports.get(0), ports.get(1), ports.get(2)));
        ProcessBuilder builder = new ProcessBuilder(shared.resolve("bin/tenure").toString(), "--conf", "node.yaml")
                .directory(scratch.toFile())
                .redirectErrorStream(true)
                .redirectOutput(scratch.resolve("node.out").toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("TENURE_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        Process node = builder.start();
        try (RespClient client = Await.await(
                Await.TIMEOUT, () -> connectIfOpen(ports.get(2)), () -> read(scratch.resolve("node.out")))) {
            assertThat(client.call("EVAL", "return cjson.encode({redis.call('incr', KEYS[1])})", "1", "n"))
                    .isEqualTo("\"[1]\"");
            ProcessHandle worker = node.children().findFirst().orElseThrow();
            node.destroyForcibly();
            Await.until(() -> worker.info().command().isEmpty(), () -> "the worker still runs");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static RespClient connectIfOpen(int port) {
        try {
            return new RespClient(port);
        } catch (IOException notOpenYet) {
            return null;
        }
    }

    @Test
    void theDemoNamesAPortThatIsInUseAndCreatesNothing() throws Exception {
        try (ServerSocket taken = listenInRange()) {
            Shell refused = run("tenure demo --base-port " + (taken.getLocalPort() - 100));
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.output())
                    .startsWith(
                            "tenure: cannot listen on 127.0.0.1:" + taken.getLocalPort() + ", the peer port of node 0")
                    .contains("--base-port")
                    .hasLineCount(1);
        }
        assertThat(scratch.resolve("tenure-demo")).doesNotExist();
    }

    @Test
    void theNodesExitWhenTheDemoIsKilled() throws Exception {
        Process demo = startDemoOnFreePorts();
        List<ProcessHandle> nodes = demo.descendants().toList();
        try {
            assertThat(nodes).hasSize(3);
            assertThat(run("tenure demo").output()).startsWith("tenure: a demo is already running in ");
            demo.destroyForcibly().waitFor();
            // An orphan may remain a zombie in a container, and a zombie has no command line.
            Await.until(
                    () -> nodes.stream().allMatch(node -> node.info().command().isEmpty()),
                    () -> "nodes are still running");
            assertThat(run("tenure demo --restart 0").output()).startsWith("tenure: no demo is running in ");
        } finally {
            demo.destroyForcibly();
            nodes.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDemoServesEtcdClientsAtTheEndpointsThatItPrints(boolean asksForUsualPort) throws Exception {
        boolean isUsualPortFree;
        try (ServerSocket usual = EtcdEndpoints.takeUsualPort()) {
            isUsualPortFree = usual != null;
        }
        Process demo = asksForUsualPort ? startDemoOnFreePorts("--etcd") : startDemoOnFreePorts();
        try {
            Path output = scratch.resolve("demo.out");
            Await.until(() -> read(output).contains("The cluster is ready"), () -> read(output));
            List<String> endpoints = EtcdEndpoints.printedIn(read(output));
            assertThat(endpoints).hasSize(3);
            assertThat(endpoints.get(0).endsWith(":" + EtcdEndpoints.USUAL_PORT))
                    .isEqualTo(asksForUsualPort && isUsualPortFree);
            EtcdEndpoints.assertServed(endpoints);
        } finally {
            demo.descendants().forEach(ProcessHandle::destroyForcibly);
            demo.destroyForcibly().waitFor();
        }
    }

    @Test
    void aSecuredDemoRestartsANodeOrReportsWhyNot() throws Exception {
        Process demo = startDemoOnFreePorts("--secure");
        try {
            Path output = scratch.resolve("demo.out");
            Await.until(() -> read(output).contains("The cluster is ready"), () -> read(output));
            String printed = read(output)
                    .lines()
                    .filter(line -> line.startsWith("  . ") || line.endsWith(" set greeting hello"))
                    .collect(Collectors.joining("\n"));
            assertThat(run("cd /\n" + printed)).isEqualTo(new Shell(0, "OK\n"));
            Matcher row = Pattern.compile("(?m)^0 +(\\d+) +\\S+ +\\S+:(\\d+) ").matcher(read(output));
            assertThat(row.find()).as(read(output)).isTrue();
            ProcessHandle.of(Long.parseLong(row.group(1))).orElseThrow().destroyForcibly();
            Await.until(() -> read(output).contains("Node 0 exited"), () -> read(output));

            try (ServerSocket redisPort =
                    new ServerSocket(Integer.parseInt(row.group(2)), 1, InetAddress.getLoopbackAddress())) {
                Shell restart = run("tenure demo --restart 0");
                assertThat(restart.exitCode()).isOne();
                assertThat(restart.output()).contains("node 0 did not start", ":" + redisPort.getLocalPort());
            }
            assertThat(run("tenure demo --restart 0").output()).startsWith("Node 0 is running again");
        } finally {
            demo.descendants().forEach(ProcessHandle::destroyForcibly);
            demo.destroyForcibly().waitFor();
        }
        theDirectoryStaysSecuredWithoutTheOption();
    }

    private void theDirectoryStaysSecuredWithoutTheOption() throws Exception {
        Files.delete(scratch.resolve("tenure-demo/node_2.pid"));
        Process demo = startDemoOnFreePorts();
        demo.descendants().forEach(ProcessHandle::destroyForcibly);
        demo.destroyForcibly().waitFor();
        assertThat(scratch.resolve("tenure-demo/node0.yaml")).content().contains("\nsecurity: {");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns once all nodes have been launched. A demo that finds one of its ports in use exits, and another range is
     * tried.
     */
    private Process startDemoOnFreePorts(String... options) throws Exception {
        for (int base = 29_000; base < 32_000; base += 300) {
            ProcessBuilder builder = new ProcessBuilder(
                            shared.resolve("bin/tenure").toString(), "demo", "--base-port", Integer.toString(base))
                    .directory(scratch.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(scratch.resolve("demo.out").toFile());
            builder.command().addAll(List.of(options));
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
            builder.environment().put("TENURE_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
            Process demo = builder.start();
            Path lastPid = scratch.resolve("tenure-demo/node_2.pid");
            Await.until(() -> !demo.isAlive() || Files.exists(lastPid), () -> "no node started");
            if (!demo.waitFor(0, TimeUnit.SECONDS)) {
                return demo;
            }
            assertThat(scratch.resolve("demo.out")).content().contains("cannot listen on");
        }
        throw new IllegalStateException("no free ports");
    }

    private static ServerSocket listenInRange() throws Exception {
        while (true) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            if (socket.getLocalPort() < 65_000) {
                return socket;
            }
            socket.close();
        }
    }

    /** The cache directory cannot be created, because its parent is a file. kv must work without it. */
    private Shell run(String script) throws Exception {
        return Shell.run(
                scratch,
                scratch.resolve("out"),
                Map.of(
                        "PATH", shared.resolve("bin").toString(),
                        "home", home.toString(),
                        "XDG_CACHE_HOME", scratch.resolve("out/cache").toString()),
                List.of("bash", "-c", script));
    }
}
