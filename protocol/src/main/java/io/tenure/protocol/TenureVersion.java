package io.tenure.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The version of Tenure, which the build copies from the pom into a resource. A node's status carries it as a number,
 * so that it fits among the named numbers: 1.2.3 is 1002003. Any thread may call these methods.
 */
public final class TenureVersion {
    /** The name of the version among the {@link NamedNumbers} of a status. */
    public static final String NUMBER_NAME = "version";

    private static final int PART_LIMIT = 1_000;

    private TenureVersion() {}

    /**
     * Returns the version of this build, such as {@code 1.2.3}. Each call reads the resource, so do not call it on an
     * event loop.
     */
    public static String current() {
        try (InputStream in = TenureVersion.class.getResourceAsStream("version.txt")) {
            byte[] bytes = Objects.requireNonNull(in, "the resource version.txt is missing from the class path")
                    .readAllBytes();
            return new String(bytes, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the number for a version. A suffix such as {@code -SNAPSHOT} is left out.
     *
     * @throws IllegalArgumentException if the version is not MAJOR.MINOR.PATCH with up to three digits in each part
     */
    public static long toNumber(String version) {
        if (!version.matches("\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}(-.+)?")) {
            throw new IllegalArgumentException("the version must be MAJOR.MINOR.PATCH, not " + version);
        }
        String[] parts = version.split("[.-]", -1);
        return (Long.parseLong(parts[0]) * PART_LIMIT + Long.parseLong(parts[1])) * PART_LIMIT
                + Long.parseLong(parts[2]);
    }

    /** Returns the version that the numbers of a status contain. */
    public static Optional<String> reportedIn(Map<String, Long> numbers) {
        return Optional.ofNullable(numbers.get(NUMBER_NAME)).map(TenureVersion::toText);
    }

    private static String toText(long number) {
        return number / PART_LIMIT / PART_LIMIT + "." + number / PART_LIMIT % PART_LIMIT + "." + number % PART_LIMIT;
    }
}
