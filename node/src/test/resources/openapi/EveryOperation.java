import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.ClusterApi;
import org.openapitools.client.api.KeysApi;
import org.openapitools.client.api.NodeApi;
import org.openapitools.client.api.UsersApi;
import org.openapitools.client.model.Condition;
import org.openapitools.client.model.Step;
import org.openapitools.client.model.Transaction;
import org.openapitools.client.model.Transfer;

/**
 * Uses the client that GeneratedClientTest generates, and prints its requests. It takes the leader's URL, the CA's file
 * and a token.
 */
public final class EveryOperation {
    private static final String KEY = "app/a b+c?\u00e9";
    private static final long BEYOND_32_BITS = 5_000_000_000L;

    public static void main(String[] args) throws Exception {
        ApiClient client = new ApiClient().setBasePath(args[0]).setSslCaCert(Files.newInputStream(Path.of(args[1])));
        client.setBearerToken(args[2]);
        client.setHttpClient(client.getHttpClient()
                .newBuilder()
                .addInterceptor(chain -> {
                    System.out.println(chain.request().method() + " "
                            + chain.request().url().encodedPath());
                    return chain.proceed(chain.request());
                })
                .build());
        keys(new KeysApi(client));
        expect(new UsersApi(client).whoAmI().getUser(), "ops");
        expect(new UsersApi(client).listUsers().getUsers().get(0).getName(), "ops");
        node(new NodeApi(client));
        cluster(new ClusterApi(client));
        client.getHttpClient().connectionPool().evictAll();
    }

    private static void keys(KeysApi api) throws Exception {
        String text = "{\"city\": \"東京\"}\n";
        long revision = api.putKey(KEY, text, null, null, null, "*").getRevision();
        expect(api.getKey(KEY, null, null, null, null).getValue(), text);
        api.putKey(KEY, "Sam", BEYOND_32_BITS, null, "\"" + revision + "\"", null);
        expect(statusOf(() -> api.putKey(KEY, "Sam", null, null, null, "*")), 412);
        expect(statusOf(() -> api.putKey(KEY, null, null, null, null, null)), 0);
        expect(api.getKey(KEY, null, null, null, null).getValue(), "Sam");
        expect(api.getTtl(KEY).getTtlMillis() > Integer.MAX_VALUE, true);
        expect(api.setTtl(BEYOND_32_BITS, KEY, true, null, null, null).getTtlMillis(), BEYOND_32_BITS);
        expect(api.removeTtl(KEY, null, null, null).getTtlMillis(), null);
        expect(
                api.listKeys("app/", null, null, 10L, false, false, null, null, null)
                        .getKeys()
                        .get(0)
                        .getKey(),
                KEY);
        expect(api.getHistory(KEY, null, null, true).getChanges().get(0).getValue(), "Sam");
        Transaction add = new Transaction()
                .addConditionsItem(new Condition().key("n").exists(false))
                .addStepsItem(new Step().op(Step.OpEnum.ADD).key("n").amount(Long.MAX_VALUE));
        String id = api.openSession().getSession() + ".1";
        expect(api.transact(add, id).getResults().get(0).getSum(), Long.MAX_VALUE);
        expect(api.transact(add, id).getSum(), Long.MAX_VALUE);
        expect(statusOf(() -> api.transact(add, null)), 409);
        expect(api.deleteKey(KEY, null, null, null).getDeleted(), true);
        expect(statusOf(() -> api.getKey(KEY, null, null, null, null)), 404);
        api.putKey("range/a", "1", null, null, null, null);
        expect(api.deleteKeys("range/", null, null, null, null).getCount(), 1L);
    }

    private static void node(NodeApi api) throws ApiException {
        expect(api.listPaths().contains("/keys"), true);
        expect(((Map<?, ?>) api.getOpenApi()).get("openapi"), "3.1.0");
        expect(api.getStatus().getMembers().size(), 3);
        expect(api.getMetrics().contains("# TYPE"), true);
        expect(api.checkLive(null, null).strip(), "ok");
        expect(api.checkReady(null, null).strip(), "ok");
        expect(api.checkLeader().strip(), "this node leads");
    }

    private static void cluster(ClusterApi api) throws ApiException {
        long next = (api.getCluster().getLeader() + 1) % 3;
        expect(api.getTraffic(600L).getTimeMillis() > BEYOND_32_BITS, true);
        expect(api.getClients().getClients().isEmpty(), false);
        expect(api.getSlowWrites().getTimeMillis() > BEYOND_32_BITS, true);
        expect(api.getTimeline().getLeaders().isEmpty(), false);
        expect(api.getRegions(next, null).getRequested().getLeader(), next);
        expect(api.transferLeadership(new Transfer().to(next)).getLeader(), next);
    }

    /** Returns 0 if the client refuses to send the request. */
    private static int statusOf(Callable<?> call) throws Exception {
        try {
            call.call();
            return 200;
        } catch (ApiException e) {
            return e.getCode();
        }
    }

    private static void expect(Object actual, Object expected) {
        if (!Objects.equals(actual, expected)) {
            throw new AssertionError("expected " + expected + ", but got " + actual);
        }
    }
}
