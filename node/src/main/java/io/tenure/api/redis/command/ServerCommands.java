package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.keys.Glob;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.raft.MemoryUse;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Implements the commands that report on the server. */
final class ServerCommands {
    /** The reported Redis version, from which clients decide which commands to use. */
    static final String REDIS_VERSION = "7.2.0";

    private static final Set<String> ALL_SECTIONS = Set.of("all", "default", "everything");

    private static final int PATTERN_BYTES_MAX = 4096;

    private ServerCommands() {}

    static List<Command> all() {
        return List.of(
                Command.local("info", -1, Rights.IDENTITY, ServerCommands::info),
                Command.local("config", -2, Rights.IDENTITY, ServerCommands::config),
                Command.local("time", 1, Rights.IDENTITY, (session, request) -> time()),
                Command.local("role", 1, Rights.IDENTITY, (session, request) -> role(session.port())),
                Command.alone("wait", 3, Rights.IDENTITY, ReplicaWait::plan));
    }

    private static Reply time() {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
        long second = TimeUnit.SECONDS.toMicros(1);
        return Reply.array(Reply.of(Long.toString(micros / second)), Reply.of(Long.toString(micros % second)));
    }

    private static Reply role(PortState port) {
        Reply offset = Reply.of(port.node().cluster().status().get().commitIndex());
        if (port.isMaster()) {
            return Reply.array(Reply.of("master"), offset, Reply.array());
        }
        HostPort leader = port.topology().leaderElsewhere();
        return Reply.array(
                Reply.of("slave"), Reply.of(leader.host()), Reply.of(leader.port()), Reply.of("connected"), offset);
    }

    private static Reply config(Session session, Request request) {
        if (request.word(1).equals("set")) {
            return PubSubCommands.requestEvents(session, request);
        }
        if (!request.word(1).equals("get")) {
            throw Command.unknownSubcommand(request);
        }
        Command.requireCount(request, 3, Limits.KEYS_A_REQUEST_MAX);
        Map<String, String> settings = new TreeMap<>(Map.of(
                "appendonly", "yes",
                "appendfsync", "always",
                "save", "",
                "databases", Long.toString(session.port().node().databases().count()),
                "timeout", "0",
                "maxmemory",
                        Long.toString(session.port()
                                .node()
                                .cluster()
                                .status()
                                .get()
                                .memory()
                                .dataBytesMax()),
                "maxmemory-policy", "noeviction",
                "notify-keyspace-events", PubSubCommands.notifiedEvents(session),
                "replica-read-only", "yes",
                "proto-max-bulk-len", Integer.toString(session.port().valueBytesMax())));
        List<ByteString> names =
                settings.keySet().stream().map(ByteString::copyFromUtf8).toList();
        return new Reply.Pairs(Glob.matchNames(request.from(2), PATTERN_BYTES_MAX, names).stream()
                .flatMap(name -> Stream.of(new Reply.Bulk(name), Reply.of(settings.get(name.toStringUtf8()))))
                .toList());
    }

    private static Reply info(Session session, Request request) {
        Set<String> asked =
                IntStream.range(1, request.count()).mapToObj(request::word).collect(Collectors.toSet());
        boolean wantsAll = asked.isEmpty() || !Collections.disjoint(asked, ALL_SECTIONS);
        return Reply.text(visibleSections(session).entrySet().stream()
                .filter(section -> wantsAll || asked.contains(section.getKey().toLowerCase(Locale.ROOT)))
                .map(section -> "# " + section.getKey() + "\r\n"
                        + section.getValue().stream().map(line -> line + "\r\n").collect(Collectors.joining()))
                .collect(Collectors.joining("\r\n")));
    }

    /** Clients send INFO when they connect, so what a user may not see is left out rather than refused. */
    private static Map<String, List<String>> visibleSections(Session session) {
        Map<String, List<String>> sections = sections(session.port());
        if (!session.login().may(Needs.of(Privilege.MONITOR))) {
            List.of("Clients", "Memory", "Stats").forEach(name -> sections.put(name, List.of()));
        }
        if (!session.login().may(Rights.TO_READ_ALL)) {
            sections.put("Keyspace", List.of());
        }
        return sections;
    }

    private static Map<String, List<String>> sections(PortState port) {
        RedisNode node = port.node();
        MemoryUse memory = node.cluster().status().get().memory();
        long keys = node.store().keys().getAsLong();
        Map<String, List<String>> sections = new LinkedHashMap<>();
        sections.put(
                "Server",
                List.of(
                        "redis_version:" + REDIS_VERSION,
                        "server_name:tenure",
                        "redis_mode:" + port.mode(),
                        "arch_bits:64",
                        "process_id:" + ProcessHandle.current().pid(),
                        "run_id:" + port.topology().ownName(),
                        "tcp_port:" + port.topology().ownAddress().port(),
                        "uptime_in_seconds:" + port.uptimeSeconds()));
        sections.put("Clients", List.of("connected_clients:" + port.sessions.size(), "blocked_clients:0"));
        sections.put(
                "Memory",
                List.of(
                        "used_memory:" + memory.dataBytes(),
                        "maxmemory:" + memory.dataBytesMax(),
                        "maxmemory_policy:noeviction",
                        "number_of_cached_scripts:" + port.scripts().size()));
        sections.put("Persistence", List.of("loading:0", "aof_enabled:1"));
        sections.put("Stats", statistics(port));
        sections.put("Replication", replication(port));
        sections.put("Cluster", List.of("cluster_enabled:" + (port.isCluster() ? 1 : 0)));
        sections.put(
                "Keyspace",
                keys == 0
                        ? List.of()
                        : List.of("db0:keys=" + keys + ",expires="
                                + node.store().expiringKeys().getAsLong() + ",avg_ttl=0"));
        return sections;
    }

    private static List<String> statistics(PortState port) {
        List<String> lines = new ArrayList<>(List.of(
                "total_connections_received:" + port.connectionsTaken,
                "total_commands_processed:" + port.commandsRead));
        if (port.scriptRunners() != null) {
            lines.addAll(port.scriptRunners().statistics());
        }
        return lines;
    }

    private static List<String> replication(PortState port) {
        String offset =
                "master_repl_offset:" + port.node().cluster().status().get().commitIndex();
        if (port.isMaster()) {
            return List.of("role:master", "connected_slaves:0", offset);
        }
        HostPort leader = port.topology().leaderElsewhere();
        return List.of(
                "role:slave",
                "master_host:" + leader.host(),
                "master_port:" + leader.port(),
                "master_link_status:up",
                offset);
    }
}
