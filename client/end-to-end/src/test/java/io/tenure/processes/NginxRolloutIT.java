package io.tenure.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ClassArchive;
import io.tenure.bench.harness.process.ClusterPlan;
import io.tenure.bench.harness.process.ProcessCluster;
import io.tenure.cli.terminal.Deadline;
import io.tenure.cli.terminal.ProcessTree;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyRange;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs exporters with a real nginx each, as docs/config-files.md describes. */
final class NginxRolloutIT {
    private static final String NGINX = "/usr/sbin/nginx";
    private static final String[] PROTECT = {"--protect-registrations=500ms", "--timeout=1s"};
    private static final String CONFIGURATION = """
            daemon off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
                uwsgi_temp_path tmp; scgi_temp_path tmp;
                upstream api { server unix:none down; include api/*; }
                upstream web { server unix:none down; include web/*; }
                server {
                    include listen.conf;
                    location /version { include sites/version.conf; }
                    location /backend { proxy_pass http://web/version; }
                }
            }
            """;

    @TempDir
    private Path directory;

    private final List<ProcessHandle> started = new ArrayList<>();
    private final List<HttpServer> backends = new ArrayList<>();
    private List<Integer> ports;
    private String addresses;

    @AfterEach
    void stopProcesses() {
        started.forEach(process -> new ProcessTree(process).stop(Duration.ZERO, System.err::println));
        backends.forEach(backend -> backend.stop(0));
    }

    @Test
    void aTypoReachesNoHostAndAGoodChangeAndABackendReachAll() throws Exception {
        assumeTrue(Files.isExecutable(Path.of(NGINX)), "no nginx on this machine");
        ports = FreePorts.find(3);
        try (ProcessCluster cluster = new ProcessCluster(
                        ClassArchive.plan(3, Files.createDirectory(directory.resolve("data")), "lan"));
                TenureClient client = cluster.connect()) {
            cluster.startAll();
            addresses = cluster.addresses();
            write("config/nginx.conf", CONFIGURATION);
            client.setAll(Map.of("app/nginx.conf", CONFIGURATION, "app/sites/version.conf", "return 200 one;"));
            startHosts();
            awaitAll("/version", "one");
            Await.until(() -> client.count(KeyRange.prefix("hosts/app/")) == 3, this::log);

            assertThat(exitCode(job("retrun 200 typo;"))).as(this::log).isEqualTo(4);
            for (int port : ports) {
                assertThat(log()).contains(port + "/conf' rejected");
                assertThat(directory.resolve(port + "/conf/sites/version.conf")).hasContent("return 200 one;");
            }
            awaitAll("/version", "one");

            // The reloads are held back, so that the leader dies between the import and the reports.
            write("hold", "");
            Process job = job("return 200 two;");
            Await.until(() -> client.get("app/sites/version.conf").orElseThrow().contains("two"), this::log);
            cluster.kill(cluster.awaitLeader(Await.TIMEOUT).id());
            Files.delete(directory.resolve("hold"));
            assertThat(exitCode(job)).as(this::log).isZero();
            awaitAll("/version", "two");

            checkBackend(client);
        }
    }

    /** One nginx is the proxy, and each backend is a small HTTP server of this test that responds with its name. */
    @Test
    void healthyBackendsKeepGettingRequests() throws Exception {
        assumeTrue(Files.isExecutable(Path.of(NGINX)), "no nginx on this machine");
        ports = FreePorts.find(1);
        ClusterPlan plan = ClassArchive.plan(1, directory.resolve("data"), "lan");
        try (ProcessCluster cluster = new ProcessCluster(plan)) {
            cluster.startAll();
            addresses = cluster.addresses();
            Process exporter;
            try (TenureClient client = connect()) {
                client.setAll(Map.of("app/nginx.conf", CONFIGURATION, "app/sites/version.conf", "return 200 one;"));
                register(client, "a", "b");
                exporter = startHosts(PROTECT).get(0);
                awaitBackends("a", "b");
                assertThat(exitCode(kv("backup", "backup"))).as(this::log).isZero();
                loseAndReplaceBackends(client);
                client.setAll(Map.of("app/sites/version.conf", "return 200 two;", "app/sites/new.conf", "# new"));
                awaitAll("/version", "two");
            }
            cluster.kill(0);
            Files.move(cluster.dataFolder(0), directory.resolve("lost"));
            Path settings = plan.folder().resolve("node0.yaml");
            Files.writeString(settings, Files.readString(settings).replace("clusterId: ", "clusterId: restored-"));
            ClusterPlan.CommandResult restore = plan.run("restore", "--conf=" + settings, directory + "/backup");
            assertThat(restore.exitCode()).as("%s", restore).isZero();
            cluster.start(0);
            try (TenureClient client = connect()) {
                assertThat(exitCode(exporter)).as(this::log).isOne();
                ignoreOutdatedRegistrations(client);
                expire(client, "a", "b");
                followRestoredCluster(client);
            }
        }
    }

    /** An included file stands for the backend's DNS record: without either, {@code nginx -t} fails. */
    @Test
    void aHeldFileThatNginxRefusesDoesNotBlockTheDeploymentOfAnotherService() throws Exception {
        assumeTrue(Files.isExecutable(Path.of(NGINX)), "no nginx on this machine");
        ports = FreePorts.find(1);
        try (ProcessCluster cluster = new ProcessCluster(ClassArchive.plan(1, directory.resolve("data"), "lan"))) {
            cluster.startAll();
            addresses = cluster.addresses();
            try (TenureClient client = connect()) {
                client.setAll(Map.of("app/nginx.conf", CONFIGURATION, "app/sites/version.conf", "return 200 one;"));
                Path address = Files.writeString(directory.resolve("address"), "server unix:api;");
                client.setExpiring("app/api/only", "include \"" + address + "\";", Duration.ofHours(1));
                register(client, "old");
                startHosts(PROTECT);
                awaitBackends("old");
                client.expire("app/api/only", Duration.ofMillis(1));
                awaitLog("lost the cluster: 'api/only'");
                Files.delete(address);

                register(client, "new");
                client.delete("app/web/old");
                awaitBackends("new");
                awaitLog("are removed: 'api/only'");
            }
        }
    }

    private void loseAndReplaceBackends(TenureClient client) throws Exception {
        expire(client, "a", "b");
        awaitLog("lost the cluster: 'web/a', 'web/b'");
        client.setExpiring("app/web/typo", "server 127.0.0.1:" + ports.get(0), Duration.ofHours(1));
        awaitLog("left out: 'web/typo'");
        client.setExpiring("timer", "", Duration.ofSeconds(2));
        Await.until(() -> serves("a", "b") && client.get("timer").isEmpty(), this::log);
        awaitBackends("a", "b");

        // Backend a is replaced as after SIGTERM, and b as after kill -9.
        register(client, "a", "c", "d");
        client.delete("app/web/a");
        awaitBackends("c", "d");
    }

    private void ignoreOutdatedRegistrations(TenureClient client) throws Exception {
        Process patient = startExporter(ports.get(0), "--protect-registrations=1h");
        awaitLog("while services register again");
        client.setExpiring("timer", "", Duration.ofSeconds(2));
        Await.until(() -> serves("c", "d") && client.get("timer").isEmpty(), this::log);
        assertThat(directory.resolve(ports.get(0) + "/conf/web/a")).doesNotExist();
        patient.destroy();
        exitCode(patient);
    }

    private void followRestoredCluster(TenureClient client) throws Exception {
        startExporter(ports.get(0), PROTECT); // This is the job of systemd.
        Await.until(() -> serves("c", "d") && get(ports.get(0), "/version").equals("one"), this::log);
        awaitBackends("c", "d");

        Matcher kept = Pattern.compile("kept in (.*): 'sites/new.conf', 'sites/version.conf'\n")
                .matcher(log());
        assertThat(kept.find()).as(this::log).isTrue();
        assertThat(exitCode(kv("import", "--dir=" + kept.group(1), "--prefix=app/")))
                .isZero();
        assertThat(client.get("app/sites/new.conf")).contains("# new");
        awaitAll("/version", "two");
    }

    private void register(TenureClient client, String... names) throws IOException {
        for (String name : names) {
            HttpServer backend = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            backends.add(backend);
            backend.createContext("/", request -> {
                request.sendResponseHeaders(200, name.length());
                request.getResponseBody().write(name.getBytes(StandardCharsets.UTF_8));
                request.close();
            });
            backend.start();
            String server = "server 127.0.0.1:" + backend.getAddress().getPort() + ";";
            client.setExpiring("app/web/" + name, server, Duration.ofHours(1));
        }
    }

    /** Lets the keys expire together, as those of backends that have lost the cluster do. */
    private void expire(TenureClient client, String... names) throws InterruptedException {
        client.execute(Transaction.of(Stream.of(names)
                .map(name -> Step.expire("app/web/" + name, Duration.ofMillis(1)))
                .toList()));
        Await.until(() -> client.count(KeyRange.prefix("app/web/")) == 0, this::log);
    }

    /** Fails unless one of these backends responds. */
    private boolean serves(String... names) {
        assertThat(get(ports.get(0), "/backend")).as(this::log).isIn(List.of(names));
        return true;
    }

    private void awaitBackends(String... names) throws InterruptedException {
        Await.until(
                () -> Stream.generate(() -> get(ports.get(0), "/backend"))
                        .limit(8)
                        .collect(Collectors.toSet())
                        .equals(Set.of(names)),
                this::log);
    }

    private void awaitLog(String text) throws InterruptedException {
        Await.until(() -> log().contains(text), this::log);
    }

    private TenureClient connect() {
        return TenureClient.connect(ClientOptions.of(addresses).withTimeout(Await.TIMEOUT));
    }

    /** The backend's address keeps responding, so only a changed upstream list makes nginx return 502. */
    private void checkBackend(TenureClient client) throws Exception {
        String server = "server 127.0.0.1:" + ports.get(0) + ";";
        Process backend = kv("register", "app/web/a", server, "--ttl=4s", "--", "sleep", "600");
        awaitAll("/backend", "two");
        // A busy machine can let the key expire, but a reload for each renewal would leave no TTL without one.
        Deadline end = Deadline.after(Await.TIMEOUT);
        long reloads;
        do {
            assertThat(end.hasPassed()).as("reloads during renewals").isFalse();
            reloads = Files.size(directory.resolve("reloads"));
            client.setExpiring("timer", "", Duration.ofSeconds(5));
            Await.until(() -> client.get("timer").isEmpty(), this::log);
        } while (Files.size(directory.resolve("reloads")) != reloads);
        awaitAll("/backend", "two");
        new ProcessTree(backend.toHandle()).kill();
        awaitAll("/backend", "502");

        backend = kv("register", "app/web/a", server, "--ttl=1h", "--", "sleep", "600");
        Await.until(() -> client.get("app/web/a").isPresent(), this::log);
        List<ProcessHandle> service = backend.children().toList();
        started.addAll(service);
        backend.destroy();
        assertThat(exitCode(backend)).isEqualTo(143);
        assertThat(client.get("app/web/a")).isEmpty();
        assertThat(service).hasSize(1).noneMatch(ProcessTree::isRunning);
    }

    /** Returns the exporters. */
    private List<Process> startHosts(String... options) throws Exception {
        List<Process> exporters = new ArrayList<>();
        for (int port : ports) {
            write(port + "/conf/listen.conf", "listen 127.0.0.1:" + port + ";");
            exporters.add(startExporter(port, options));
        }
        for (int port : ports) {
            Await.until(() -> Files.exists(directory.resolve(port + "/conf/nginx.conf")), this::log);
            start(List.of("sh", "-c", "exec " + nginx(port) + " -c conf/nginx.conf"));
        }
        return exporters;
    }

    private Process startExporter(int port, String... options) throws Exception {
        String reload = "while test -e hold -o ! -s $0/nginx.pid; do sleep 0.1; done; echo >> reloads; " + nginx(port)
                + " -c conf/nginx.conf -s reload";
        List<String> words = new ArrayList<>(List.of(
                "export",
                "app/",
                "--dir=" + port + "/conf",
                "--follow",
                "--check=" + nginx(port) + " -t -c {}/nginx.conf",
                "--report=hosts/app/",
                "--quiet-period=100ms",
                "--command-timeout=2m",
                "--retries=1"));
        words.addAll(List.of(options));
        words.addAll(List.of("--", "sh", "-c", reload, "" + port));
        return kv(words.toArray(String[]::new));
    }

    private String nginx(int port) {
        return NGINX + " -e stderr -p \"" + directory + "/" + port + '"';
    }

    private void awaitAll(String path, String expected) throws InterruptedException {
        Await.until(() -> ports.stream().allMatch(port -> get(port, path).equals(expected)), this::log);
    }

    /** Returns the body, or the status of an error. */
    private static String get(int port, String path) {
        try {
            HttpURLConnection http = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
            http.setReadTimeout((int) Await.TIMEOUT.toMillis());
            http.setRequestProperty("Connection", "close");
            return http.getResponseCode() == 200
                    ? new String(http.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    : "" + http.getResponseCode();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private Process job(String site) throws Exception {
        write("config/sites/version.conf", site);
        return kv("import", "--dir=config", "--prefix=app/", "--prune", "--wait-for=hosts/app/");
    }

    private Process kv(String... words) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Stream<String> kv = Stream.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m",
                ClassArchive.KV.option(),
                "-jar",
                ClassArchive.KV.jar().toString(),
                "--cluster=" + addresses);
        return start(Stream.concat(kv, Stream.of(words)).toList());
    }

    private Process start(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(directory.resolve("log").toFile()))
                .start();
        started.add(process.toHandle());
        return process;
    }

    private int exitCode(Process process) throws InterruptedException {
        Await.until(() -> !process.isAlive(), this::log);
        return process.exitValue();
    }

    private String log() {
        return contentOf(directory.resolve("log").toFile());
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        Files.writeString(directory.resolve(name), text);
    }
}
