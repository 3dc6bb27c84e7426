package io.tenure.generated.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.RespClient;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Scans;
import io.tenure.reference.User;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RedisMeaning;
import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.util.List;

/** A subscription to keyspace notifications, on a connection of its own. */
final class Notifications implements Run.Watcher {
    private final Run run;
    private final User user;
    private final Redis redis;
    private final String name;
    private final boolean isPattern;
    private long seen;

    private Notifications(Run run, Redis redis, String name, boolean isPattern) {
        this.run = run;
        this.redis = redis;
        this.name = name;
        this.isPattern = isPattern;
        user = run.user();
        seen = run.present();
    }

    static void subscribe(Run run) throws IOException {
        List<Notifications> open = run.watchers(Notifications.class);
        if (open.size() == 2) {
            open.getFirst().unsubscribe();
        }
        Arguments draw = run.draw();
        Redis redis = new Redis(run, " subscriber " + draw.random().nextLong());
        boolean isPattern = !draw.oneIn(3);
        boolean ofKeys = draw.oneIn(2);
        String key = isPattern ? redis.commands.key().replaceAll("[^/]+$", "") : redis.commands.key();
        String event = isPattern ? "" : draw.pick(List.of("set", "set", "del", "expired"));
        String name = channel(ofKeys, redis.database, ofKeys ? key : event) + (isPattern ? "*" : "");
        String command = isPattern ? "psubscribe" : "subscribe";
        KeySpan span = isPattern ? Scans.prefix(redis.stored(key)) : Scans.only(redis.stored(key));
        String reply = redis.call(command, name);
        if (ofKeys && !run.user().mayRead(span)) {
            Patterns.require(reply, RedisMeaning.DENIED, "The reply");
            redis.client().close();
        } else {
            assertThat(reply).isEqualTo("[\"%s\", \"%s\", :1]", command, name);
            run.watchers().add(new Notifications(run, redis, name, isPattern));
        }
    }

    /** An event too many would come before the confirmation. */
    private void unsubscribe() throws IOException {
        String command = isPattern ? "punsubscribe" : "unsubscribe";
        try (RespClient client = redis.client()) {
            assertThat(run.draw().oneIn(2) ? client.call(command) : client.call(command, name))
                    .isEqualTo("[\"%s\", \"%s\", :0]", command, name);
        }
        run.watchers().remove(this);
    }

    private static String channel(boolean ofKeys, int database, String rest) {
        return (ofKeys ? "__keyspace@" : "__keyevent@") + database + "__:" + rest;
    }

    @Override
    public void catchUp(long revision) throws IOException {
        ByteString prefix = redis.stored("");
        boolean ofKeys = name.startsWith("__keyspace");
        for (PastChange change : run.model().history(Scans.prefix(prefix), seen, revision)) {
            String key = Patterns.letters(change.getKey().substring(prefix.size()));
            String event = switch (change.getKind()) {
                case WRITTEN -> "set";
                case DELETED -> "del";
                case EXPIRED -> "expired";
                default -> "";
            };
            String channel = channel(ofKeys, redis.database, ofKeys ? key : event);
            if (!event.isEmpty()
                    && user.mayRead(change.getKey())
                    && (isPattern ? channel.startsWith(name.replace("*", "")) : channel.equals(name))) {
                String kind = isPattern ? "pmessage\", \"" + name : "message";
                assertThat(redis.client().read())
                        .isEqualTo("[\"%s\", \"%s\", \"%s\"]", kind, channel, ofKeys ? event : key);
                run.succeeded(isPattern ? "redis PSUBSCRIBE" : "redis SUBSCRIBE");
            }
        }
        seen = revision;
    }
}
