package io.tenure.client.logic;

import io.tenure.client.logic.cluster.ClusterChoice;
import io.tenure.client.logic.cluster.KnownNodes;
import io.tenure.client.logic.cluster.Pacing;
import io.tenure.client.logic.request.Confirmations;
import io.tenure.client.logic.request.Nearest;
import io.tenure.client.logic.request.Operations;
import io.tenure.client.logic.request.Outbox;
import io.tenure.client.logic.route.Connections;
import io.tenure.client.logic.route.Contact;
import io.tenure.client.logic.route.Dialing;
import io.tenure.client.logic.route.LeaderPoll;
import io.tenure.client.logic.route.LeaderSearch;
import io.tenure.client.logic.route.MemberRefresh;
import io.tenure.client.logic.route.Need;
import io.tenure.client.logic.route.Silence;
import io.tenure.client.logic.route.Tunnels;
import io.tenure.client.logic.value.ConnectionPolicy;
import java.util.List;
import java.util.random.RandomGenerator;

/** Creates the parts of one client, each after those that it uses. docs/internals/client.md describes them. */
final class Parts {
    final KnownNodes known;
    final LeaderSearch search;
    final MemberRefresh refresh;
    final ClusterChoice choice;
    final Confirmations confirmations;
    final Nearest nearest;
    final Pacing pacing;
    final Operations operations;
    final Connections connections;
    final Need need;
    final Contact contact;
    final Silence silence;
    final LeaderPoll poll;
    final Dialing dialing;
    final Tunnels tunnels;
    final Recovery recovery;
    final Outbox outbox = new Outbox();

    Parts(long now, ConnectionPolicy policy, long attemptTimeoutNanos, List<String> addresses, RandomGenerator random) {
        known = new KnownNodes(addresses);
        pacing = new Pacing(policy, attemptTimeoutNanos, random);
        choice = new ClusterChoice(known);
        operations = new Operations(known, choice, pacing, outbox);
        need = new Need(known, pacing);
        contact = new Contact(now, known, need, pacing);
        tunnels = new Tunnels(known, need, pacing);
        recovery = new Recovery(tunnels, operations, outbox);
        search = new LeaderSearch(known, need, recovery, pacing, random);
        poll = new LeaderPoll(recovery, pacing, known, search);
        refresh = new MemberRefresh(now, known, pacing, random);
        confirmations = new Confirmations(outbox, attemptTimeoutNanos);
        nearest = new Nearest(known);
        dialing = new Dialing(known, need, search, refresh, pacing);
        silence = new Silence(known, search, pacing, recovery);
        connections = new Connections(dialing, tunnels, recovery);
    }
}
