package io.tenure.api.etcd.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.tenure.api.etcd.client.JsonClient;
import io.tenure.server.ClusterWithPorts;
import io.tenure.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Sends the same JSON to a node and to a real etcd. */
@Tag("full")
class JsonComparisonTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A path and a body in each line, with apostrophes for quotation marks. */
    private static final String REQUESTS = """
        lease/grant {'TTL':300,'ID':7}
        lease/grant {'TTL':'300','ID':'7'}
        kv/put {'key':'YQ==','value':'+/8=','lease':'7','retry':null}
        kv/put {'key':'YQ==','value':'-_4','lease':7,'prevKv':true}
        kv/put {'key':'Yg==','value':'','unknown':{'a':[1]}}
        kv/put {'key':'Yw==','lease':8}
        kv/put {'key':'hello world'}
        kv/put {'key':'YQ==',}
        kv/put {'key':5}
        kv/put {'KEY':'YQ=='}
        kv/put []
        kv/range
        kv/range {'key':'YQ==','range_end':'AA==','limit':1,'sort_order':2,'sort_target':'KEY'}
        kv/range {'key':'YQ==','rangeEnd':'AA==','keys_only':true,'serializable':true,'limit':null}
        kv/range {'key':'YQ==','range_end':'AA==','count_only':true}
        kv/range {'key':'eg=='}
        kv/range {'key':'YQ==','revision':'999999'}
        kv/range {'key':'YQ==','limit':1.5}
        kv/range {'key':'YQ==','limit':9223372036854775808}
        kv/txn {}
        kv/txn {'compare':[{'key':'YQ==','target':'CREATE','createRevision':0}],'success':[{'requestPut':{'key':'YQ=='}}]}
        kv/txn {'compare':[{'key':'YQ==','target':3,'result':'NOT_EQUAL','value':''}],'success':[{'request_range':{'key':'YQ=='}}]}
        kv/txn {'success':[{'request_txn':{'success':[{'request_put':{'key':'Yw=='}}]}}]}
        kv/txn {'success':[{'request_put':{'key':'YQ=='}},{'request_put':{'key':'YQ=='}}]}
        kv/txn {'compare':{}}
        kv/deleterange {'key':'Yg==','range_end':'ZA==','prev_kv':true}
        kv/deleterange {'key':'Yg=='}
        lease/keepalive {'ID':7}{'ID':'8'}
        lease/leases
        lock/lock {'name':'bA==','lease':7}
        lock/unlock {'key':'bC83'}
        election/campaign {'name':'ZQ==','lease':7,'value':'dg=='}
        election/leader {'name':'ZQ=='}
        kv/lease/revoke {'ID':7}
        lease/revoke {'ID':7}
        kv/lease/timetolive {'ID':7,'keys':true}
        maintenance/alarm {}
        auth/authenticate {'name':'a','password':'b'}
        """;

    @Test
    void theResponsesAreThoseOfEtcd(@TempDir Path directory) throws IOException {
        assumeThat(RealEtcd.isInstalled()).as("etcd 3.5 is on the PATH").isTrue();
        try (RealEtcd etcd = new RealEtcd(directory);
                ClusterWithPorts cluster = ClusterWithPorts.withEtcd(directory, 1, "")) {
            cluster.awaitEtcdPort(0);
            Await.until("etcd serves", () -> catchThrowable(() -> call(etcd.port(), "kv/txn {}")), Objects::isNull);
            for (String request : REQUESTS.lines().toList()) {
                assertThat(call(cluster.etcdPort(0), request)).as(request).isEqualTo(call(etcd.port(), request));
            }
            assertThat(watch(cluster.etcdPort(0))).isEqualTo(watch(etcd.port()));
        }
    }

    private static String call(int port, String request) throws IOException {
        String[] parts = (request.replace('\'', '"') + " ").split(" ", 2);
        try (JsonClient client = JsonClient.to(port)) {
            JsonClient.Response response = client.post("/v3/" + parts[0], parts[1].strip());
            return response.status() + " " + comparable(response.body());
        }
    }

    private static List<String> watch(int port) throws IOException {
        List<String> messages = new ArrayList<>();
        try (JsonClient client = JsonClient.to(port)) {
            String create = "{\"create_request\":{\"key\":\"dw==\",\"prev_kv\":true,\"filters\":[]}}";
            client.send(JsonClient.request("/v3/watch", create)).readHead();
            messages.add(nextMessage(client));
            for (String change : List.of("kv/put {'key':'dw==','value':'MQ=='}", "kv/deleterange {'key':'dw=='}")) {
                call(port, change);
                messages.add(nextMessage(client));
            }
        }
        return messages;
    }

    /** etcd may send the end of a line in a chunk of its own. */
    private static String nextMessage(JsonClient client) throws IOException {
        String chunk = client.readChunk();
        return comparable(chunk.isBlank() ? client.readChunk() : chunk);
    }

    /** Hides revisions and IDs, and the texts that the JSON parsers write. */
    private static String comparable(String body) {
        String text = body.replaceAll("(revision|rev|cluster_id|member_id|raft_term)\":\\s*\"\\d+\"", "$1\":\"N\"");
        List<JsonNode> messages =
                JSON.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll();
        for (JsonNode message : messages) {
            if (message.has("code")) {
                boolean isOfService = message.get("message").asString().startsWith("etcdserver: ");
                ((ObjectNode) message).retain("code", isOfService ? "message" : "code");
            }
        }
        return messages.stream().map(JsonComparisonTest::inOrder).toList().toString();
    }

    private static String inOrder(JsonNode message) {
        return message.has("code") ? message.get("code") + " " + message.path("message") : message.toString();
    }
}
