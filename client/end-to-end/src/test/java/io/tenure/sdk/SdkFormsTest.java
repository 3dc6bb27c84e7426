package io.tenure.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.Condition;
import io.tenure.client.KeyRange;
import io.tenure.client.Transaction;
import io.tenure.client.members.ChangeOptions;
import io.tenure.client.members.MemberChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls less common forms of the SDK's operations on a real node. */
final class SdkFormsTest extends SingleNode {
    @Test
    void aTransactionThatAlsoGuardsARangeReportsTheKeyOfItsFailedCondition() {
        long revision = client.set("k", "v").revision();
        Transaction guarded =
                Transaction.when(Condition.absent("k")).unlessWrittenAfter(revision, List.of(KeyRange.prefix("k")));
        assertThat(client.execute(guarded).conflict().orElseThrow().found().value())
                .contains("v");
    }

    @Test
    void aMemberChangeReportsWhatItWaitsFor() {
        List<String> reports = new ArrayList<>();
        client.changeMembers(MemberChange.update(0).withRegion("eu"), ChangeOptions.DEFAULT.withProgress(reports::add));
        assertThat(reports).isNotEmpty().noneMatch(String::isBlank);
    }
}
