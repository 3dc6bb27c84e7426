package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReservedKeysTest {
    private static final String START = "\\xff".repeat(8) + "tenure/";
    private static final int START_BYTES = HiddenKeys.START.size();

    private final LoggedStore log = new LoggedStore(0).apply("FORMAT 2", "FORMAT 3", "FORMAT 4", "FORMAT 5");

    @Test
    void aKeyKeepsItsValueAndItsTtlAndOverwritesNothing() {
        log.apply(
                "SET " + START + "a 1 UNTIL 900",
                "SET " + START + "b 2",
                "KEEP " + START + "b 1000",
                "SET " + START + "c 3");
        log.apply("SET tenure-moved/" + START + "c taken", "SET \\xff\\xff ordinary");
        moveAll();

        assertThat(keys())
                .containsExactly(
                        "tenure-moved-2/~c=3",
                        "tenure-moved/~a=1",
                        "tenure-moved/~b=2",
                        "tenure-moved/~c=taken",
                        "\u00ff\u00ff=ordinary");
        assertThat(KeyValue.deadlineMillis(moved("a"))).isEqualTo(900);
        assertThat(KeptTtl.in(KeyValue.deadlineMillis(moved("b")))).isEqualTo(1000);
    }

    @Test
    void theLongestKeysLoseTheirEndsAndStayDistinct() {
        String middle = "x".repeat(Limits.KEY_BYTES_MAX - START_BYTES - 1);
        log.apply("SET " + START + middle + "1 one", "SET " + START + middle + "2 two");
        moveAll();

        assertThat(log.store.keys().page(new byte[0], null, 10, false))
                .allMatch(key -> key.length == Limits.KEY_BYTES_MAX);
        assertThat(keys())
                .map(key -> key.replaceAll("x+", "x"))
                .containsExactly("tenure-moved-2/~x=two", "tenure-moved/~x=one");
    }

    @Test
    void manyKeysTakeSeveralSteps() {
        IntStream.range(0, 600).forEach(i -> log.apply("SET " + START + i + " " + i));

        assertThat(moveAll()).isGreaterThan(2);
        assertThat(keys())
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 600)
                        .mapToObj(i -> "tenure-moved/~" + i + "=" + i)
                        .toList());
    }

    @Test
    void eachLargeValueTakesAStepOfItsOwn() {
        String value = "v".repeat(Limits.VALUE_BYTES_MAX_DEFAULT);
        log.apply("SET " + START + "a " + value, "SET " + START + "b " + value);

        assertThat(moveAll()).isEqualTo(2);
        assertThat(KeyValue.value(moved("b")).equals(value)).isTrue();
    }

    @Test
    void theKeysOfTheEtcdPortStayOnceTheyAreHidden() {
        log.apply("FORMAT 6", "SET " + START + "compacted 1");

        assertThat(ReservedKeys.nextMoves(log.store, 0)).isEmpty();
    }

    /** Returns the number of steps. */
    private int moveAll() {
        for (int steps = 0; steps < 100; steps++) {
            List<ReservedKeys.Move> moves = ReservedKeys.nextMoves(log.store, 0);
            if (moves.isEmpty()) {
                return steps;
            }
            moves.forEach(move -> log.apply(move.entry()));
        }
        throw new AssertionError("the moves never end");
    }

    private byte[] moved(String end) {
        return log.store.find(ByteString.copyFromUtf8("tenure-moved/")
                .concat(HiddenKeys.START)
                .concat(ByteString.copyFromUtf8(end))
                .toByteArray());
    }

    private List<String> keys() {
        String start = HiddenKeys.START.toString(StandardCharsets.ISO_8859_1);
        return log.store.keys().page(new byte[0], null, 1000, false).stream()
                .map(key -> new String(key, StandardCharsets.ISO_8859_1).replace(start, "~") + "="
                        + KeyValue.value(log.store.find(key)))
                .toList();
    }
}
