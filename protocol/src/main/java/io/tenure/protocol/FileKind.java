package io.tenure.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes a file that was given to the wrong command by its first bytes, and says what to do with it. */
public enum FileKind {
    BACKUP("tenure-backup \\d", "looks like a backup, which 'tenure restore' reads"),
    SNAPSHOT(
            "tenure-snapshot \\d",
            "is a node's snapshot, which 'tenure recover' reads with the rest of its data directory"),
    GZIP("\\x1f\\x8b", "is compressed with gzip; unpack it first, or pipe it through 'gunzip -c'"),
    COMPRESSED(
            "PK\\x03\\x04|\\x28\\xb5\\x2f\\xfd|\\xfd7zXZ|BZh\\d1AY&SY|\\x04\\x22\\x4d\\x18",
            "is compressed; unpack it first"),
    ENCRYPTED(
            "age-encryption\\.org/v1\n|Salted__|-----BEGIN (PGP MESSAGE|AGE ENCRYPTED FILE)",
            "is encrypted; decrypt it first"),
    CONSUL_SNAPSHOT(
            "meta\\.json\\x00.{247}ustar",
            "looks like a snapshot of Consul; restore it into Consul, and run: consul kv export | kv import -"),
    TAR("[^\\x00]{1,99}\\x00{4}.*(?<=^.{257})ustar", "is a tar archive; extract the file from it first"),
    /** The magic number of bbolt follows the header of the first page. */
    ETCD_SNAPSHOT("\\x00{8}.{8}\\xed\\xda\\x0c\\xed", "looks like a snapshot of etcd, which 'tenure restore' reads"),
    REDIS_RDB(
            "REDIS\\d{4}|VALKEY\\d{3}",
            "looks like an RDB file of Redis; load it into a Redis server, and use 'kv import --from-redis'"),
    REDIS_AOF(
            "\\*\\d+\r\n\\$\\d",
            "looks like an append-only file of Redis; load it into a Redis server, and use 'kv import --from-redis'");

    /** This many bytes are enough to recognize every kind. */
    public static final int START_BYTES = 264;

    private final Pattern start;
    private final String explanation;

    FileKind(String start, String explanation) {
        this.start = Pattern.compile(start, Pattern.DOTALL);
        this.explanation = explanation;
    }

    /** Whether a file that begins with these bytes is of this kind. */
    public boolean matches(byte[] first) {
        return start.matcher(new String(first, 0, Math.min(first.length, START_BYTES), StandardCharsets.ISO_8859_1))
                .lookingAt();
    }

    /** Returns the rest of a sentence whose subject is the file, or empty if the file is of no known kind. */
    public static Optional<String> explain(byte[] start) {
        return Stream.of(values())
                .filter(kind -> kind.matches(start))
                .findFirst()
                .map(kind -> kind.explanation);
    }
}
