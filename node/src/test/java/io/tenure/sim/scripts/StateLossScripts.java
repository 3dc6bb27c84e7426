package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.Map;

/**
 * Scripts in which a follower loses its state just after it has completed the majority for an entry. The leader dies
 * before it can resend the entry, so electing the third node would lose a committed write.
 */
final class StateLossScripts {
    private static final long MILLI = 1_000_000;
    private static final long LATER_TERM = 6;
    private static final long FOR_EVER = 1_000_000_000_000L;

    private StateLossScripts() {}

    /** The node loses its data directory, and is started with a rejoin. */
    static void rejoin(World world) {
        startAndWrite(world);
        long index = writeTo2Only(world);
        world.stateLoss().loseDirectory(2, 50 * MILLI);
        elect1(world, index);
    }

    /** The node is restored from a copy of the same boot. Only the leader can detect that, from the missing entries. */
    static void oldCopy(World world) {
        startAndWrite(world);
        SimNode node = world.node(2);
        Map<String, byte[]> copy = node.disk.copyDirectory(node.directory);
        long index = writeTo2Only(world);
        world.stateLoss().putBackUnnoticed(2, copy, 50 * MILLI);
        world.runUntil(() -> isRejoining(world, 2), 2000 * MILLI);
        elect1(world, index);
    }

    /**
     * A node campaigns alone through several terms, restarts, and releases all its leases up to that term. It then
     * loses its data directory and leads one of those terms. The old release must not cancel its new lease.
     */
    static void releaseOfALaterTerm(World world) {
        world.filter((from, to, message) ->
                !(message instanceof Message.RequestVote request) || (from == 0 && request.preVote()));
        for (SimNode node : world.nodes()) {
            world.start(node.id);
        }
        SimNode alone = world.node(0);
        await(world, "node 0 campaigns alone", () -> alone.isAlive() && alone.raft.currentTerm() >= LATER_TERM);
        world.filter((from, to, message) ->
                from == 0 ? message instanceof Message.LeaseRelease : !(message instanceof Message.RequestVote));
        world.crash(0, false, 2 * MILLI);
        await(world, "node 0 is back", alone::isAlive);
        world.runUntil(() -> false, 50 * MILLI);
        world.stateLoss().loseDirectory(0, 50 * MILLI);
        world.filter((from, to, message) ->
                !(message instanceof Message.RequestVote) || from == 1 || isRejoining(world, from));
        await(world, "node 1 leads", () -> Script.leads(world, 1));
        await(world, "node 0 votes again", () -> alone.isAlive() && !alone.raft.isRejoining());
        world.filter(Script.onlyElects(0));
        world.runUntil(() -> false, 100 * MILLI);
        world.process(1).offer(new Input.Transfer(Input.NO_TICKET, 0, Long.MAX_VALUE));
        await(world, "node 0 leads", () -> Script.leads(world, 0) && alone.validLease() != null);
        if (alone.raft.currentTerm() > LATER_TERM) {
            throw new IllegalStateException("node 0 leads a term that its release did not cover");
        }
        world.network().isolate(0, world.nodes().size());
        world.filter((from, to, message) -> true);
        await(world, "another node leads", () -> Script.leads(world, 1) || Script.leads(world, 2));
    }

    private static void startAndWrite(World world) {
        Script.startAndElect0(world);
        SimClient client = world.client(0);
        client.write(1);
        await(world, "a first write is done", () -> client.isIdle() && Script.committedEverywhere(world));
    }

    /** Commits an entry on nodes 0 and 2, blocks any resending of that entry, and returns its index. */
    private static long writeTo2Only(World world) {
        long index = Script.log(world, 0).lastIndex() + 1;
        world.filter((from, to, message) ->
                Script.onlyElects(0).passes(from, to, message) && (!PeerMessages.hasEntries(message) || to == 2));
        SimClient client = world.client(0);
        client.write(1200);
        await(world, "nodes 0 and 2 have committed an entry", client::isIdle);
        // Until node 2 is rejoining, it must not ask node 1 for a vote, because only the leader can detect its loss.
        world.filter((from, to, message) ->
                !(message instanceof Message.RequestVote && from != 0 && to != 0 && !isRejoining(world, from))
                        && !(PeerMessages.hasEntries(message) && to == 1)
                        && !(PeerMessages.lastIndexIn(message) >= index
                                && PeerMessages.hasEntries(message)
                                && Script.wouldBeAccepted(world, to, message)));
        return index;
    }

    private static boolean isRejoining(World world, int id) {
        SimNode node = world.node(id);
        return node.isAlive() && node.raft.isRejoining();
    }

    /** Kills the leader and lets node 1 campaign, which must fail. */
    private static void elect1(World world, long index) {
        await(world, "node 2 has the rest again", () -> Script.stores(world, 2, index - 1));
        world.runUntil(() -> !isRejoining(world, 2), 1500 * MILLI);
        world.crash(0, false, FOR_EVER);
        world.filter((from, to, message) -> true);
        world.runUntil(() -> Script.leads(world, 1), 2000 * MILLI);
        if (Script.leads(world, 1) || !isRejoining(world, 2)) {
            throw new IllegalStateException("node 2 has voted, or has rejoined without the entry");
        }
    }
}
