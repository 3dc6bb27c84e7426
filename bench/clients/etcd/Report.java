import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/** Does with jetcd what client/examples/go/report.go does. jetcd's locks and elections are services of the server. */
public final class Report {
    private static final int TTL_SECONDS = 10;
    private static final int ATTEMPTS_MAX = 10;

    private Report() {}

    public static void main(String[] args) throws Exception {
        ByteSequence key = bytes(args[1]);
        try (Client etcd = connect()) {
            long now = retry(() -> etcd.getKVClient().get(key)).getHeader().getRevision();
            WatchOption fromNow = WatchOption.builder().withRevision(now + 1).build();
            etcd.getWatchClient().watch(key, fromNow, Report::print, Throwable::printStackTrace);

            long lease = retry(() -> etcd.getLeaseClient().grant(TTL_SECONDS)).getID();
            etcd.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
            System.out.println("waiting");
            ByteSequence name = bytes(args[1] + ".owner");
            ByteSequence owner = args[0].equals("lock")
                    ? retry(() -> etcd.getLockClient().lock(name, lease)).getKey()
                    : retry(() -> etcd.getElectionClient().campaign(name, lease, bytes("jetcd")))
                            .getLeader()
                            .getKey();
            long token = retry(() -> etcd.getKVClient().get(owner)).getKvs().get(0).getCreateRevision();
            System.out.println("fencing token " + token);

            Cmp held = new Cmp(owner, Cmp.Op.EQUAL, CmpTarget.createRevision(token));
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                Op put = Op.put(key, bytes(line), PutOption.DEFAULT);
                if (!retry(() -> etcd.getKVClient().txn().If(held).Then(put).commit()).isSucceeded()) {
                    throw new IllegalStateException("the lock was lost");
                }
            }
            retry(() -> etcd.getLockClient().unlock(owner));
        }
    }

    private static Client connect() throws SSLException {
        ClientBuilder builder = Client.builder().endpoints(System.getenv("ETCDCTL_ENDPOINTS").split(","));
        String ca = System.getenv("ETCDCTL_CACERT");
        if (ca != null) {
            String[] login = System.getenv("ETCDCTL_USER").split(":", 2);
            builder.sslContext(tls -> tls.trustManager(new File(ca))).user(bytes(login[0])).password(bytes(login[1]));
        }
        return builder.build();
    }

    private static void print(WatchResponse response) {
        response.getEvents().forEach(event -> System.out.println("revision " + event.getKeyValue().getModRevision()
                + ": " + event.getKeyValue().getValue().toString(UTF_8)));
    }

    private static <T> T retry(Supplier<Future<T>> call) throws ExecutionException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get().get();
            } catch (ExecutionException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                System.err.println("retrying after " + e);
            }
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
