package io.tenure.client.logic.route;

import static io.tenure.client.logic.value.Nanos.NEVER;

import io.tenure.client.logic.cluster.KnownNodes;
import io.tenure.client.logic.cluster.Node;
import io.tenure.client.logic.cluster.Pacing;
import io.tenure.client.logic.value.ConnectionPolicy;
import java.util.Collections;
import java.util.List;

/**
 * Keeps a spare to each member that only the user's balancer reaches, while the client renews keys. Otherwise, a whole
 * fleet would need tunnels to a new leader at once. A round opens one connection for each member at the same moment, so
 * that a balancer which takes turns leads to all of them. The hellos tell which are worth keeping.
 */
final class BalancerSpares {
    /** A member that was lost is probably down, so the first round for it waits as long as a later one. */
    private static final int ROUNDS_SKIPPED_AFTER_LOSS = 2;

    private final KnownNodes known;
    private final Pacing pacing;

    private long dueAtNanos = NEVER;
    /** The rounds since all members were last reached. */
    private int rounds;

    private boolean hasReachedAll;

    BalancerSpares(KnownNodes known, Pacing pacing) {
        this.known = known;
        this.pacing = pacing;
    }

    /** When {@link #takeRound} is due. */
    long dueAtNanos() {
        return dueAtNanos;
    }

    /** Returns the balancer once for each connection to open now. Call it in each turn. */
    List<Node> takeRound(long now) {
        Node balancer = pacing.policy() == ConnectionPolicy.SDK && pacing.crowd.budget.renewsKeys() ? balancer() : null;
        if (balancer == null || known.advertised.ids().stream().allMatch(this::isReachedOtherwise)) {
            hasReachedAll |= balancer != null && rounds > 0;
            rounds = 0;
            dueAtNanos = NEVER;
            return List.of();
        }
        // Requests come first.
        boolean isDue =
                dueAtNanos <= now && known.leader.isResponsive(now) && pacing.crowd.sparesAtNanos(now, false) <= now;
        rounds += isDue ? 1 : 0;
        if (dueAtNanos <= now || dueAtNanos == NEVER) {
            dueAtNanos = now + pacing.balancerRoundNanos(rounds + (hasReachedAll ? ROUNDS_SKIPPED_AFTER_LOSS : 0));
        }
        return isDue ? Collections.nCopies(known.advertised.ids().size(), balancer) : List.of();
    }

    /** An address for each member suggests mapped ports, and no balancer. */
    private Node balancer() {
        for (Node node : known.all()) {
            if (node.isGiven() && node.isConnected() && known.advertised.mayBeBalancer(node)) {
                long given = known.all().stream().filter(Node::isGiven).count();
                return given < known.advertised.ids().size() ? node : null;
            }
        }
        return null;
    }

    /** Whether the member has a connection other than a tunnel, or an address of its own that may work. */
    private boolean isReachedOtherwise(int member) {
        return known.all().stream()
                .filter(node -> node.leadsTo(member) && node.isInUse() && !node.isTunnel())
                .anyMatch(
                        node -> node.isConnected() || !(known.advertised.mayBeBalancer(node) || node.isUnreachable()));
    }
}
