package io.tenure.client.logic.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.LogicScript;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SessionIndexTest {
    private final LogicScript script = new LogicScript(1, List.of("h0:7200"));
    private final SessionIndex index = new SessionIndex();

    @BeforeEach
    void seeAnIndex() {
        script.logic.share(index);
        index.see(50);
    }

    @Test
    void aLeaderThatHasNotCommittedTheIndexYetLowersNothing() {
        long read = refusedRead();
        assertThat(index.get()).isEqualTo(50);

        LogicScript.Sent check = nextCheck();
        assertThat(check.request().getScan().getMode()).isEqualTo(ReadMode.QUORUM);
        script.answer(check, LogicScript.reply(0, Outcome.DONE).setIndex(50));

        assertThat(index.get()).isEqualTo(50);
        assertThat(script.results).doesNotContainKey(read);
    }

    @Test
    void aProofEndsTheReadButKeepsWhatWasSeenSince() {
        long read = refusedRead();
        index.see(12);
        script.answer(nextCheck(), LogicScript.reply(0, Outcome.DONE).setIndex(10));

        assertThat(script.results).containsOnlyKeys(read);
        assertThat(script.failed(read).reason()).contains("revision 50", "is at 10");
        assertThat(index.get()).isEqualTo(12);
    }

    @Test
    void onlyTheLatestOfTwoChecksCounts() {
        long first = index.beginCheck();
        index.see(12);
        long second = index.beginCheck();
        index.endCheck(first, 10);
        index.endCheck(second, 12);
        assertThat(index.get()).isEqualTo(12);
    }

    private long refusedRead() {
        long read = script.logic.get(
                script.now, LogicScript.utf8("key"), false, ReadMode.SESSION, 0, 10_000 * LogicScript.MILLIS);
        script.runActions();
        script.sent.removeIf(sent -> sent.request().hasStatus());
        script.answer(script.next(), LogicScript.reply(0, Outcome.NOT_CURRENT).setLeaderId(0));
        return read;
    }

    private LogicScript.Sent nextCheck() {
        script.sent.removeIf(sent -> !sent.request().hasScan());
        return script.next();
    }
}
