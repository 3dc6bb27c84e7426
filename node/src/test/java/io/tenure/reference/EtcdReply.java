package io.tenure.reference;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseLeasesResponse;
import io.tenure.api.etcd.proto.LeaseTimeToLiveResponse;
import io.tenure.api.etcd.proto.ResponseHeader;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * How a call with one request has ended.
 *
 * @param response null after an error
 * @param error the name of gRPC's code and the text; empty after a success
 */
public record EtcdReply(Message response, String error) {
    public static final EtcdReply COMPACTED = refusal("OUT_OF_RANGE", "mvcc: required revision has been compacted");
    public static final EtcdReply FUTURE = refusal("OUT_OF_RANGE", "mvcc: required revision is a future revision");

    /** The only error after which a write may have been made. */
    public static final EtcdReply TIMED_OUT = refusal("UNAVAILABLE", "request timed out");

    public static final EtcdReply LEASE_NOT_FOUND = refusal("NOT_FOUND", "requested lease not found");
    public static final EtcdReply KEY_NOT_FOUND = invalid("key not found");
    public static final EtcdReply DUPLICATE_KEY = invalid("duplicate key given in txn request");

    private static final int TEXT_CHARS_MAX = 3000;

    public static EtcdReply of(Message response) {
        return new EtcdReply(response, "");
    }

    public static EtcdReply ofError(String code, String text) {
        return new EtcdReply(null, code + ": " + text);
    }

    public static EtcdReply refusal(String code, String text) {
        return ofError(code, "etcdserver: " + text);
    }

    public static EtcdReply invalid(String text) {
        return refusal("INVALID_ARGUMENT", text);
    }

    public boolean isError() {
        return response == null;
    }

    /** Returns the revision in the header of a response. */
    public static long revisionOf(Message response) {
        return ((ResponseHeader) response.getField(headerField(response))).getRevision();
    }

    private static FieldDescriptor headerField(Message response) {
        return response.getDescriptorForType().findFieldByName("header");
    }

    /**
     * Leaves out what differs between correct servers: the header, the IDs and terms in nested headers, the remaining
     * time of a lease that exists, and the order of leases and their keys.
     */
    public EtcdReply comparable() {
        if (response instanceof LeaseTimeToLiveResponse lease) {
            return of(lease.toBuilder()
                    .clearHeader()
                    .setTTL(lease.getGrantedTTL() > 0 && lease.getTTL() <= lease.getGrantedTTL() ? 0 : lease.getTTL())
                    .clearKeys()
                    .addAllKeys(lease.getKeysList().stream().sorted(Store.ORDER).toList())
                    .build());
        } else if (response instanceof LeaseLeasesResponse list) {
            return of(LeaseLeasesResponse.newBuilder()
                    .addAllLeases(list.getLeasesList().stream()
                            .sorted(Comparator.comparingLong(LeaseId::getID))
                            .toList())
                    .build());
        }
        return isError()
                ? this
                : of(rewrite(
                        response.toBuilder().clearField(headerField(response)).build(),
                        part -> part instanceof ResponseHeader header ? header(header.getRevision()) : part));
    }

    public static ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    /** Passes a message and all messages within it through {@code change}, the innermost first. */
    public static Message rewrite(Message message, UnaryOperator<Message> change) {
        Message.Builder copy = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message inner) {
                copy.setField(field, rewrite(inner, change));
            } else if (value instanceof List<?> list && field.getType() == FieldDescriptor.Type.MESSAGE) {
                copy.setField(
                        field,
                        list.stream()
                                .map(each -> rewrite((Message) each, change))
                                .toList());
            }
        });
        return change.apply(copy.build());
    }

    /** Returns a message, or a list of them, as one line of limited length. */
    public static String describe(Object message) {
        String type = message instanceof Message ? message.getClass().getSimpleName() + " " : "";
        String text = type + message.toString().replaceAll("\\s+", " ").replaceAll("x{50,}+", "x...");
        return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...";
    }

    @Override
    public String toString() {
        return isError() ? error : describe(response);
    }
}
