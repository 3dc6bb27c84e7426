package io.tenure.cli.migration;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.InvalidInputException;
import java.io.IOException;
import java.util.Optional;

/** Puts a prefix before each key of another source. */
public final class PrefixedSource implements Source {
    private final Source source;
    private final ByteString prefix;
    private final boolean isPipe;

    /** The first entry, with the prefix; null before it. */
    private Entry first;

    /**
     * A pipe may come from an export of the same cluster, which would read the imported keys again and fill the cluster
     * with copies.
     */
    public PrefixedSource(Source source, String prefix, boolean isPipe) {
        this.source = source;
        this.prefix = ByteString.copyFromUtf8(prefix);
        this.isPipe = isPipe;
    }

    @Override
    public Entry next() throws IOException {
        Entry entry = source.next();
        if (entry == null || prefix.isEmpty()) {
            return entry;
        }
        Entry prefixed = new Entry(prefix.concat(entry.key()), entry.value(), entry.ttlMillis(), entry.line());
        if (first == null) {
            first = prefixed;
        } else if (isPipe && entry.key().equals(first.key()) && entry.value().equals(first.value())) {
            throw new InvalidInputException(entry.where()
                    + ": this import writes that very key, so it may be reading its own output without end;"
                    + " save the input to a file, and import the file");
        }
        return prefixed;
    }

    @Override
    public Skipped skipped() {
        return source.skipped();
    }

    @Override
    public Optional<String> warning() {
        return source.warning();
    }
}
