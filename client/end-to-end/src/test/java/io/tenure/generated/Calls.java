package io.tenure.generated;

import io.tenure.generated.etcd.EtcdCalls;
import io.tenure.generated.http.HttpCalls;
import io.tenure.generated.redis.RedisCalls;
import io.tenure.generated.sdk.SdkTransactions;
import java.util.List;
import java.util.stream.Stream;

/** The calls of all interfaces. */
final class Calls {
    static final List<Call> ALL = Stream.of(EtcdCalls.ALL, HttpCalls.ALL, RedisCalls.ALL, SdkTransactions.ALL)
            .flatMap(List::stream)
            .toList();

    private Calls() {}
}
