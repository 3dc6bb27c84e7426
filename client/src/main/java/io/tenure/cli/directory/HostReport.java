package io.tenure.cli.directory;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Subcommand;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * What an exporter has done with one state of its prefix. It is stored as JSON in the key of {@code --report}.
 *
 * @param digest the {@link KeysDigest} of all keys at that revision, in hex
 * @param reason why the state is rejected or failed, or which registrations differ from their files; or empty
 */
record HostReport(String prefix, long revision, String digest, String state, String reason) {
    static final String STARTING = "starting";
    static final String LOADED = "loaded";
    static final String REJECTED = "rejected";
    static final String FAILED = "failed";

    /** A report outlasts a restart of its exporter, so that a job does not overlook that host. */
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);

    /** Reports among the files would cause reloads without end. */
    static void checkPrefix(Subcommand command, String option, String reports, String files) {
        boolean isApart = reports != null && !reports.startsWith(files) && !files.startsWith(reports);
        command.require(
                isApart && reports.endsWith("/"),
                "a prefix that ends in / and does not overlap that of the files",
                option);
    }

    /** Returns null if the value is not a report. */
    static HostReport parse(byte[] value) {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = new JsonFactory().createParser(value)) {
            while (json.nextValue() != null) {
                fields.put(json.currentName(), json.getText());
            }
            Function<String, String> text = name -> OneLine.of(fields.getOrDefault(name, ""), Limits.KEY_BYTES_MAX);
            long revision = Long.parseLong(text.apply("revision"));
            return new HostReport(
                    fields.get("prefix"), revision, text.apply("digest"), text.apply("state"), text.apply("reason"));
        } catch (IOException | NumberFormatException notAReport) {
            return null;
        }
    }

    HostReport with(String newState, String newReason) {
        return new HostReport(prefix, revision, digest, newState, newReason);
    }

    String toJson() {
        StringWriter text = new StringWriter();
        Answers.printJson(new PrintWriter(text), json -> {
            json.writeStringField("state", state);
            json.writeNumberField("revision", revision);
            json.writeStringField("digest", digest);
            json.writeStringField("prefix", prefix);
            json.writeStringField("reason", reason);
        });
        return text.toString().strip();
    }
}
