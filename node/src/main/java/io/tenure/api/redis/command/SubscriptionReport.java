package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.pubsub.OtherNodes;
import io.tenure.api.redis.pubsub.Subscriptions;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.proto.PubSubAnswer;
import io.tenure.protocol.proto.SubscriptionQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs one PUBSUB command, a page at a time. It covers all nodes, except on the cluster port, whose clients ask each
 * node and add the results up themselves.
 */
final class SubscriptionReport {
    private static final int LISTED_CHANNELS_MAX = 100_000;

    private final Session session;
    private final List<Reply> found = new ArrayList<>();

    /** The names of the current page that are still to be handled. */
    private final NavigableSet<ByteString> names = new TreeSet<>(ByteString.unsignedLexicographicalComparator());

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long patterns;
    private long pageBytes;
    private boolean isMatching;

    SubscriptionReport(Session session) {
        this.session = session;
    }

    /** PUBSUB NUMSUB. */
    CompletableFuture<Reply> subscribers(Request request) {
        countFrom(request, 2);
        return done.thenApply(all -> new Reply.Array(found));
    }

    /** PUBSUB NUMPAT. A pattern counts once, however many nodes have it. */
    CompletableFuture<Reply> patternCount() {
        list(
                SubscriptionQuery.newBuilder()
                        .setKind(SubscriptionQuery.Kind.PATTERNS)
                        .build(),
                () -> {
                    patterns += names.size();
                    names.clear();
                });
        return done.thenApply(all -> Reply.of(patterns));
    }

    /** PUBSUB CHANNELS. */
    CompletableFuture<Reply> channels(Glob glob) {
        list(
                SubscriptionQuery.newBuilder()
                        .setKind(SubscriptionQuery.Kind.CHANNELS)
                        .setPrefix(glob.prefix())
                        .setStart(glob.prefix())
                        .build(),
                () -> matchMore(glob));
        return done.thenApply(all -> new Reply.Array(found));
    }

    private void countFrom(Request request, int first) {
        if (first == request.count()) {
            done.complete(null);
            return;
        }
        SubscriptionQuery.Builder page = SubscriptionQuery.newBuilder();
        for (int place = first, bytes = 0; place < request.count() && bytes < Subscriptions.PAGE_BYTES; place++) {
            ByteString channel = request.bytes(place);
            // Truncate an overlong channel name. It stays over the limit, so it still has no subscribers.
            page.addChannels(channel.substring(0, Math.min(channel.size(), PubSubCommands.CHANNEL_BYTES_MAX + 1)));
            bytes += Subscriptions.NAME_OVERHEAD_BYTES + channel.size();
        }
        then(ask(page.build()), answers -> {
            for (int i = 0; i < page.getChannelsCount(); i++) {
                long sum = 0;
                for (PubSubAnswer answer : answers) {
                    sum += i < answer.getCountsCount() ? answer.getCounts(i) : 0;
                }
                found.add(new Reply.Bulk(request.bytes(first + i)));
                found.add(Reply.of(sum));
            }
            session.holdForJob(2L * Subscriptions.NAME_OVERHEAD_BYTES * page.getChannelsCount());
            countFrom(request, first + page.getChannelsCount());
        });
    }

    /** Repeats {@code step} while a page has names left. */
    private void list(SubscriptionQuery query, Runnable step) {
        then(ask(query), answers -> {
            answers.forEach(answer -> names.addAll(answer.getNamesList()));
            // End the page at the smallest name at which any node stopped, so that no name is skipped.
            Optional<ByteString> next = answers.stream()
                    .filter(PubSubAnswer::hasNext)
                    .map(PubSubAnswer::getNext)
                    .min(names.comparator());
            next.ifPresent(start -> names.tailSet(start).clear());
            CompletableFuture<Void> handled = session.repeatInTurns(() -> {
                if (!names.isEmpty()) {
                    step.run();
                }
                return names.isEmpty();
            });
            then(
                    handled,
                    page -> next.ifPresentOrElse(
                            start -> list(query.toBuilder().setStart(start).build(), step), () -> done.complete(null)));
        });
    }

    private void matchMore(Glob glob) {
        if (!isMatching) {
            glob.begin(List.of(names.first()));
        }
        isMatching = !glob.matchMore();
        if (isMatching) {
            return;
        }
        Reply name = new Reply.Bulk(names.pollFirst());
        if (!glob.takeMatches().isEmpty()) {
            if (found.size() == LISTED_CHANNELS_MAX) {
                throw new CommandException(
                        "ERR more than " + LISTED_CHANNELS_MAX + " channels match; use a longer pattern");
            }
            found.add(name);
            session.holdForJob(name.heldBytes());
        }
    }

    /** Completes in a turn of the connection, with the answers of this node and the others. */
    private CompletableFuture<List<PubSubAnswer>> ask(SubscriptionQuery query) {
        RedisNode node = session.port().node();
        OtherNodes others =
                session.port().isCluster() ? OtherNodes.NONE : node.pubSub().otherNodes();
        return others.ask(query).thenCompose(answers -> {
            long bytes = Subscriptions.bytesOfAnswerTo(query) * (1 + answers.size());
            session.holdForJob(bytes - pageBytes);
            pageBytes = bytes;
            List<PubSubAnswer> all = new ArrayList<>(answers);
            return session.repeatInTurns(
                            () -> all.add(node.pubSub().broker().subscriptions().answer(query)))
                    .thenApply(inTurn -> all);
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failure becomes that of the command.
    private <T> void then(CompletableFuture<T> future, Consumer<T> next) {
        future.thenAccept(next).exceptionally(thrown -> {
            done.completeExceptionally(thrown);
            return null;
        });
    }
}
