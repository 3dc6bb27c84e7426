package io.tenure.storage.entry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tenure.raft.lease.KeyPrefixes;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which entries and ranges lie under the prefixes of a read lease, and how the prefixes are stored. */
final class PrefixesTest {
    private static final List<String> PARTS =
            List.of("", "a", "e", "7", " ", "\\", "\u0001".repeat(15), "\u00fc", "UNTIL", "SET", "x".repeat(16));

    private final Random random = new Random(1);

    @Test
    void anEntryMatchesAPrefixExactlyIfOneOfItsKeysDoes() {
        int concerning = 0;
        for (int round = 0; round < 20_000; round++) {
            String prefix = text(4);
            List<String> keys = Stream.generate(() -> (random.nextInt(6) == 0 ? prefix : "") + text(6))
                    .limit(1 + random.nextInt(3))
                    .toList();
            String line = (keys.size() > 1 ? "TXN " : "")
                    + keys.stream().map(this::change).collect(Collectors.joining(" ")) + " 7\n";
            LineParser parser = new LineParser();
            byte[] bytes = line.getBytes(UTF_8);
            parser.parse(bytes, 0, bytes.length);
            if (!prefix.isEmpty()) {
                boolean expected = keys.stream().anyMatch(key -> key.startsWith(prefix));
                KeyPrefixes prefixes = PrefixText.parse(List.of(prefix));
                assertThat(parser.entry(1, 1).concerns(prefixes))
                        .as("%s in %s", prefix, line)
                        .isEqualTo(expected);
                concerning += expected ? 1 : 0;
                // A follower examines a line before the applier validates it, so a corrupt one must not throw.
                bytes[random.nextInt(bytes.length - 1)] = (byte) random.nextInt();
                ChangedKeys.areAnyUnder(prefixes, bytes, 0, random.nextInt(bytes.length));
            }
        }
        assertThat(concerning).isBetween(2000, 10_000);
    }

    private String change(String key) {
        String field = LineFormat.escape(key);
        return switch (random.nextInt(4)) {
            case 0 -> "DEL " + field;
            case 1 -> "EXPIRE " + field + " 77";
            case 2 -> "SET " + field + " " + LineFormat.escape(text(2)) + " UNTIL 77";
            default -> "SET " + field + " " + LineFormat.escape(text(2));
        };
    }

    private String text(int partsMax) {
        return random.ints(random.nextInt(partsMax + 1), 0, PARTS.size())
                .mapToObj(PARTS::get)
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({
        "a/, a0, true",
        "a/x, a/y, true",
        "c/x, c0, true",
        "a, a0, false",
        "a/, a00, false",
        "a/, c0, false",
        "c/, , false"
    })
    void aRangeIsCoveredOnlyIfItLiesUnderASinglePrefix(String start, String end, boolean isCovered) {
        assertThat(PrefixText.parse(List.of("a/", "c/"))
                        .coversRange(start.getBytes(UTF_8), end == null ? null : end.getBytes(UTF_8)))
                .isEqualTo(isCovered);
    }

    @Test
    void onlyTheCanonicalEncodingOfPrefixesIsAccepted() {
        String head =
                "uid=0000000000000001 founders=0 next=1 id=0,role=voter,peer=h:1,client=h:2,region=,priority=0,incarnation=0,readLease=";
        assertThat(PrefixText.of(ConfigurationText.parse(head + "on,prefixes=2c20:c3bc")
                        .member(0)
                        .readLeasePrefixes()))
                .containsExactly(", ", "\u00fc");
        for (String wrong : List.of("", "6", "61:", "62:61", "61:61", "ff", "61".repeat(65))) {
            assertThatIllegalArgumentException()
                    .as(wrong)
                    .isThrownBy(() -> ConfigurationText.parse(head + "on,prefixes=" + wrong));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> ConfigurationText.parse(head + "off,prefixes=61"));
    }
}
