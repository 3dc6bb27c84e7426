package io.tenure.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A client in a separate process, so that a test can pause it or give it another hosts file. */
final class ClientProcess implements AutoCloseable {
    private final Process process;
    private final BufferedReader out;

    ClientProcess(List<String> flags, String addresses, Duration timeout) throws IOException {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx64m"));
        command.add("-XX:TieredStopAtLevel=1");
        // Without this flag, the JVM prints a warning among the results (see docs/java-sdk.md).
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(flags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), ClientProcess.class.getName()));
        command.addAll(List.of(addresses, timeout.toString()));
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        out = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    long pid() {
        return process.pid();
    }

    Process process() {
        return process;
    }

    /** Writes the value, and returns the result that the client prints. */
    String set(String value) throws IOException {
        begin(value);
        return answer();
    }

    void begin(String value) throws IOException {
        process.getOutputStream().write((value + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    String answer() throws IOException {
        return out.readLine();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Stores each line of standard input as a value, and prints the result. */
    public static void main(String[] arguments) throws IOException {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        ClientOptions options = ClientOptions.of(arguments[0]).withTimeout(Duration.parse(arguments[1]));
        try (TenureClient client = TenureClient.connect(options)) {
            for (String value = in.readLine(); value != null; value = in.readLine()) {
                try {
                    client.set("a", value);
                    System.out.println("done");
                } catch (OutcomeUnknownException e) {
                    System.out.println(e.getMessage() + " " + e.requestId());
                } catch (TenureException e) {
                    System.out.println(e.getMessage());
                }
            }
        }
    }
}
