package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JVM reads the name of its hosts file once, so the lookups run in a process of their own. */
final class HostNamesTest {
    private static final String HOST = "member";

    @Test
    void aFailedLookupDoesNotBringBackAnOlderAddress(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djdk.net.hosts.file=hosts",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Lookups.class.getName())
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readAllLines(output)).containsExactly("127.0.0.1", "127.0.0.2", "unknown");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Changes the address of a name, then removes the name, and prints each new result. */
    static final class Lookups {
        private Lookups() {}

        public static void main(String[] args) throws IOException {
            String spellings = IntStream.range(0, 1 << HOST.length())
                    .mapToObj(variant -> HostNames.spelled(HOST, variant))
                    .collect(Collectors.joining(" "));
            HostNames names = new HostNames();
            String last = "";
            for (String hosts : new String[] {"127.0.0.1 " + spellings, "127.0.0.2 " + spellings, ""}) {
                Files.writeString(Path.of("hosts"), hosts + "\n");
                String result = lookUp(names);
                for (; result.equals(last); result = lookUp(names)) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
                System.out.println(result);
                last = result;
            }
        }

        private static String lookUp(HostNames names) {
            try {
                return names.lookUp(HOST)[0].getHostAddress();
            } catch (UnknownHostException e) {
                return "unknown";
            }
        }
    }
}
