package io.tenure.sim.world;

import io.tenure.protocol.proto.MemberJoin;
import io.tenure.protocol.proto.MembersReply;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.sim.invariants.Violation;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.ConfigurationText;
import io.tenure.storage.entry.Format;
import io.tenure.storage.format.DirectoryIdentity;
import io.tenure.storage.format.PendingJoin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;

/**
 * What {@code tenure join} does on a spare machine: it registers a learner, creates the data directory and starts the
 * node.
 */
public final class SimJoin {
    private static final long RETRY_NANOS = 20_000_000;

    private final World world;
    private final SimNode node;
    private final RandomGenerator random;

    public SimJoin(World world, SimNode node, RandomGenerator random) {
        this.world = world;
        this.node = node;
        this.random = random;
    }

    /**
     * The request, which is the same in each attempt. Without {@code namesId}, the leader must pick the ID of this
     * machine.
     */
    public MembersRequest.Builder request(boolean namesId) {
        MemberJoin.Builder join = MemberJoin.newBuilder()
                .setPeerAddress(node.settings.self().peer().toString())
                .setClientAddress(node.settings.self().client().toString())
                .setRegion(node.settings.self().region())
                .setPriority(node.settings.self().priority())
                .setFormatAllowed(Format.LATEST);
        try {
            join.setIncarnation(pending().begin(random));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        world.timeline().at(node.disk.endNanos(), node.disk::onProcessDeath);
        return MembersRequest.newBuilder().setJoin(namesId ? join.setNodeId(node.id) : join);
    }

    /** The leader has registered the learner. {@code then} runs once it has started. */
    public void complete(MembersReply reply, Runnable then) {
        if (reply.getJoinedId() != node.id) {
            throw new Violation("ChangesAreAskedFor", node + " has joined as node " + reply.getJoinedId());
        }
        // Delay the join while a member runs on an outdated data directory, which a new node could not detect.
        if (world.stateLoss().isAnyUnaware() || node.disk.isMounted()) {
            world.timeline().in(RETRY_NANOS, () -> complete(reply, then));
            return;
        }
        try {
            pending()
                    .complete(
                            node.directory,
                            new DirectoryIdentity(node.settings.clusterId(), node.id),
                            ConfigurationText.parseWithPosition(reply.getConfiguration()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        world.timeline().at(node.disk.endNanos(), () -> {
            node.disk.onPowerLoss(0);
            node.presence = SimNode.Presence.IN_SERVICE;
            world.start(node.id);
            then.run();
        });
    }

    private PendingJoin pending() {
        return new PendingJoin(node.disk.mount(), Disk.parent(node.directory), OptionalInt.of(node.id));
    }
}
