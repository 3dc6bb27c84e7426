package io.tenure.reference;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeySpan;
import java.util.List;

/** A user with the prefixes that it may read and write. The right to write includes reading. */
public record User(String name, List<String> readPrefixes, List<String> writePrefixes) {
    public static final User ROOT = new User("root", List.of(), List.of(""));

    public boolean mayRead(ByteString key) {
        return mayRead(Scans.only(key));
    }

    public boolean mayWrite(ByteString key) {
        return mayWrite(Scans.only(key));
    }

    public boolean mayRead(KeySpan span) {
        return covers(readPrefixes, span) || mayWrite(span);
    }

    public boolean mayWrite(KeySpan span) {
        return covers(writePrefixes, span);
    }

    /** Results are never filtered, so one prefix must cover the whole range. */
    private static boolean covers(List<String> prefixes, KeySpan span) {
        return prefixes.stream()
                .map(ByteString::copyFromUtf8)
                .map(Scans::prefix)
                .anyMatch(granted -> Scans.contains(granted, span.getStart())
                        && (!granted.hasEnd()
                                || (span.hasEnd() && Store.ORDER.compare(span.getEnd(), granted.getEnd()) <= 0)));
    }
}
