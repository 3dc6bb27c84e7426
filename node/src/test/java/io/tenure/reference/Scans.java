package io.tenure.reference;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyGrouping;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.ScanRequest;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Ranges of keys, and the reads of them. */
public final class Scans {
    private Scans() {}

    public static KeySpan between(ByteString start, ByteString end) {
        return KeySpan.newBuilder().setStart(start).setEnd(end).build();
    }

    public static KeySpan from(ByteString start) {
        return KeySpan.newBuilder().setStart(start).build();
    }

    public static KeySpan only(ByteString key) {
        return between(key, key.concat(Store.ZERO_BYTE));
    }

    public static KeySpan prefix(ByteString prefix) {
        for (int last = prefix.size() - 1; last >= 0; last--) {
            if (prefix.byteAt(last) != -1) {
                byte[] end = prefix.substring(0, last + 1).toByteArray();
                end[last]++;
                return between(prefix, ByteString.copyFrom(end));
            }
        }
        return from(prefix);
    }

    /** Returns what {@code key} and {@code range_end} mean in etcd's requests. */
    public static KeySpan ofEtcd(ByteString key, ByteString end) {
        return end.isEmpty() ? only(key) : end.equals(Store.ZERO_BYTE) ? from(key) : between(key, end);
    }

    static KeySpan comparedBy(KeyCondition condition) {
        Comparison comparison = condition.getComparison();
        return comparison.hasEnd() ? between(condition.getKey(), comparison.getEnd()) : only(condition.getKey());
    }

    /** No range contains a reserved key. */
    public static boolean contains(KeySpan span, ByteString key) {
        return Store.ORDER.compare(key, Differences.FIRST_HIDDEN_KEY) < 0
                && Store.ORDER.compare(span.getStart(), key) <= 0
                && (!span.hasEnd() || Store.ORDER.compare(key, span.getEnd()) < 0);
    }

    /** Returns the keys of a range at a revision, in order. */
    public static List<KeyState> all(Store store, KeySpan span, long revision) {
        return store.keysAt(revision).keySet().stream()
                .filter(key -> contains(span, key))
                .map(key -> KeyState.newBuilder()
                        .setKey(key)
                        .setVersion(store.version(key, revision))
                        .build())
                .toList();
    }

    /** Returns one page. With a grouping, the first key of each folder stands for all of them. */
    public static ScanReply page(Store store, ScanRequest scan, long revision) {
        List<KeyState> all = all(store, scan.getSpan(), revision);
        Map<ByteString, KeyState.Builder> rows = new LinkedHashMap<>();
        for (KeyState key : scan.getReverse() ? all.reversed() : all) {
            Optional<ByteString> folder = folderOf(key.getKey(), scan.getGrouping());
            KeyState.Builder row = rows.computeIfAbsent(folder.orElse(key.getKey()), _ -> key.toBuilder());
            row.setFolderCount(folder.isPresent() ? row.getFolderCount() + 1 : 0);
            if (scan.getKeysOnly() || folder.isPresent()) {
                row.getVersionBuilder().setValue(ByteString.EMPTY);
            }
        }
        ScanReply.Builder page = ScanReply.newBuilder().setCount(all.size());
        rows.values().stream().limit(scan.getLimit()).forEach(page::addKeys);
        return page.build();
    }

    /** Returns the first rows that fit into a page, but at least one unless the limit is 0. */
    public static List<KeyState> firstPage(List<KeyState> rows, int limit, int bytesMax) {
        int count = 0;
        for (long bytes = 0; count < Math.min(limit, rows.size()); count++) {
            bytes += rows.get(count).getKey().size()
                    + rows.get(count).getVersion().getValue().size();
            if (bytes > bytesMax && count > 0) {
                break;
            }
        }
        return rows.subList(0, count);
    }

    /** Returns a key up to and including its first delimiter behind the prefix. */
    public static Optional<ByteString> folderOf(ByteString key, KeyGrouping grouping) {
        return IntStream.range(grouping.getPrefixLength(), key.size())
                .filter(at -> grouping.getDelimiters()
                                .toString(StandardCharsets.ISO_8859_1)
                                .indexOf(key.byteAt(at) & 0xff)
                        >= 0)
                .mapToObj(at -> key.substring(0, at + 1))
                .findFirst();
    }

    /** Returns a write or a deletion as a watch reports it. */
    public static KeyState asWatched(PastChange change) {
        KeyVersion.Builder version = KeyVersion.newBuilder().setRevision(change.getRevision());
        return KeyState.newBuilder()
                .setKey(change.getKey())
                .setVersion(change.getKind() == PastChange.Kind.WRITTEN ? version.setValue(change.getValue()) : version)
                .setExpired(change.getKind() == PastChange.Kind.EXPIRED)
                .build();
    }

    /** Whether a read of the past is refused, because it would see a part of a deletion. */
    public static boolean seesPart(Store store, KeySpan span, long revision) {
        ByteString end = span.hasEnd() ? span.getEnd() : Store.ZERO_BYTE;
        return store.meetsPartlyDeleted(revision, span.getStart(), end)
                || store.meetsLeftOfLease(revision, span.getStart(), end);
    }
}
