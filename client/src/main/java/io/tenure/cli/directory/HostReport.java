package io.tenure.cli.directory;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Subcommand;
import io.tenure.protocol.Limits;
import io.tenure.protocol.OneLine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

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
        try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), value)) {
            while (json.nextValue() != null) {
                fields.put(json.currentName(), json.getString());
            }
            Function<String, String> text = name -> OneLine.of(fields.getOrDefault(name, ""), Limits.KEY_BYTES_MAX);
            long revision = Long.parseLong(text.apply("revision"));
            return new HostReport(
                    fields.get("prefix"), revision, text.apply("digest"), text.apply("state"), text.apply("reason"));
        } catch (JacksonException | NumberFormatException notAReport) {
            return null;
        }
    }

    HostReport with(String newState, String newReason) {
        return new HostReport(prefix, revision, digest, newState, newReason);
    }

    String toJson() {
        StringWriter text = new StringWriter();
        Answers.printJson(new PrintWriter(text), json -> {
            json.writeStringProperty("state", state);
            json.writeNumberProperty("revision", revision);
            json.writeStringProperty("digest", digest);
            json.writeStringProperty("prefix", prefix);
            json.writeStringProperty("reason", reason);
        });
        return text.toString().strip();
    }
}
