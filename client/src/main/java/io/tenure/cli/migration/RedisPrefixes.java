package io.tenure.cli.migration;

import io.tenure.cli.common.InvalidInputException;
import io.tenure.cli.common.MemberLink;
import io.tenure.client.ClientInternals;
import io.tenure.client.ClusterStatus;
import io.tenure.client.RoutedStatus;
import io.tenure.client.TenureClient;
import io.tenure.protocol.proto.HelloReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Chooses the key prefix for a Redis database, by the setting {@code redis.databases} of the target cluster. */
public final class RedisPrefixes {
    /** The prefixes that nodes have stated for each database. There is more than one if their settings differ. */
    private final Map<Integer, Set<String>> byDatabase = new HashMap<>();

    RedisPrefixes(List<HelloReply> nodes) {
        nodes.stream()
                .flatMap(node -> node.getRedisDatabasesList().stream())
                .filter(database -> !database.getPrefix().isEmpty())
                .forEach(database -> byDatabase
                        .computeIfAbsent(database.getNumber(), number -> new TreeSet<>())
                        .add(database.getPrefix()));
    }

    /**
     * Asks every member that responds, because some may have no Redis port.
     *
     * @throws IOException if a member that has just reported its status does not respond
     */
    public static RedisPrefixes of(TenureClient client) throws IOException {
        RoutedStatus routed = ClientInternals.routedStatus(client);
        List<HelloReply> nodes = new ArrayList<>();
        for (ClusterStatus.Node node : routed.status().nodes()) {
            if (node.report().isPresent()) {
                try (MemberLink member = new MemberLink(client, routed)) {
                    nodes.add(member.connectOrAnother(node));
                } catch (IOException e) {
                    throw new IOException(
                            "cannot ask " + node.address() + " for redis.databases: " + e.getMessage(), e);
                }
            }
        }
        return new RedisPrefixes(nodes);
    }

    /**
     * Returns the prefix for the keys of a database, and passes what the user should know about it to {@code notes}.
     *
     * @param option the value of {@code --prefix}, or null
     */
    public String choose(int database, String option, Consumer<String> notes) throws InvalidInputException {
        Set<String> stated = byDatabase.getOrDefault(database, Set.of());
        String quoted = stated.stream().map(Entry::quote).collect(Collectors.joining(" and "));
        if (option != null) {
            if (!stated.stream().allMatch(option::startsWith)) {
                notes.accept("warning: Redis clients of database " + database
                        + " will not see these keys, because redis.databases gives it the prefix " + quoted);
            }
            return option;
        }
        if (stated.size() > 1) {
            throw new InvalidInputException("the nodes have different prefixes for database " + database + ", " + quoted
                    + "; give all nodes the same redis.databases, or choose one with --prefix");
        }
        if (!stated.isEmpty()) {
            notes.accept("the keys get the prefix " + quoted + ", which redis.databases sets for database " + database);
            return stated.iterator().next();
        }
        if (database != 0) {
            notes.accept("warning: redis.databases has no prefix for database " + database
                    + ", so Redis clients cannot select it, and its keys replace existing keys of the same name;"
                    + " add it to that setting, or use --prefix");
        }
        return "";
    }

    /** Says how to import another database without overwriting the keys that were imported with {@code usedPrefix}. */
    public String adviceFor(int database, String usedPrefix) {
        String url = "end the URL with /" + database;
        Set<String> stated = byDatabase.getOrDefault(database, database == 0 ? Set.of("") : Set.of());
        return !stated.isEmpty() && !stated.contains(usedPrefix)
                ? url + " and use no --prefix"
                : "give it its own prefix, or it will overwrite keys of the same name: " + url
                        + ", and either add --prefix db" + database + ": or first set its prefix in redis.databases";
    }
}
