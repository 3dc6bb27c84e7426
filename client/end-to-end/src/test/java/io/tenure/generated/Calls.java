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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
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

    private static final Pattern FILLING = Pattern.compile("sdk (set|setAll)|etcd (KV/Put|Lease/LeaseGrant)");

    private Calls() {}

    /** Returns the calls whose names are most like these, and a few that create keys and leases for them. */
    static List<Call> aimingAt(List<String> names) {
        List<Call> calls = new ArrayList<>();
        for (String name : names) {
            int longest = ALL.stream()
                    .mapToInt(call -> likeness(call.name(), name))
                    .max()
                    .orElseThrow();
            ALL.stream()
                    .filter(call -> likeness(call.name(), name) == longest)
                    .forEach(call -> calls.add(new Call(call.name(), 2, call.body())));
        }
        int weight = 1 + calls.size() / 6;
        ALL.stream()
                .filter(call -> FILLING.matcher(call.name()).matches())
                .forEach(call -> calls.add(new Call(call.name(), weight, call.body())));
        return calls;
    }

    /** The length of the common prefix. */
    private static int likeness(String name, String other) {
        return name.equals(other) ? Integer.MAX_VALUE : Arrays.mismatch(name.toCharArray(), other.toCharArray());
    }
}
