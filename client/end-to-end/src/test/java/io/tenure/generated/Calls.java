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
import java.util.Set;
import java.util.function.Predicate;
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

    private static final Set<String> FILLING = Set.of("sdk set", "sdk setAll", "etcd KV/Put", "etcd Lease/LeaseGrant");

    private Calls() {}

    /** Returns the calls whose names contain a match, if there are any, and a few that create keys and leases. */
    static List<Call> matching(String regex) {
        Predicate<String> isChosen = Pattern.compile(regex).asPredicate();
        return ALL.stream().map(Call::name).noneMatch(isChosen)
                ? List.of()
                : ALL.stream()
                        .filter(call -> isChosen.test(call.name()) || FILLING.contains(call.name()))
                        .toList();
    }

    /** Returns the pattern for the calls whose names are most like these. */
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
                .collect(Collectors.joining("|", "^(", ")$"));
    }

    /** The length of the common prefix. */
    private static int likeness(String name, String other) {
        return name.equals(other) ? Integer.MAX_VALUE : Arrays.mismatch(name.toCharArray(), other.toCharArray());
    }
}
