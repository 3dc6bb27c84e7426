package io.tenure.client.logic.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyState;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.ScanReply;
import io.tenure.protocol.proto.WatchReply;
import io.tenure.protocol.proto.WatchRequest;
import org.junit.jupiter.api.Test;

final class WatchLogicTest {
    private final WatchLogic watch = new WatchLogic(KeySpan.getDefaultInstance(), WatchLogic.UNLISTED, true, 1, 1000);

    @Test
    void aListingPageFromANewerRevisionIsHeldUntilTheEarlierKeysHaveCaughtUp() {
        assertThat(watch.onReply(page(5, 2, key("a", 3))).changes()).containsExactly(key("a", 3));

        assertThat(watch.onReply(page(8, 1, key("b", 8)))).isNull();
        WatchRequest catchUp = watch.request().getWatch();
        assertThat(catchUp.getAfterIndex()).isEqualTo(5);
        assertThat(catchUp.getUntilIndex()).isEqualTo(8);

        WatchLogic.Update update = watch.onReply(ClientReply.newBuilder()
                .setIndex(8)
                .setWatch(WatchReply.newBuilder().addChanges(key("a", 7)))
                .build());
        assertThat(update.changes()).containsExactly(key("a", 7), key("b", 8));
        assertThat(update.index()).isEqualTo(8);
    }

    @Test
    void aListingFromBeforeTheWatchersStateIsNotReported() {
        watch.onReply(page(78, 1, key("a", 3)));
        watch.onReply(ClientReply.newBuilder()
                .setWatch(WatchReply.newBuilder().setCompacted(true))
                .build());

        assertThat(watch.onReply(page(9, 1, key("b", 8)))).isNull();
        assertThat(watch.request().getWatch().getAfterIndex()).isEqualTo(78);
    }

    @Test
    void aListingThatNoNodeContinuesHasItsPositionChecked() {
        watch.onReply(page(78, 2, key("a", 3)));
        watch.onFailure();
        assertThat(watch.request().getWatch().getAfterIndex()).isEqualTo(78);

        assertThat(watch.onReply(ClientReply.newBuilder().setIndex(80).build())).isNull();
        assertThat(watch.request().getScan().getLeastIndex()).isEqualTo(78);
    }

    private static ClientReply page(long index, int keysLeft, KeyState key) {
        return ClientReply.newBuilder()
                .setIndex(index)
                .setScan(ScanReply.newBuilder().setCount(keysLeft).addKeys(key))
                .build();
    }

    private static KeyState key(String key, long revision) {
        return KeyState.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setVersion(KeyVersion.newBuilder().setRevision(revision).setValue(ByteString.EMPTY))
                .build();
    }
}
