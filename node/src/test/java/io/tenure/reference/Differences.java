package io.tenure.reference;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.DeleteRangeRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * All the ways in which the etcd port deliberately differs from etcd 3.5.16, as far as random requests can tell. The
 * methods have the requests that only etcd accepts. The other differences are these:
 *
 * <ul>
 *   <li>Revisions have gaps, and leases and compactions use some, so {@code RevisionMap} compares only their order.
 *   <li>A watch from a negative revision is refused, as in later versions, so the comparison sends none.
 *   <li>Events may be grouped into other responses, so only the events of each watch are compared.
 *   <li>A watch from a future revision holds back the progress of its stream. etcd reports earlier revisions.
 *   <li>A progress request is always answered. etcd drops it while a watch lags, or was canceled as compacted.
 *   <li>An event has its previous state even at the compacted revision, where etcd has lost it.
 *   <li>A Txn compares and deletes at most 10,000 keys, and has at most 2,048 operations. No test here gets that far.
 *   <li>History ends at the base of a node's ring, even without a compaction. Only the simulator gets that far.
 * </ul>
 */
public final class Differences {
    public static final int KEY_BYTES_MAX = 4096;
    public static final ByteString FIRST_HIDDEN_KEY =
            ByteString.fromHex("ff".repeat(8)).concat(ByteString.copyFromUtf8("tenure/"));

    private static final int ENTRY_BYTES_MAX = (3 << 19) + KEY_BYTES_MAX;

    private Differences() {}

    /**
     * Returns nothing if Tenure treats a request as etcd does. Otherwise, Tenure refuses it as an invalid argument,
     * with a text that contains one of these.
     */
    public static List<String> refusals(Message request) {
        return refusals(request, KEY_BYTES_MAX);
    }

    public static List<String> refusals(Message request, int keyBytesMax) {
        List<String> texts = new ArrayList<>();
        if (all(request, RangeRequest.class)
                .anyMatch(range -> range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                        || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED)) {
            // This is the error of later versions. etcd 3.5.16 does not check these fields.
            texts.add("invalid sort option");
        }
        if (request instanceof TxnRequest txn && putsAndDeletesOneKey(txn)) {
            texts.add("duplicate key given in txn request");
        }
        if (all(request, PutRequest.class).anyMatch(put -> put.getKey().size() > keyBytesMax)) {
            texts.add(Integer.toString(keyBytesMax));
        }
        if (all(request, PutRequest.class).anyMatch(put -> Store.ORDER.compare(put.getKey(), FIRST_HIDDEN_KEY) >= 0)) {
            texts.add("reserved for the etcd port");
        }
        if (!texts.isEmpty()) {
            EtcdRules.refusal(request).ifPresent(ofEtcd -> texts.add(ofEtcd.error()));
        }
        return texts;
    }

    /** Like {@link #refusals(Message)}. A log entry also contains the values that {@code ignore_value} keeps. */
    public static List<String> refusals(Store.Change change) {
        long bytes = change.events().stream()
                .mapToLong(event -> (long) event.getKv().getKey().size()
                        + event.getKv().getValue().size())
                .sum();
        return bytes > ENTRY_BYTES_MAX ? List.of("writes more than " + ENTRY_BYTES_MAX + " bytes") : List.of();
    }

    /**
     * A log entry changes each key once. etcd means to refuse such a Txn too, but overlooks a range without an end, and
     * a delete in a later nested Txn.
     */
    private static boolean putsAndDeletesOneKey(TxnRequest txn) {
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            List<Message> requests = branch.stream().map(EtcdRules::requestOf).toList();
            for (int i = 0; i < requests.size(); i++) {
                if (requests.get(i) instanceof TxnRequest nested && putsAndDeletesOneKey(nested)) {
                    return true;
                }
                for (int j = 0; j < requests.size(); j++) {
                    if (i != j && deletesWhatIsPut(requests.get(i), requests.get(j))) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static boolean deletesWhatIsPut(Message deletes, Message puts) {
        return all(deletes, DeleteRangeRequest.class)
                .anyMatch(delete -> all(puts, PutRequest.class)
                        .anyMatch(put -> Store.selects(delete.getKey(), delete.getRangeEnd(), put.getKey())));
    }

    public static <T> Stream<T> all(Message request, Class<T> type) {
        return request instanceof TxnRequest txn
                ? EtcdRules.operations(txn).flatMap(each -> all(each, type))
                : type.isInstance(request) ? Stream.of(type.cast(request)) : Stream.empty();
    }
}
