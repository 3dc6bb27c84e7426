package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.tenure.protocol.TenureVersion;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the packaged SDK in projects that use other versions of Netty and protobuf. */
@Timeout(300)
class SdkConsumersIT {
    private static final String VERSION = TenureVersion.current();
    private static final Path MODULE = Path.of("").toAbsolutePath();
    private static final Path JAR = MODULE.resolve("target/client-" + VERSION + ".jar");
    private static final String SHADED = "io.tenure.client.shaded.";
    /** Matches Maven's errors for a failed download. */
    private static final Pattern NO_NETWORK = Pattern.compile(
            "(?s)(Could not transfer|Cannot access central).*(Unknown host|resolution|refused|timed out|unreachable|offline)");

    @TempDir
    Path scratch;

    /** The symbolic links from the temporary Maven repository into the user's repository. */
    private final List<Path> links = new ArrayList<>();

    @AfterEach
    void unlink() throws IOException {
        for (Path link : links) {
            Files.delete(link);
        }
    }

    @Test
    void theSdkWorksWithOtherVersionsOfNettyAndProtobuf() throws Exception {
        Path projects = scratch.resolve("projects");
        copy(MODULE.resolve("src/test/consumers"), projects);
        build(projects, repository());

        List<String> protobufProject = classpath(projects.resolve("protobuf"));
        assertThat(protobufProject.stream().map(jar -> jar.replaceAll(".*/|-[0-9][^/]*$", "")))
                .as("the SDK's dependencies")
                .containsExactlyInAnyOrder("protobuf-java", "client", "slf4j-api");
        assertThat(classpath(projects.resolve("spring-boot"))).anyMatch(jar -> jar.contains("netty-transport-4.1."));
        assertThat(classpath(projects.resolve("lettuce"))).anyMatch(jar -> jar.contains("netty-transport-4.1."));

        try (FakeCluster cluster = new FakeCluster(3)) {
            Map<String, Process> running = new TreeMap<>();
            for (String project : List.of("lettuce", "protobuf", "spring-boot")) {
                running.put(project, run(projects.resolve(project), cluster.addresses()));
            }
            for (String project : running.keySet()) {
                assertThat(running.get(project).waitFor(120, TimeUnit.SECONDS)).isTrue();
                assertThat(Files.readString(projects.resolve(project).resolve("out")))
                        .as("%s", project)
                        .contains("read Sam");
            }
        }
    }

    @Test
    void noPublicSignatureExposesAShadedClass() throws Exception {
        List<String> seen = new ArrayList<>();
        List<String> leaks = new ArrayList<>();
        URL[] jars = {JAR.toUri().toURL()};
        try (JarFile jar = new JarFile(JAR.toFile());
                URLClassLoader loader =
                        new URLClassLoader(jars, new WithoutTenure(getClass().getClassLoader()))) {
            for (String name : jar.stream().map(Object::toString).toList()) {
                String type = name.replace('/', '.').replaceAll("\\.class$", "");
                if (name.endsWith(".class") && !type.startsWith(SHADED) && !type.endsWith("-info")) {
                    assertThat(type).startsWith("io.tenure.client.");
                    seen.add(type);
                    signatures(loader.loadClass(type))
                            .filter(each -> each.contains(SHADED))
                            .forEach(leaks::add);
                }
            }
        }
        assertThat(seen).contains(TenureClient.class.getName(), RequestId.class.getName());
        assertThat(leaks).isEmpty();
    }

    private static Stream<String> signatures(Class<?> type) {
        if (!Modifier.isPublic(type.getModifiers())) {
            return Stream.empty();
        }
        Stream<String> code = Stream.<Executable>concat(
                        Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
                .filter(each -> (each.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
                .map(Executable::toGenericString);
        return Stream.concat(code, Stream.of(type.getFields()).map(Field::toGenericString));
    }

    /** Loads only the JDK and SLF4J, which is the jar's one declared dependency. */
    private static final class WithoutTenure extends ClassLoader {
        WithoutTenure(ClassLoader parent) {
            super(parent);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("java.") || name.startsWith("org.slf4j.")) {
                return super.loadClass(name, resolve);
            }
            throw new ClassNotFoundException(name);
        }
    }

    /**
     * Creates a Maven repository with the SDK installed. It links to the user's repository for all other artifacts, so
     * downloads stay cached.
     */
    private Path repository() throws IOException {
        Path users = Path.of(System.getProperty("maven.repository"));
        Path own = Files.createDirectories(scratch.resolve("repository"));
        link(users, own, "io");
        link(users.resolve("io"), Files.createDirectory(own.resolve("io")), "tenure");
        install(MODULE.resolve("../pom.xml"), own, "tenure", "pom");
        install(MODULE.resolve("pom.xml"), own, "client", "pom");
        install(JAR, own, "client", "jar");
        return own;
    }

    private void link(Path from, Path to, String except) throws IOException {
        try (Stream<Path> children = Files.list(from)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (!name.equals(except)) {
                    links.add(Files.createSymbolicLink(to.resolve(name), child));
                }
            }
        }
    }

    private static void install(Path file, Path repository, String artifact, String type) throws IOException {
        Path directory = Files.createDirectories(repository.resolve("io/tenure/" + artifact + "/" + VERSION));
        Files.copy(file, directory.resolve(artifact + "-" + VERSION + "." + type));
    }

    private static void build(Path projects, Path repository) throws IOException, InterruptedException {
        Path out = projects.resolve("maven.out");
        ProcessBuilder maven = new ProcessBuilder(
                        System.getProperty("maven.home") + "/bin/mvn",
                        "-B",
                        "-ntp",
                        "-Dmaven.repo.local=" + repository,
                        "-Dtenure.version=" + VERSION,
                        "-Dmdep.outputFile=classpath",
                        "org.apache.maven.plugins:maven-compiler-plugin:"
                                + System.getProperty("maven-compiler-plugin.version") + ":compile",
                        "org.apache.maven.plugins:maven-dependency-plugin:"
                                + System.getProperty("maven-dependency-plugin.version") + ":build-classpath")
                .directory(projects.toFile())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile());
        // The build is too short to benefit from the C2 compiler.
        maven.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (own, ours) -> own + ' ' + ours);
        int code = maven.start().waitFor();
        String output = Files.readString(out);
        if (code != 0 && NO_NETWORK.matcher(output).find()) {
            abort("no network: Maven can't download what the projects need");
        }
        assertThat(code).as("%s", output).isZero();
    }

    private static List<String> classpath(Path project) throws IOException {
        return List.of(Files.readString(project.resolve("classpath")).strip().split(":"));
    }

    private static Process run(Path project, String addresses) throws IOException {
        String classpath = project.resolve("target/classes") + ":" + String.join(":", classpath(project));
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-cp",
                        classpath,
                        "example.App",
                        addresses)
                .redirectErrorStream(true)
                .redirectOutput(project.resolve("out").toFile())
                .start();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
