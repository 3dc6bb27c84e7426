package io.tenure.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Compares the cost of keys whose hash codes collide with that of others. Searching them one by one takes seconds. */
public final class CollidingKeys {
    private static final int BLOCKS = 14;
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private CollidingKeys() {}

    /** Returns 16,384 keys, which are made of these two blocks. */
    public static List<ByteString> madeOf(String zero, String one) {
        return IntStream.range(0, 1 << BLOCKS)
                .mapToObj(number -> {
                    StringBuilder key = new StringBuilder();
                    for (int bit = 0; bit < BLOCKS; bit++) {
                        key.append((number >> bit & 1) == 0 ? zero : one);
                    }
                    return ByteString.copyFromUtf8(key.toString());
                })
                .toList();
    }

    /**
     * Tries keys that collide as a {@code String} or {@code ByteString}, and keys that do so as a {@code ByteBuffer}.
     */
    public static void assertNoSlower(Consumer<List<ByteString>> work) {
        assertNoSlower(madeOf("Aa", "BB"), work);
        assertNoSlower(madeOf("aA", "BB"), work);
    }

    /** It measures the CPU time of this thread, which a busy machine hardly changes. */
    public static void assertNoSlower(List<ByteString> colliding, Consumer<List<ByteString>> work) {
        long ordinaryNanos = cpuNanos(madeOf("Ax", "qB"), work);
        assertThat(cpuNanos(colliding, work)).isLessThan(5 * ordinaryNanos + SLACK_NANOS);
    }

    private static long cpuNanos(List<ByteString> keys, Consumer<List<ByteString>> work) {
        long startNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        work.accept(keys);
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNanos;
    }
}
