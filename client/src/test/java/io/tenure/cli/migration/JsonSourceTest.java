package io.tenure.cli.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.cli.common.InvalidInputException;
import io.tenure.protocol.Limits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which files {@code kv import} accepts, and its errors for invalid files. In the inputs, a backtick stands for a
 * double quote.
 */
class JsonSourceTest {
    private static final String FIRST = "{`key`:`a`,`value`:`ü😀`}";
    private static final String SECOND = "{`ttlMillis`:5,`keyBase64`:`Yg==`,`value`:``}";
    private static final String ETCD_HEADER = "{`header`:{`cluster_id`:16128400632968936350,`revision`:6}";

    private JsonSource source;

    private List<String> read(byte[] input) throws IOException {
        source = new JsonSource(new ByteArrayInputStream(input), false);
        List<String> entries = new ArrayList<>();
        for (Entry entry = source.next(); entry != null; entry = source.next()) {
            entries.add(entry.key().toStringUtf8() + "=" + entry.value().toStringUtf8() + "/" + entry.ttlMillis());
        }
        return entries;
    }

    private List<String> read(String input) throws IOException {
        return read(bytes(input, UTF_8));
    }

    private static byte[] bytes(String input, Charset charset) {
        return input.replace('`', '"').getBytes(charset);
    }

    private void assertRefused(byte[] input, String... messageParts) {
        assertThatThrownBy(() -> read(input))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContainingAll(messageParts);
    }

    @Test
    void theOutputOfEtcdsGatewayHasItsNumbersInStrings() throws IOException {
        assertThat(read("{`header`:{`revision`:`6`},`kvs`:[{`key`:`YQ==`,`create_revision`:`2`,`mod_revision`:`2`,"
                        + "`version`:`1`,`value`:`eA==`,`lease`:`0`},"
                        + "{`key`:`Yg==`,`value`:`eA==`,`lease`:`7587869753155520773`}],`count`:`2`}"))
                .containsExactly("a=x/0");
        assertRefused(bytes("{`header`:{},`count`:`3`}", UTF_8), "--count-only");
        assertRefused(bytes("{`header`:{},`count`:`many`}", UTF_8), "it must be a number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1799500.0", "1.7995e6"})
    void aWholeTtlMayBeWrittenAsAFloat(String ttl) throws IOException {
        assertThat(read("{`key`:`a`,`value`:`x`,`ttlMillis`:" + ttl + "}")).containsExactly("a=x/1799500");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FIRST + "\n" + SECOND + "\n",
                FIRST + "\r\n" + SECOND,
                "\n\n" + FIRST + "\r \r\t" + SECOND + "\n\n",
                "[" + FIRST + "," + SECOND + "]",
                "[\n  {\n    `key`: `a`,\n    `value`: `\\u00fc\\ud83d\\ude00`,\n    `ttlMillis`: null\n  },\n" + SECOND
                        + "\n]\n"
            })
    void everyLayoutAndEncodingIsReadAlike(String text) throws IOException {
        for (String encoding : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
            for (String mark : List.of("", "\uFEFF")) {
                assertThat(read(bytes(mark + text, Charset.forName(encoding))))
                        .as(encoding)
                        .containsExactly("a=ü😀/0", "b=/5");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "\uFEFF\n", "[]", ETCD_HEADER + "}"})
    void anEmptyInputHasNoKeys(String text) throws IOException {
        assertThat(read(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {`key`:`a`,`value`:1}                         | 'value' is the number 1; it must be a string
            {`key`:null,`value`:`1`}                      | 'key' is null; it must be a string
            {`key`:`a`,`value`:{}}                        | 'value' is an object; it must be a string
            {`key`:`a`}                                   | the field 'value' is missing
            {}                                            | the field 'key' is missing
            {`key`:`a`,`value`:`1`,`ttl`:5}               | unknown field 'ttl'; the fields are key, keyBase64, value, valueBase64, ttlMillis
            {`key`:`a`,`value`:`1`,`revision`:5}          | Use 'kv export' instead of 'kv scan'
            {`key`:`a`,`key`:`b`,`value`:`1`}             | the field 'key' appears twice
            {`key`:`a`,`keyBase64`:`YQ==`,`value`:`1`}    | both 'key' and 'keyBase64'
            {`key`:`a`,`value`:`\\ud83d`}                 | lone surrogate \\ud83d
            {`key`:`\\ude00\\ud83d`,`value`:``}           | lone surrogate \\ude00
            {`key`:`a`,`valueBase64`:`a b`}               | 'valueBase64' is not base64
            {`key`:`a`,`value`:``,`ttlMillis`:0}          | 'ttlMillis' is the number 0; it must be an integer from 1 to
            {`key`:`a`,`value`:``,`ttlMillis`:1.5}        | 'ttlMillis' is the number 1.5
            {`key`:`a`,`value`:``,`ttlMillis`:`5`}        | 'ttlMillis' is a string
            {`key`:`a`,`value`:``,`ttlMillis`:3155760000001} | (100 years)
            {`key`:`a`,`value`:``,`ttlMillis`:99999999999999999999} | (100 years)
            {`key`:`a`,`value`:`1                         | it may be truncated
            [{`key`:`a`,`value`:`1`}                      | the input ends inside an array
            [{`key`:`a`,`value`:`1`},                     | the input ends inside an array
            [[]]                                          | found an array; expected an object
            `a`                                           | found a string; expected an object
            key,value                                     | invalid JSON: Unrecognized token 'key'; expected objects such as
            {`key`:`a`,`value`:`1`,}                      | a comma is not allowed after the last field
            // a comment                                  | comments are not allowed
            \uFEFF{`key`:`a`,`value`:`1`}                 | a byte order mark is allowed only at the start
            {`kvs`:[{`key`:`YQ==`}],`more`:true}          | run it without --limit
            {`header`:{},`count`:3}                       | run it without --count-only
            {`kvs`:[{`key`:`YQ==`,`ttl`:1}]}              | unknown field 'ttl'
            {`kvs`:[{`value`:`YQ==`}]}                    | the field 'key' is missing
            {`kvs`:[1]}                                   | it must contain only objects
            """)
    void theErrorForABadLineGivesItsNumberAndTheCause(String line, String cause) {
        assertRefused(bytes(FIRST + "\r\n\r\n" + line, UTF_8), "line 3", cause);
    }

    @Test
    void anUnclosedObjectIsReportedAtItsOwnLineAlthoughParsingFailsOnTheNext() {
        assertRefused(bytes("{`key`:`a`\n" + FIRST, UTF_8), "in the object that begins on line 1");
    }

    /** Latin-1, an overlong encoding, and an encoded surrogate. */
    @ParameterizedTest
    @ValueSource(strings = {"fc", "c080", "eda080"})
    void invalidUtf8IsRefusedOnItsLine(String hex) {
        String bad = new String(HexFormat.of().parseHex(hex), ISO_8859_1);
        String good = "{`key`:`a`,`value`:`1`}\n".repeat(5000);
        assertRefused(
                bytes(good + "{`key`:`" + bad + "`,`value`:``}\n" + good, ISO_8859_1), "line 5001:", "not valid UTF-8");
    }

    @Test
    void theErrorForANonJsonFileSaysWhatKindOfFileItIs() {
        assertRefused(HexFormat.of().parseHex("1f8b0800"), "compressed");
        assertRefused(bytes("REDIS0011", UTF_8), "--from-redis");
        assertRefused(bytes("\uFEFF", UTF_8), "does not begin with a JSON object");
    }

    @Test
    void theLargestValueIsReadAndLargerOnesAreNot() throws IOException {
        String largest = Base64.getEncoder().encodeToString(new byte[Limits.VALUE_BYTES_MAX_HIGHEST]);
        assertThat(read("{`key`:``,`valueBase64`:`" + largest + "`}")).hasSize(1);
        assertRefused(bytes("{`key`:``,`value`:`" + largest + "`}", UTF_8), "line 1", "at most 8388608");
        assertRefused(bytes("\n{`key`:``,`value`:`" + largest + largest, UTF_8), "line 2", "at most 8388608");
        assertRefused(bytes("{`key`:`" + "k".repeat(4097) + "`,`value`:``}", UTF_8), "line 1", "at most 4096");
    }

    @Test
    void etcdKeysWithALeaseAreSkippedAndAnOmittedValueIsEmpty() throws IOException {
        String revisions = "`create_revision`:2,`mod_revision`:2,`version`:1";
        assertThat(read(ETCD_HEADER + ",`kvs`:[{`key`:`YQ==`," + revisions + ",`value`:`MQ==`},{`key`:`Yg==`,"
                        + revisions + "},{`key`:`Yw==`," + revisions
                        + ",`value`:`eA==`,`lease`:389740262732000522}],`count`:3}\n"))
                .containsExactly("a=1/0", "b=/0");
        assertThat(source.skipped().reasons())
                .extracting(reason -> reason.name() + reason.keys() + reason.example())
                .containsExactly("lease1'c'");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30_000})
    void keysOnlyOutputOfEtcdIsRefusedBeforeItsFirstKey(int keys) throws IOException {
        String kvs = "{`kvs`:[" + String.join(",", Collections.nCopies(keys, "{`key`:`YQ==`}"));
        byte[] input = bytes(kvs + "]}", UTF_8);
        assertThatThrownBy(new JsonSource(new ByteArrayInputStream(input), false)::next)
                .hasMessageContaining("--keys-only");
        assertThat(new JsonSource(new ByteArrayInputStream(input), true).next().value())
                .isEmpty();
    }

    @Test
    void emptyValuesOfEtcdAreImportedInOrderIfAnotherKeyHasAValue() throws IOException {
        assertThat(read("{`kvs`:[{`key`:`YQ==`},{`key`:`Yg==`,`value`:`MQ==`},{`key`:`Yw==`}]}"))
                .containsExactly("a=/0", "b=1/0", "c=/0");
    }

    @Test
    void theErrorForABackupFileSaysThatItIsABackup() {
        assertRefused(bytes("tenure-backup 1 production", UTF_8), "'tenure restore' reads");
    }

    @Test
    void consulValuesAreDecodedWhereverTheFlagsAppear() throws IOException {
        assertThat(read("[{`key`:`a/`,`flags`:0,`value`:``},{`value`:`MQ==`,`key`:`b`,`flags`:18446744073709551615}]"))
                .containsExactly("a/=/0", "b=1/0");
        assertThat(read("[{`key`:`b`,`value`:`MQ==`}]")).containsExactly("b=MQ==/0");
        assertRefused(bytes("{`key`:`a`,`flags`:0,`value`:`a b`}", UTF_8), "line 1", "Consul", "base64");
    }

    @Test
    void consulNamespacesAreNotMerged() {
        String key = "{`key`:`a`,`flags`:0,`value`:``,`namespace`:`NAME`}\n";
        assertRefused(bytes(key.replace("NAME", "x") + key.replace("NAME", "y"), UTF_8), "line 2", "--prefix");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/app/a\n1\n", "a\n{}\n", "7\n1\n", "REDIS_URL\nx\n", "tenure/a\n1\n", "BZh/a\n1\n"})
    void plainOutputOfEtcdctlIsRefusedWithAdvice(String text) {
        assertRefused(bytes(text, UTF_8), "etcdctl get --prefix '' -w json");
    }

    @Test
    void theFilesOfOtherStoresAreRefusedWithAdvice() {
        assertRefused(HexFormat.of().parseHex("00000000000000000400000000000000edda0ced02000000"), "tenure restore");
        assertRefused(bytes("*2\r\n$6\r\nSELECT\r\n", UTF_8), "append-only file", "--from-redis");
        assertRefused(bytes("meta.json" + "\0".repeat(248) + "ustar", UTF_8), "consul kv export");
        assertRefused(bytes("[{`LockIndex`:0,`Key`:`a`}]", UTF_8), "consul kv export");
        assertRefused(bytes("tenure-snapshot 2\n", UTF_8), "tenure recover");
    }

    @Test
    void aLackOfMemoryNamesTheLineAndTheRemedy() {
        InputStream exhausted = new InputStream() {
            @Override
            public int read() {
                throw new OutOfMemoryError("Java heap space");
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return read();
            }
        };
        byte[] start = ("\n{\"key\":\"" + "k".repeat(100_000)).getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(
                        () -> new JsonSource(new SequenceInputStream(new ByteArrayInputStream(start), exhausted), false)
                                .next())
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("line 2: out of memory", "TENURE_KV_JAVA_OPTS=-Xmx");
    }

    @Test
    void aFailureOfTheStreamIsNotBlamedOnTheJson() {
        IOException failure = new IOException("Input/output error");
        InputStream failing = new InputStream() {
            @Override
            public int read() throws IOException {
                throw failure;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return read();
            }
        };
        InputStream start = new ByteArrayInputStream(("{\"key\":\"" + "k".repeat(100_000)).getBytes(UTF_8));
        assertThatThrownBy(() -> new JsonSource(new SequenceInputStream(start, failing), false).next())
                .isSameAs(failure);
    }

    @Test
    void aHexadecimalNumberIsRefusedInPlainWords() {
        assertThatThrownBy(() -> read("{\"ttlMillis\":0x10}".getBytes(UTF_8)))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("invalid JSON: hexadecimal numbers are not allowed; expected");
    }

    @Test
    void anUnknownEncodingIsAnErrorOfTheInput() {
        assertThatThrownBy(() -> read(HexFormat.of().parseHex("00007b00")))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageStartingWith("line 1: the input does not begin with a JSON object");
        assertThatThrownBy(() -> read(HexFormat.of().parseHex("0000007b7fffffff")))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("the text is not valid UTF-8");
    }
}
