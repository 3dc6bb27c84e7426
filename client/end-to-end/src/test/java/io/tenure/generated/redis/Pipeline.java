package io.tenure.generated.redis;

import com.google.protobuf.ByteString;
import io.tenure.client.KeyChange;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.reference.Effect;
import io.tenure.reference.EtcdReply;
import io.tenure.reference.TransactionEvaluation;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RedisMeaning;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Commands that are sent together. The port may join neighbors into one transaction, so this searches for a grouping
 * that explains all replies and all commits.
 */
record Pipeline(Redis redis, List<RedisMeaning> commands, List<String> replies, List<List<KeyChange>> commits) {
    static void check(Redis redis, List<List<String>> pipeline) throws IOException {
        Run run = redis.run;
        List<String> replies = redis.send(pipeline);
        List<RedisMeaning> commands = redis.meaningsOf(pipeline);
        Map<Long, List<KeyChange>> commits = run.unexplained().stream()
                .collect(Collectors.groupingBy(KeyChange::revision, TreeMap::new, Collectors.toList()));
        Pipeline sent = new Pipeline(redis, commands, replies, List.copyOf(commits.values()));
        Set<String> tried = new TreeSet<>();
        List<Effect> effects = sent.explain(0, 0, Map.of(), tried)
                .orElseThrow(() -> new AssertionError("The replies are " + replies + " and the commits " + commits
                        + ". For these ranges of the commands as one transaction, the model has the replies and changes "
                        + tried));
        effects.forEach(run::expect);
        IntStream.range(0, replies.size()).forEach(at -> redis.record(pipeline.get(at), replies.get(at)));
    }

    /** Returns the effects of the commands from {@code from} on, given the changes of the earlier ones. */
    private Optional<List<Effect>> explain(
            int from, int commit, Map<ByteString, KeyVersion> changed, Set<String> tried) {
        if (from == commands.size()) {
            return commit == commits.size() ? Optional.of(new ArrayList<>()) : Optional.empty();
        }
        Run run = redis.run;
        long revision = commit < commits.size() ? commits.get(commit).getFirst().revision() - 1 : run.newest();
        for (int to = from + 1; to <= commands.size(); to++) {
            RedisMeaning group = RedisMeaning.ofAll(commands.subList(from, to).stream()
                    .map(each -> each.isDeniedTo(run.user()) ? RedisMeaning.fixed(RedisMeaning.DENIED) : each)
                    .toList());
            // Each commit has a later time, so that it changes a TTL even if it repeats it.
            long nowMillis = run.nowMillis() + commit + 1;
            TransactionEvaluation result = redis.evaluate(group, changed, revision, nowMillis, Cluster.SIZES);
            boolean isDenied = !run.access().allows(result.effect(), changed);
            Effect effect = isDenied ? Effect.NONE : result.effect();
            String refusal = "[" + (isDenied ? RedisMeaning.DENIED : RedisMeaning.INVALID) + "]";
            String expected = isDenied || result.isInvalid()
                    ? refusal
                    : group.wording().of(result.reply().getStepsList(), nowMillis);
            tried.add("\n" + from + " to " + to + ": " + expected + " " + EtcdReply.describe(effect.keys()));
            boolean commitsNothing = effect.keys().isEmpty();
            if (matches(replies.subList(from, to), expected, isDenied || result.isInvalid())
                    && (commitsNothing || (commit < commits.size() && isCommit(effect, commits.get(commit))))) {
                Map<ByteString, KeyVersion> next = new HashMap<>(changed);
                next.putAll(effect.keys());
                Optional<List<Effect>> rest = explain(to, commit + (commitsNothing ? 0 : 1), next, tried);
                if (rest.isPresent()) {
                    rest.get().addFirst(effect);
                    return rest;
                }
            }
        }
        return Optional.empty();
    }

    /** A refusal concerns only its own command. */
    private static boolean matches(List<String> replies, String expected, boolean isRefused) {
        return (!isRefused || replies.size() == 1) && Patterns.matches(Redis.plain(replies), expected);
    }

    private static boolean isCommit(Effect effect, List<KeyChange> commit) {
        return commit.size() == effect.keys().size()
                && commit.stream().allMatch(change -> {
                    KeyVersion key = effect.keys().get(ByteString.copyFrom(change.keyBytes()));
                    boolean isWritten = key != null && key.getRevision() == change.revision();
                    return key != null
                            && key.hasValue() == (change.kind() != KeyChange.Kind.DELETED)
                            && isWritten == (change.kind() == KeyChange.Kind.SET)
                            && (!isWritten || key.getValue().equals(ByteString.copyFrom(change.valueBytes())))
                            && (key.getDeadlineMillis() != 0) == change.hasTimeToLive();
                });
    }
}
