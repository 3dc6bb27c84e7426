package io.tenure.api.redis.command;

import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Implements the commands with which Redis Cluster clients find the leader. */
final class ClusterCommands {
    private static final Set<String> WITHOUT_ARGUMENTS = Set.of("slots", "shards", "nodes", "info", "myid");

    private ClusterCommands() {}

    static List<Command> all() {
        return List.of(
                Command.local("cluster", -2, Rights.IDENTITY, ClusterCommands::cluster),
                Command.local("readonly", 1, Rights.IDENTITY, (session, request) -> readHere(session, true)),
                Command.local("readwrite", 1, Rights.IDENTITY, (session, request) -> readHere(session, false)),
                // ASKING does nothing, because slots never migrate.
                Command.local("asking", 1, Rights.IDENTITY, (session, request) -> Reply.OK));
    }

    private static Reply readHere(Session session, boolean wanted) {
        session.state.readsHere = wanted;
        return Reply.OK;
    }

    private static Reply cluster(Session session, Request request) {
        if (!session.port().isCluster()) {
            throw new CommandException("ERR This instance has cluster support disabled");
        }
        if (WITHOUT_ARGUMENTS.contains(request.word(1))) {
            Command.requireCount(request, 2, 2);
        }
        Topology topology = session.port().topology();
        return switch (request.word(1)) {
            case "slots" -> slots(topology);
            case "shards" -> shards(session.port());
            case "nodes" -> nodes(topology);
            case "info" -> info(session.port());
            case "myid" -> Reply.of(topology.ownName());
            case "keyslot" -> {
                Command.requireCount(request, 3, 3);
                String tooLong = Limits.tooLong("key", request.array(2).length, Limits.KEY_BYTES_MAX);
                if (tooLong != null) {
                    throw new CommandException("ERR " + tooLong);
                }
                yield Reply.of(Slots.of(request.array(2)));
            }
            default -> throw Command.unknownSubcommand(request);
        };
    }

    private static Reply slots(Topology topology) {
        List<Reply> range = new ArrayList<>(List.of(Reply.of(0), Reply.of(Slots.LAST)));
        for (Topology.Member member : topology.members()) {
            HostPort address = member.address();
            range.add(Reply.array(
                    Reply.of(address.host()), Reply.of(address.port()), Reply.of(member.name()), Reply.map()));
        }
        return Reply.array(new Reply.Array(range));
    }

    private static Reply shards(PortState port) {
        Reply offset = Reply.of(port.node().cluster().status().get().commitIndex());
        List<Reply> nodes = port.topology().members().stream()
                .map(member -> Reply.map(
                        Reply.of("id"), Reply.of(member.name()),
                        Reply.of("port"), Reply.of(member.address().port()),
                        Reply.of("ip"), Reply.of(member.address().host()),
                        Reply.of("endpoint"), Reply.of(member.address().host()),
                        Reply.of("role"), Reply.of(member.isMaster() ? "master" : "replica"),
                        Reply.of("replication-offset"), offset,
                        Reply.of("health"), Reply.of("online")))
                .toList();
        return Reply.array(Reply.map(
                Reply.of("slots"),
                Reply.array(Reply.of(0), Reply.of(Slots.LAST)),
                Reply.of("nodes"),
                new Reply.Array(nodes)));
    }

    private static Reply nodes(Topology topology) {
        List<Topology.Member> members = topology.members();
        StringBuilder lines = new StringBuilder();
        for (Topology.Member member : members) {
            HostPort address = member.address();
            lines.append(member.name() + " " + address.host() + ":" + address.port() + "@0 ")
                    .append(member.isSelf() ? "myself," : "")
                    .append(
                            member.isMaster()
                                    ? "master -"
                                    : "slave " + members.get(0).name())
                    .append(" 0 0 " + topology.epoch() + " connected")
                    .append(member.isMaster() ? " 0-" + Slots.LAST + "\n" : "\n");
        }
        return Reply.text(lines.toString());
    }

    private static Reply info(PortState port) {
        boolean isLed = port.knowsLeader();
        int slots = Slots.LAST + 1;
        return Reply.text(String.join(
                "\r\n",
                "cluster_state:" + (isLed ? "ok" : "fail"),
                "cluster_slots_assigned:" + slots,
                "cluster_slots_ok:" + (isLed ? slots : 0),
                "cluster_slots_pfail:0",
                "cluster_slots_fail:" + (isLed ? 0 : slots),
                "cluster_known_nodes:" + port.topology().members().size(),
                "cluster_size:1",
                "cluster_current_epoch:" + port.topology().epoch(),
                "cluster_my_epoch:" + port.topology().epoch(),
                ""));
    }
}
