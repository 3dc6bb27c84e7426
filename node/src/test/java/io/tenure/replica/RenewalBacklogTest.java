package io.tenure.replica;

import static io.tenure.replica.EtcdStepsCluster.onLease;
import static io.tenure.replica.EtcdStepsCluster.put;
import static io.tenure.replica.EtcdStepsCluster.step;
import static io.tenure.replica.EtcdStepsCluster.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RenewalBacklogTest {
    private final EtcdStepsCluster cluster = new EtcdStepsCluster();

    @Test
    void aRenewalOvertakesLargeWritesThatWaitForTheLeader() {
        cluster.grant(7, 5);
        List<Supplier<ClientReply>> writes = IntStream.range(0, 5)
                .mapToObj(i -> cluster.send(transaction(put("k", "v".repeat(500_000)))))
                .toList();
        ClientReply renewal =
                cluster.run(onLease(7, step(StepKind.EXPIRE, "").setKeeps(true).setMillisFromNow(5_000)));

        assertThat(writes).map(Supplier::get).allSatisfy(write -> {
            assertThat(write.getOutcome()).isEqualTo(Outcome.DONE);
            assertThat(write.getIndex()).isGreaterThan(renewal.getIndex());
        });
    }
}
