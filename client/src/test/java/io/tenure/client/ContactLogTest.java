package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.logic.value.ContactState;
import org.junit.jupiter.api.Test;

final class ContactLogTest {
    private static final Object MAIN = new Object();
    private static final Object BACKGROUND = new Object();
    private static final ContactState LED = new ContactState(0, 1, 0, "");
    private static final ContactState LOST = new ContactState(-1, -1, 10, "no node responds");

    private final ContactLog log = new ContactLog();

    @Test
    void theOtherClientNeedsNewerEvidence() {
        log.onReport(1, BACKGROUND, LED, 1);
        log.onReport(20, MAIN, LOST, 20);
        log.onReport(21, BACKGROUND, LED, 1);
        assertThat(log.contact().isInContact()).isFalse();

        log.onReport(30, BACKGROUND, LED, 30);
        assertThat(log.contact().isInContact()).isTrue();

        log.onReport(40, MAIN, LOST, Long.MIN_VALUE);
        assertThat(log.contact().isInContact())
                .as("an idle client without spares knows nothing")
                .isTrue();
    }
}
