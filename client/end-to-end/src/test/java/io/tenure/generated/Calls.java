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
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    private static final String FILLING = "^sdk (set|setAll)$|^etcd (KV/Put|Lease/LeaseGrant)$";

    private Calls() {}

    static List<Call> matching(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return ALL.stream().filter(call -> pattern.matcher(call.name()).find()).toList();
    }

    /** Returns the pattern for the calls whose names are most like these, and a few that create keys and leases. */
    static String aimingAt(List<String> names) {
        return names.stream()
                .flatMap(name -> {
                    int longest = ALL.stream()
                            .mapToInt(call -> likeness(call.name(), name))
                            .max()
                            .orElseThrow();
                    return ALL.stream().map(Call::name).filter(other -> likeness(name, other) == longest);
                })
                .distinct()
                .collect(Collectors.joining("|", "^(", ")$|" + FILLING));
    }

    /** The length of the common prefix. */
    private static int likeness(String name, String other) {
        return name.equals(other) ? Integer.MAX_VALUE : Arrays.mismatch(name.toCharArray(), other.toCharArray());
    }
}
