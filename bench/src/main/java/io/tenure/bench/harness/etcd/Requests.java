package io.tenure.bench.harness.etcd;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Builds the keys, values and requests of the loads. */
public final class Requests {
    public static final int VALUE_BYTES = 100;

    private static final int DIGITS = 7;
    private static final int POOL_BYTES = 1 << 20;
    private static final ByteString LETTERS = pool('a', 26);
    private static final ByteString BINARY = pool(0, 256);

    private Requests() {}

    private static ByteString pool(int first, int count) {
        byte[] bytes = new byte[POOL_BYTES];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (first + random(count));
        }
        return ByteString.copyFrom(bytes);
    }

    public static int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    /** Returns 100 random letters. */
    public static ByteString letters() {
        int start = random(POOL_BYTES - VALUE_BYTES);
        return LETTERS.substring(start, start + VALUE_BYTES);
    }

    public static ByteString binary(int bytes) {
        int start = random(POOL_BYTES - bytes);
        return BINARY.substring(start, start + bytes);
    }

    /** Returns a key that the user may write. The keys of a group are ordered by their numbers, of up to 7 digits. */
    public static ByteString key(String group, int number) {
        String digits = Integer.toString(number);
        return ByteString.copyFromUtf8(
                EtcdCluster.PREFIX + group + "/" + "0".repeat(DIGITS - digits.length()) + digits);
    }

    public static int numberOf(ByteString key) {
        int number = 0;
        for (int i = key.size() - DIGITS; i < key.size(); i++) {
            number = 10 * number + key.byteAt(i) - '0';
        }
        return number;
    }

    public static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }

    public static RangeRequest get(ByteString key) {
        return RangeRequest.newBuilder().setKey(key).build();
    }

    public static LeaseGrantRequest grant(Duration timeToLive) {
        return LeaseGrantRequest.newBuilder().setTTL(timeToLive.toSeconds()).build();
    }

    public static LeaseId lease(long id) {
        return LeaseId.newBuilder().setID(id).build();
    }

    /** Throws an {@link IllegalStateException} if a response is wrong. */
    public static void check(boolean isRight, String otherwise) {
        if (!isRight) {
            throw new IllegalStateException(otherwise);
        }
    }
}
