package io.tenure.bench.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.cli.terminal.Deadline;
import io.tenure.cli.terminal.ProcessTree;
import io.tenure.client.ClientOptions;
import io.tenure.client.KeyRange;
import io.tenure.client.TenureClient;
import io.tenure.transport.FreePorts;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolls out a configuration to three exporters with a real nginx each, as docs/config-files.md describes. */
final class NginxRolloutIT {
    private static final String NGINX = "/usr/sbin/nginx";
    private static final String CONFIGURATION = """
            daemon off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
                uwsgi_temp_path tmp; scgi_temp_path tmp;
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
    private List<Integer> ports;
    private String addresses;

    @AfterEach
    void stopProcesses() {
        started.forEach(process -> new ProcessTree(process).stop(Duration.ZERO, System.err::println));
    }

    @Test
    void aTypoReachesNoHostAndAGoodChangeAndABackendReachAll() throws Exception {
        assumeTrue(Files.isExecutable(Path.of(NGINX)), "no nginx on this machine");
        ports = FreePorts.find(3);
        try (ProcessCluster cluster = new ProcessCluster(
                        ClassArchive.plan(3, Files.createDirectory(directory.resolve("data")), "lan"));
                TenureClient client = TenureClient.connect(
                        ClientOptions.of(cluster.addresses()).withTimeout(Await.TIMEOUT))) {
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

    private void startHosts() throws Exception {
        for (int port : ports) {
            write(port + "/conf/listen.conf", "listen 127.0.0.1:" + port + ";");
            String reload = "while test -e hold -o ! -s $0/nginx.pid; do sleep 0.1; done; echo >> reloads; "
                    + nginx(port) + " -c conf/nginx.conf -s reload";
            kv(
                    "export",
                    "app/",
                    "--dir=" + port + "/conf",
                    "--follow",
                    "--check=" + nginx(port) + " -t -c {}/nginx.conf",
                    "--report=hosts/app/",
                    "--quiet-period=100ms",
                    "--command-timeout=2m",
                    "--retries=3",
                    "--",
                    "sh",
                    "-c",
                    reload,
                    "" + port);
        }
        for (int port : ports) {
            Await.until(() -> Files.exists(directory.resolve(port + "/conf/nginx.conf")), this::log);
            start(List.of("sh", "-c", "exec " + nginx(port) + " -c conf/nginx.conf"));
        }
    }

    private String nginx(int port) {
        return NGINX + " -e stderr -p '" + directory + "/" + port + "'";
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
