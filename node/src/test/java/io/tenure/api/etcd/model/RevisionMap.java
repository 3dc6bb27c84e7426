package io.tenure.api.etcd.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.CompactionRequest;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.ResponseHeader;
import io.tenure.api.etcd.proto.WatchCreateRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.reference.EtcdReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Translates between the revisions of the model, which count changes from 1, and those of a server, by their order. */
final class RevisionMap {
    private final List<Long> ofServer = new ArrayList<>(List.of(0L));
    private final TreeMap<Long, Long> ofModel = new TreeMap<>(Map.of(0L, 0L));

    RevisionMap(long first) {
        add(first);
    }

    /** Records the server's revision of the next change. */
    void add(long revision) {
        assertThat(revision).as("the revision of a write").isGreaterThan(ofModel.lastKey());
        ofModel.put(revision, (long) ofServer.size());
        ofServer.add(revision);
    }

    /** Nobody knows the server's next revision, so a future one becomes one that it never reaches. */
    private long toServer(long revision) {
        return revision <= 0
                ? revision
                : revision < ofServer.size() ? ofServer.get((int) revision) : RandomRequests.FAR_FUTURE;
    }

    /** Translates an inclusive lower bound, which admits the next change if it names that. */
    private long lowerBoundToServer(long revision) {
        return revision == ofServer.size() ? ofModel.lastKey() + 1 : toServer(revision);
    }

    Message toServer(Message request) {
        return EtcdReply.rewrite(request, part -> {
            return switch (part) {
                case RangeRequest range ->
                    range.toBuilder()
                            .setRevision(toServer(range.getRevision()))
                            .setMinModRevision(lowerBoundToServer(range.getMinModRevision()))
                            .setMaxModRevision(toServer(range.getMaxModRevision()))
                            .setMinCreateRevision(lowerBoundToServer(range.getMinCreateRevision()))
                            .setMaxCreateRevision(toServer(range.getMaxCreateRevision()))
                            .build();
                case Compare compare
                when compare.hasModRevision() ->
                    compare.toBuilder()
                            .setModRevision(toServer(compare.getModRevision()))
                            .build();
                case Compare compare
                when compare.hasCreateRevision() ->
                    compare.toBuilder()
                            .setCreateRevision(toServer(compare.getCreateRevision()))
                            .build();
                case CompactionRequest compaction ->
                    compaction.toBuilder()
                            .setRevision(toServer(compaction.getRevision()))
                            .build();
                case WatchCreateRequest watch ->
                    watch.toBuilder()
                            .setStartRevision(lowerBoundToServer(watch.getStartRevision()))
                            .build();
                default -> part;
            };
        });
    }

    /** A header may name a revision in a gap. Any other number that is no change's revision becomes negative. */
    Message toModel(Message response) {
        return EtcdReply.rewrite(response, part -> {
            return switch (part) {
                case ResponseHeader header ->
                    EtcdReply.header(ofModel.floorEntry(header.getRevision()).getValue());
                case Kv kv ->
                    kv.toBuilder()
                            .setModRevision(toModel(kv.getModRevision()))
                            .setCreateRevision(toModel(kv.getCreateRevision()))
                            .build();
                case WatchResponse watch ->
                    watch.toBuilder()
                            .setCompactRevision(toModel(watch.getCompactRevision()))
                            .build();
                default -> part;
            };
        });
    }

    private long toModel(long revision) {
        return ofModel.getOrDefault(revision, -revision);
    }
}
