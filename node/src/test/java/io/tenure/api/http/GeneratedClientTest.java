package io.tenure.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.TenureClient;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.server.SecuredCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Uses {@code openapi.json} as an application developer would: with OpenAPI Generator's defaults for Java. */
final class GeneratedClientTest {
    private static final String GENERATOR = "org.openapitools:openapi-generator-cli:";
    private static final String DEPENDENCY_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0";

    @TempDir
    private Path directory;

    /** Each integer must declare a 64-bit format, because code generators default to 32 bits. */
    @Test
    void everyIntegerHas64Bits() throws IOException {
        assertThat(integersIn(new OpenApi().document))
                .isNotEmpty()
                .allMatch(schema -> schema.path("format").asString().equals("int64"));
    }

    private static List<JsonNode> integersIn(JsonNode node) {
        List<JsonNode> found = new ArrayList<>();
        if (node.path("type").toString().contains("\"integer\"")) {
            found.add(node);
        }
        node.forEach(child -> found.addAll(integersIn(child)));
        return found;
    }

    @Test
    @Tag("full")
    void aGeneratedClientCallsEveryOperationThatIsNotAStream() throws Exception {
        callEveryOperation("7.27.0");
    }

    @Test
    @Tag("long")
    void theClientOfAnOlderGeneratorWorksToo() throws Exception {
        callEveryOperation("7.14.0");
    }

    /** The test fetches the generator itself, so that no other build needs it. */
    private void callEveryOperation(String version) throws Exception {
        JsonNode document = new OpenApi().document;
        Files.writeString(directory.resolve("openapi.json"), document.toString());
        run(
                "mvn",
                "-B",
                "-q",
                DEPENDENCY_PLUGIN + ":copy",
                "-Dartifact=" + GENERATOR + version,
                "-DoutputDirectory=.",
                "-Dmdep.stripVersion");
        run(jdkTool("java"), "-jar", "openapi-generator-cli.jar", "generate", "-g", "java", "-i", "openapi.json");
        run("mvn", "-B", "-q", DEPENDENCY_PLUGIN + ":build-classpath", "-Dmdep.outputFile=class.path");
        String classPath = "classes" + File.pathSeparator + Files.readString(directory.resolve("class.path"));
        String program = Path.of("src/test/resources/openapi/EveryOperation.java")
                .toAbsolutePath()
                .toString();
        run(
                jdkTool("javac"),
                "-encoding",
                "UTF-8",
                "-cp",
                classPath,
                "-sourcepath",
                "src/main/java",
                "-d",
                "classes",
                program);

        try (SecuredCluster cluster = new SecuredCluster(Files.createDirectory(directory.resolve("data")), 3)) {
            Token token = addAdministrator(cluster);
            int leader = cluster.leader();
            cluster.stop((leader + 2) % 3); // Most fields of a member that is down are null.
            String url = "https://127.0.0.1:" + cluster.httpPort(leader);
            String requests = run(
                    jdkTool("java"),
                    "-cp",
                    classPath,
                    "EveryOperation",
                    url,
                    cluster.root().ca().toString(),
                    token.secret());
            assertThat(requests.replaceAll("/keys/.*", "/keys/{key}").lines())
                    .containsAll(operationsWithoutStreams(document));
        }
    }

    private static Token addAdministrator(SecuredCluster cluster) {
        try (TenureClient client = cluster.connectAsRoot()) {
            Token token = Token.generate();
            client.users().add("ops", Rights.NONE.withAdmin().withWrite(""), token);
            return token;
        }
    }

    private static List<String> operationsWithoutStreams(JsonNode document) {
        List<String> operations = new ArrayList<>();
        for (var path : document.get("paths").properties()) {
            for (var method : path.getValue().properties()) {
                if (method.getValue().has("operationId") && method.getValue().findValue("text/event-stream") == null) {
                    operations.add(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey());
                }
            }
        }
        return operations;
    }

    private static String jdkTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** Returns the output of a command, which must succeed. */
    private String run(String... command) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().merge("JAVA_TOOL_OPTIONS", " -XX:TieredStopAtLevel=1", String::concat);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(4, TimeUnit.MINUTES))
                    .as("%s ends in time", List.of(command))
                    .isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
