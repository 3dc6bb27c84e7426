package io.tenure.api.etcd.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tenure.api.etcd.call.Call;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.connection.BadCallException;
import io.tenure.api.etcd.proto.ClusterMember;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.TxnResponse;
import io.tenure.api.etcd.proto.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how JSON maps to etcd's messages. In these texts, an apostrophe stands for a quotation mark. */
final class JsonMappingTest {
    static String json(String text) {
        return text.replace('\'', '"');
    }

    private static Message read(EtcdMethod method, String text) throws BadCallException {
        return JsonReader.read(method, json(text), Call.MESSAGE_BYTES_MAX).message();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 1000})
    void aStreamIsSplitIntoItsObjectsWhateverItsPieces(int pieceBytes) throws BadCallException {
        List<String> objects = List.of(json("{'a':['}\\'é😀',-0.5e3,{}],'é':null}"), "{}", json("{'ID':1}"));
        ByteBuf body =
                Unpooled.copiedBuffer(" " + objects.get(0) + objects.get(1) + "\r\n" + objects.get(2) + "\n", UTF_8);
        JsonSplitter splitter = new JsonSplitter(Call.MESSAGE_BYTES_MAX);
        List<String> found = new ArrayList<>();
        while (body.isReadable()) {
            ByteBuf piece = body.readSlice(Math.min(pieceBytes, body.readableBytes()));
            while (piece.isReadable()) {
                splitter.readObject(piece);
                if (splitter.hasMessage()) {
                    found.add(splitter.take());
                }
            }
        }
        assertThat(found).isEqualTo(objects);
        assertThat(splitter.capacity()).as("the memory of an idle stream").isZero();
    }

    @Test
    void anUnfinishedObjectOfAStreamIsCountedWithItsParserAndLimited() throws BadCallException {
        JsonSplitter splitter = new JsonSplitter(100_000);
        splitter.readObject(Unpooled.copiedBuffer(json("{'key':'") + "a".repeat(100_000), UTF_8));
        assertThat(splitter.capacity()).as("the bytes, and as many characters").isGreaterThan(300_000);
        assertThatThrownBy(() -> splitter.readObject(Unpooled.copiedBuffer("a".repeat(50_000), UTF_8)))
                .hasMessageContaining("larger than max");
        assertThatThrownBy(() -> new JsonSplitter(100_000)
                        .readObject(Unpooled.copiedBuffer(json("{'a':") + "[".repeat(400), UTF_8)))
                .hasMessageContaining("levels deep");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        RANGE | {'key':'YQ==','range_end':'Yg','keysOnly':true}        | key:'a' range_end:'b' keys_only:true
        RANGE | {'key':'+/8=','rangeEnd':'-_8'}                        | key:'\\373\\377' range_end:'\\373\\377'
        RANGE | {'key':'\\/w=='}                                       | key:'\\377'
        RANGE | {'retry':null,'key':null,'x':{'key':['}','\\'']},'KEY':1} | ``
        RANGE | {'key':'YW\\r\\nJj\\n'}                                | key:'abc'
        RANGE | {'limit':'5','revision':9223372036854775807}           | limit:5 revision:9223372036854775807
        RANGE | {'limit':1e2,'revision':'-2.0'}                        | limit:100 revision:-2
        RANGE | {'revision':1.799076543210987e+15}                     | revision:1799076543210987
        RANGE | {'sort_order':2,'sort_target':'MOD'}                   | sort_order:DESCEND sort_target:MOD
        LEASE_GRANT | {'TTL':30,'ID':'7','ttl':1}                      | TTL:30 ID:7
        TXN   | {'compare':[{'createRevision':0,'version':null}],'success':null} | compare{create_revision:0}
        TXN   | {'failure':[{'request_txn':{'success':[{'requestPut':{}}]}}]} | failure{request_txn{success{request_put{}}}}
        WATCH | {'create_request':{'filters':['NOPUT',1]}}             | create_request{filters:[NOPUT,NODELETE]}
        WATCH | {'progress_request':{}}                                | progress_request{}
        """)
    void requestsMayHaveAnyFormOfProtobufsMapping(EtcdMethod method, String text, String expected) throws Exception {
        assertThat(read(method, text))
                .isEqualTo(TextFormat.parse(expected, method.request().getClass()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        RANGE | null                                 | must be a JSON object
        RANGE | {} {}                                | has more after it
        RANGE | {'key':'YQ==',                       | ends in the middle of a JSON object
        RANGE | {'key':'YQ                           | ends in the middle of a JSON object
        RANGE | {key:'YQ=='}                         | not valid JSON at character 1
        RANGE | {'key':'YQ==']                       | not valid JSON
        RANGE | {'key':'hello world'}                | key must be a string in Base64
        RANGE | {'key':1234}                         | key must be a string in Base64
        RANGE | {'key':'YQ==','key':'Yg=='}          | key must not follow key
        RANGE | {'keys_only':'true'}                 | keys_only must be true or false
        RANGE | {'limit':1.5}                        | limit must be an integer
        RANGE | {'limit':9223372036854775808}        | limit must be an integer of 64 bits
        RANGE | {'limit':1e999999999}                | limit must be an integer
        RANGE | {'limit':[1]}                        | limit must be an integer
        TXN   | {'compare':[{'target':'mod'}]}       | one of [VERSION, CREATE, MOD, VALUE, LEASE]
        TXN   | {'compare':[{'version':0,'lease':1}]} | lease must not follow version
        TXN   | {'success':{}}                       | success must be a list
        TXN   | {'success':[null]}                   | success must be an object
        WATCH | {'create_request':{'start_revision':1.799076543211e+15}} | cjson.encode_number_precision(16)
        PUT   | {'lease':7.5879000357259e+18}        | may have lost its last digits: lease is
        """)
    void anInvalidRequestIsToldWhatWouldBeRight(EtcdMethod method, String text, String advice) {
        assertThatThrownBy(() -> read(method, text)).hasMessageContaining(advice);
    }

    @Test
    void aTxnMayBeAsDeepAsEtcdAllowsButNotWithoutEnd() throws BadCallException {
        String start = "{'success':[{'request_txn':";
        TxnRequest deepest = (TxnRequest) read(EtcdMethod.TXN, start.repeat(128) + "{}" + "}]}".repeat(128));
        assertThat(deepest.getSuccess(0).getRequestTxn().getSuccessCount()).isOne();

        assertThatThrownBy(() -> read(EtcdMethod.TXN, start.repeat(10_000))).hasMessageContaining("levels deep");
        assertThatThrownBy(() -> read(EtcdMethod.PUT, "{'unknown':" + "[".repeat(10_000)))
                .hasMessageContaining("levels deep");
        assertThatThrownBy(() -> read(EtcdMethod.TXN, "{'compare':[" + "{},".repeat(900_000) + "{}]}"))
                .hasMessage("etcdserver: too many operations in txn request");
    }

    private static String print(Message response, int pieceChars) {
        StringBuilder text = new StringBuilder();
        for (JsonPrinter printer = JsonPrinter.ofFields("{", response, "}"); !printer.isDone(); ) {
            text.append(printer.next(pieceChars));
        }
        return text.toString();
    }

    @Test
    void responsesHaveNoDefaultValuesAndNumbersAsStrings() throws Exception {
        Message events = TextFormat.parse(
                "header{cluster_id:18446744073709551615} watch_id:-1 cancel_reason:'\"\\n'"
                        + " events{kv{key:'\\373\\377' mod_revision:2}} events{type:DELETE prev_kv{}}",
                WatchResponse.class);
        assertThat(print(events, 1))
                .isEqualTo(print(events, 1000))
                .isEqualTo(json("{'header':{'cluster_id':'18446744073709551615'},'watch_id':'-1',"
                        + "'cancel_reason':'\\'\\n','events':[{'kv':{'key':'+/8=','mod_revision':'2'}},"
                        + "{'type':'DELETE','prev_kv':{}}]}"));
        assertThat(print(TextFormat.parse("succeeded:false responses{response_put{}}", TxnResponse.class), 1))
                .isEqualTo(json("{'responses':[{'response_put':{}}]}"));
        assertThat(print(TextFormat.parse("ID:1 clientURLs:['a','b'] isLearner:true", ClusterMember.class), 1))
                .isEqualTo(json("{'ID':'1','clientURLs':['a','b'],'isLearner':true}"));
    }
}
