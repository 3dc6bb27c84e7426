package io.tenure.generated;

import io.tenure.generated.etcd.EtcdCalls;
import io.tenure.generated.http.HttpCalls;
import io.tenure.generated.kv.KvReads;
import io.tenure.generated.kv.KvTransfers;
import io.tenure.generated.kv.KvWrites;
import io.tenure.generated.kv.Revert;
import io.tenure.generated.operator.OperatorCalls;
import io.tenure.generated.redis.RedisCalls;
import io.tenure.generated.sdk.SdkReads;
import io.tenure.generated.sdk.SdkRecipes;
import io.tenure.generated.sdk.SdkTransactions;
import io.tenure.generated.sdk.SdkWatch;
import io.tenure.generated.sdk.SdkWrites;
import java.util.List;
import java.util.stream.Stream;

/** The calls of all interfaces. */
final class Calls {
    static final List<Call> ALL = Stream.of(
                    EtcdCalls.ALL,
                    HttpCalls.ALL,
                    RedisCalls.ALL,
                    SdkTransactions.ALL,
                    SdkWrites.ALL,
                    SdkReads.ALL,
                    SdkWatch.ALL,
                    SdkRecipes.ALL,
                    KvWrites.ALL,
                    KvReads.ALL,
                    KvTransfers.ALL,
                    Revert.ALL,
                    OperatorCalls.ALL)
            .flatMap(List::stream)
            .toList();

    private Calls() {}
}
