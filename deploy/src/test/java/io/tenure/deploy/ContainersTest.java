package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tenure.bench.harness.process.Shell;
import io.tenure.config.Settings;
import io.tenure.manual.Repository;
import io.tenure.server.NodeSecurity;
import io.tenure.server.certs.CertificateDirectory;
import io.tenure.server.certs.CertsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks the Dockerfile and compose.yaml without running Docker. */
final class ContainersTest {
    private static final Path FOLDER = Repository.ROOT.resolve("deploy/docker");

    /** Defines functions that run the scripts of the services {@code settings} and {@code init}. */
    private static final String SERVICES = """
            mkdir node0 node1 node2 bin; cp -R "$repo/deploy/docker" source
            printf '#!/bin/sh\\necho "kv $1 with ${TENURE_CA:-no CA}"\\n' > bin/kv
            printf '#!/bin/sh\\n' > bin/sleep
            chmod +x bin/*
            copy() { TENURE_COMPOSE_INSECURE="${1:-}" sh source/copy-settings.sh; }
            init() { TENURE_CA=ca.pem PATH="$PWD/bin:$PATH" sh node0/found-cluster.sh; }
            """;

    @Test
    void theBaseImageNamesTheReleaseOfItsDistribution() {
        assertThat(FOLDER.resolve("Dockerfile")).content().containsPattern("\nFROM eclipse-temurin:\\d+-jre-[a-z]+\n");
    }

    @Test
    void theBuildOfTheImageTrainsTheAotCache() {
        assertThat(FOLDER.resolve("Dockerfile")).content().containsPattern("\nRUN .*create-class-archive.sh --aot ");
    }

    @Test
    void eachNodeFindsItsSettingsItsDataAndItsPeers() throws Exception {
        Map<String, Object> compose = group(new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(FOLDER.resolve("compose.yaml"))));
        Map<String, Object> services = group(compose.get("services"));
        assertThat(services).containsOnlyKeys("settings", "node0", "node1", "node2", "kv", "certs", "init");
        for (int id = 0; id < 3; id++) {
            Map<String, Object> service = service("compose.yaml", "node" + id);
            assertThat(service.get("volumes"))
                    .isEqualTo(List.of(
                            "settings" + id + ":/etc/tenure",
                            "tls" + id + ":/etc/tenure/tls:ro",
                            "data" + id + ":/var/lib/tenure"));
            assertThat(service).as("ports open to everybody").doesNotContainKey("ports");
            assertThat(service.get("image")).isEqualTo("tenure");
            assertThat(group(service.get("environment")).get("TENURE_NODES_PER_HOST"))
                    .as("the heaps share one machine")
                    .isEqualTo("3");
            Settings settings = Settings.load(FOLDER.resolve("node" + id + ".yaml"));
            assertThat(settings.nodeId()).isEqualTo(id);
            assertThat(settings.dataDir()).isEqualTo("/var/lib/tenure");
            assertThat(settings.clientBind()).hasToString("0.0.0.0:7200");
            assertThat(settings.http().bind().orElseThrow()).hasToString("0.0.0.0:7280");
            assertThat(service.get("healthcheck"))
                    .isNotNull()
                    .isEqualTo(service("compose.yaml", "node0").get("healthcheck"));
            assertThat(settings.members())
                    .as("known by the names of their services")
                    .extracting(member ->
                            member.peer().host() + " " + member.client().host())
                    .containsExactly("node0 node0", "node1 node1", "node2 node2");
        }
        assertThat(group(compose.get("volumes")))
                .containsOnlyKeys(
                        "data0",
                        "data1",
                        "data2",
                        "settings0",
                        "settings1",
                        "settings2",
                        "files",
                        "ca",
                        "root",
                        "monitor",
                        "tls0",
                        "tls1",
                        "tls2");
    }

    /**
     * Runs the script of the service {@code certs} on directories that stand for its volumes, and then checks each
     * node's mounts.
     */
    @Test
    @Tag("full")
    void eachSecuredContainerGetsOnlyItsOwnKey(@TempDir Path scratch) throws Exception {
        Map<String, Object> compose = group(new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(FOLDER.resolve("compose.yaml"))));
        Map<String, Object> services = group(compose.get("services"));
        Map<String, Object> certs = group(services.get("certs"));
        assertThat(FOLDER.resolve(group(certs.get("build")).get("context").toString())
                        .normalize())
                .isEqualTo(Repository.ROOT);
        assertThat(group(group(compose.get("x-node")).get("depends_on")))
                .containsEntry("certs", Map.of("condition", "service_completed_successfully"));
        Map<String, Path> volumes = new HashMap<>();
        for (Map.Entry<String, String> mount : mounts(certs).entrySet()) {
            if (mount.getKey().startsWith(certs.get("working_dir") + "/")) {
                volumes.put(mount.getValue(), Files.createDirectories(Path.of(scratch + mount.getKey())));
            }
        }
        assertThat(group(compose.get("volumes")).keySet()).containsAll(volumes.keySet());
        new CertificateDirectory(volumes.get("ca"))
                .update(CertsRequest.forNodes("docker", List.of("node0", "node1", "node2"), List.of()));
        Shell issued = Shell.run(
                scratch.resolve("certs"),
                scratch.resolve("out"),
                List.of(
                        "bash",
                        "-c",
                        "tenure() { echo \"$*\"; }; chown() { :; }; . \"$0\"",
                        FOLDER.resolve(mounts(certs).get("/issue-certs.sh")).toString()));
        assertThat(issued.exitCode()).as(issued.output()).isZero();
        assertThat(issued.output()).startsWith("certs --out ca --realm docker --nodes node0,node1,node2 ");

        for (String name : List.of("node0", "node1", "node2", "kv")) {
            Map<String, String> mounts = mounts(group(services.get(name)));
            String holder = name.equals("kv") ? "root" : name;
            Path volume = volumes.get(mounts.get("/etc/tenure/tls"));
            assertThat(mounts).doesNotContainValue("ca");
            assertThat(volume.toFile().list()).containsExactlyInAnyOrder("ca.pem", holder + ".pem", holder + ".key");
            assertThat(Files.getPosixFilePermissions(volume.resolve(holder + ".key")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            if (!name.equals("kv")) {
                assertThat(mounts(group(services.get("settings"))))
                        .containsEntry("/settings/" + name, mounts.get("/etc/tenure"));
                Path etc = Files.createDirectory(scratch.resolve(name));
                Files.createSymbolicLink(etc.resolve("tls"), volume);
                Settings settings = Settings.load(Files.copy(FOLDER.resolve(name + ".yaml"), etc.resolve("node.yaml")));
                assertThat(settings.self().peer().host()).isEqualTo(name);
                try (NodeSecurity security = new NodeSecurity(settings)) {
                    assertThat(security.tls()).isPresent();
                }
            }
        }
    }

    /** Returns the source of each mount, by its path in the container. */
    private static Map<String, String> mounts(Map<String, Object> service) {
        return ((List<?>) service.get("volumes"))
                .stream()
                        .map(mount -> mount.toString().split(":", -1))
                        .collect(Collectors.toMap(parts -> parts[1], parts -> parts[0]));
    }

    /**
     * Current versions of Compose refuse to build one image for several services at once, so only one service builds
     * it. The other services must not look for the image in a registry.
     */
    @Test
    void onlyOneServiceBuildsTheSharedImage() throws Exception {
        Map<String, Object> compose = group(new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(FOLDER.resolve("compose.yaml"))));
        Map<String, Object> services = group(compose.get("services"));
        Map<String, Object> build = group(group(services.get("certs")).get("build"));
        assertThat(FOLDER.resolve(build.get("context").toString()).normalize()).isEqualTo(Repository.ROOT);
        assertThat(Repository.ROOT.resolve(build.get("dockerfile").toString())).exists();
        for (String other : List.of("settings", "node0", "node1", "node2", "init", "kv")) {
            assertThat(service("compose.yaml", other))
                    .doesNotContainKey("build")
                    .containsEntry("pull_policy", "never");
        }
    }

    @ParameterizedTest
    @CsvSource({"'', docker", "second, second", "007, 007"})
    void theCopiedSettingsAreReadableAndHaveTheChosenClusterId(String chosen, String expected, @TempDir Path scratch)
            throws Exception {
        assertThat(Shell.bash(scratch, Map.of("TENURE_COMPOSE_CLUSTER_ID", chosen), """
                umask 077; mkdir node0 node1 node2; cp -R "$repo/deploy/docker" source
                sh "$repo/deploy/docker/copy-settings.sh"
                """))
                .isEqualTo(new Shell(0, ""));
        for (String file : List.of("node0/restore.yaml", "node0/node.yaml", "node1/node.yaml", "node2/node.yaml")) {
            Settings settings = Settings.load(scratch.resolve(file));
            assertThat(settings.clusterId()).isEqualTo(expected);
            assertThat(settings.etcd().isOn()).isFalse();
            assertThat(file).startsWith("node" + settings.nodeId());
            assertThat(settings.members()).hasSize(file.contains("restore") ? 1 : 3);
            assertThat(settings.security().orElseThrow().realm()).isEqualTo("docker");
            assertThat(Files.getPosixFilePermissions(scratch.resolve(file)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "copy, true",
        "copy; copy, true",
        "copy true; copy, false",
        "copy; grep -v ^security: source/node0.yaml > node0/node.yaml; copy, false"
    })
    void aNewClusterIsSecuredUnlessAskedAndAnExistingOneKeepsItsMode(
            String steps, boolean isSecured, @TempDir Path scratch) throws Exception {
        assertThat(Shell.bash(scratch, Map.of(), SERVICES + steps)).isEqualTo(new Shell(0, ""));
        for (String file : List.of("node0/restore.yaml", "node0/node.yaml", "node1/node.yaml", "node2/node.yaml")) {
            Settings settings = Settings.load(scratch.resolve(file));
            assertThat(settings.security().isPresent()).isEqualTo(isSecured);
            assertThat(settings.declinesSecurity()).isEqualTo(!isSecured);
        }
    }

    @Test
    void aSecuredClusterCannotBeMadeInsecure(@TempDir Path scratch) throws Exception {
        Shell refused = Shell.bash(scratch, Map.of(), SERVICES + "copy; copy true");
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains("this cluster is secured");
    }

    @ParameterizedTest
    @CsvSource({"false, kv init with ca.pem", "true, kv init with no CA"})
    void onlyTheFirstInstallationFoundsTheCluster(String insecure, String call, @TempDir Path scratch)
            throws Exception {
        assertThat(Shell.bash(scratch, Map.of(), SERVICES + "copy " + insecure + "; copy; init; init; copy; init"))
                .isEqualTo(new Shell(0, call + "\n"));
    }

    @ParameterizedTest
    @CsvSource({"etcd.yaml, node%d:2379", "etcd-ports.yaml, 127.0.0.1:729%d"})
    void eachNodeAnnouncesTheAddressAtWhichEtcdClientsReachIt(String file, String address, @TempDir Path scratch)
            throws Exception {
        String arguments = ((List<?>) service(file, "settings").get("command"))
                .stream().map(Object::toString).collect(Collectors.joining(" "));
        assertThat(Shell.bash(scratch, Map.of(), """
                mkdir node0 node1 node2; cp -R "$repo/deploy/docker" source
                sh source/copy-settings.sh \
                """ + arguments)).isEqualTo(new Shell(0, ""));
        for (String name : List.of("node0/restore.yaml", "node0/node.yaml", "node1/node.yaml", "node2/node.yaml")) {
            Settings settings = Settings.load(scratch.resolve(name));
            assertThat(settings.etcd().bind().orElseThrow()).hasToString("0.0.0.0:2379");
            assertThat(settings.etcd().advertiseAddress()).hasToString(address.formatted(settings.nodeId()));
        }
    }

    @Test
    void kvCanWriteOnlyToANamedVolumeAndItsOutputIsNotLogged() throws Exception {
        String file = "compose.yaml";
        assertThat(service(file, "kv"))
                .containsEntry("read_only", true)
                .containsEntry("logging", Map.of("driver", "none"));
        assertThat(mounts(service(file, "kv"))).containsEntry("/var/lib/tenure", "files");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node0", "node1", "node2"})
    void publishedPortsStayOnLoopbackAndWaitForALeader(String node) throws Exception {
        Map<String, Object> service = service("ports.yaml", node);
        assertThat((List<?>) service.get("ports"))
                .hasSize(2)
                .allMatch(port -> port.toString().startsWith("127.0.0.1:"));
        assertThat(last(group(service.get("healthcheck")).get("test"))).contains("GET /readyz ");
    }

    private static Map<String, Object> service(String file, String name) throws IOException {
        Object compose =
                new Load(LoadSettings.builder().build()).loadFromString(Files.readString(FOLDER.resolve(file)));
        Map<String, Object> service =
                new HashMap<>(group(group(group(compose).get("services")).get(name)));
        // The YAML library does not merge.
        if (service.containsKey("<<")) {
            group(service.remove("<<")).forEach(service::putIfAbsent);
        }
        return service;
    }

    /** Runs the health checks against a fake node. Only their ports are changed. */
    @Test
    void containerHealthChecksUseTheLivezEndpoint(@TempDir Path scratch) throws Exception {
        String ofImage = Files.readString(FOLDER.resolve("image/health.sh"));
        Map<String, Object> node = service("compose.yaml", "node0");
        String ofCompose = last(group(node.get("healthcheck")).get("test")).replace("$$", "$");

        AtomicInteger status = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/livez", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        server.start();
        try (Socket unheard = new Socket()) {
            unheard.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int open = server.getAddress().getPort();
            int closed = unheard.getLocalPort();
            for (String check : List.of(ofImage, ofCompose)) {
                status.set(200);
                assertThat(exitCode(scratch, check, open, closed)).as(check).isZero();
                status.set(503);
                assertThat(exitCode(scratch, check, open, open)).as(check).isOne();
                assertThat(exitCode(scratch, check, closed, closed)).as(check).isOne();
            }
            assertThat(exitCode(scratch, ofImage, closed, open))
                    .as("the check of a node without HTTP")
                    .isZero();

            status.set(200);
            String withVariable = "TENURE_STANDALONE=true\n" + ofImage.replace("/proc/[0-9]*/", "");
            Files.writeString(scratch.resolve("cmdline"), "java join");
            assertThat(exitCode(scratch, withVariable, open, open))
                    .as("a subcommand")
                    .isZero();
            Files.writeString(scratch.resolve("cmdline"), "java --conf /opt/tenure/docker/standalone.yaml");
            assertThat(exitCode(scratch, withVariable, open, open))
                    .as("live, but not ready")
                    .isOne();
            assertThat(exitCode(scratch, withVariable, closed, open)).isOne();
        } finally {
            server.stop(0);
        }
    }

    private static int exitCode(Path scratch, String check, int httpPort, int clientPort) throws Exception {
        String line = check.replace("/7280", "/$1").replace("/7200", "/$2");
        List<String> command =
                List.of("bash", "-c", line, "check", Integer.toString(httpPort), Integer.toString(clientPort));
        return Shell.run(scratch, scratch.resolve("out"), command).exitCode();
    }

    private static String last(Object words) {
        List<?> list = (List<?>) words;
        return list.get(list.size() - 1).toString();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> group(Object value) throws IOException {
        assertThat(value).isInstanceOf(Map.class);
        return (Map<String, Object>) value;
    }
}
