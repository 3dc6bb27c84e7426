package io.tenure.cli.migration;

import io.tenure.cli.common.InvalidInputException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Fuzz targets for what {@code kv import} parses. */
public final class ImportTargets {
    private ImportTargets() {}

    /**
     * Fuzzes an import file. It may fail only as invalid input, and each key read before the error must survive an
     * export unchanged.
     */
    public static void file(byte[] input) {
        try {
            Source source = new JsonSource(new ByteArrayInputStream(input), false);
            for (Entry entry = source.next(); entry != null; entry = source.next()) {
                checkRoundTrip(entry);
            }
        } catch (InvalidInputException e) {
            checkMessage(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The first line is a Redis URL. The rest is what a server replies: one reply that is skipped, and then those to a
     * scan.
     */
    public static void redis(byte[] input) {
        String url = new String(input, StandardCharsets.ISO_8859_1).split("\n", 2)[0];
        try {
            RedisUrl.parse(url);
        } catch (InvalidInputException e) {
            checkMessage(e);
        }
        int start = Math.min(url.length() + 1, input.length);
        RedisReplies replies = new RedisReplies(new ByteArrayInputStream(input, start, input.length - start));
        try {
            replies.skip();
            Source source = new RedisScan(new RedisCommands(pipeline -> {}), replies);
            for (Entry entry = source.next(); entry != null; entry = source.next()) {
                checkRoundTrip(entry);
            }
        } catch (EOFException | ProtocolException | RedisReplies.ErrorReply e) {
            checkMessage(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void checkRoundTrip(Entry entry) {
        try {
            ByteArrayOutputStream exported = new ByteArrayOutputStream();
            try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), exported)) {
                Exporter.beginLine(json, entry);
            }
            Entry again = new JsonSource(new ByteArrayInputStream(exported.toByteArray()), false).next();
            if (!entry.step().equals(again.step())) {
                throw new AssertionError(entry + " became " + again);
            }
        } catch (IOException e) {
            throw new AssertionError("the export of " + entry + " cannot be imported", e);
        }
    }

    private static void checkMessage(IOException error) {
        if (error.getMessage().chars().anyMatch(Character::isISOControl)) {
            throw new AssertionError("the message has control characters", error);
        }
    }
}
