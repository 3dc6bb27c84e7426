package example;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.tenure.client.TenureClient;

/** Uses the SDK together with Lettuce, which depends on another version of Netty. */
public class App {
    public static void main(String[] arguments) {
        RedisClient redis = RedisClient.create("redis://127.0.0.1:1");
        try (TenureClient client = TenureClient.connect(arguments[0])) {
            client.set("lettuce", "Sam");
            try {
                redis.connect();
            } catch (RedisConnectionException e) { // The refused connection shows that Lettuce's Netty 4.1 works.
                System.out.println("read " + client.get("lettuce").orElse("nobody"));
            }
        } finally {
            redis.shutdown();
        }
    }
}
