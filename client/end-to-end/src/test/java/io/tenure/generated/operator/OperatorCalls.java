package io.tenure.generated.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.generated.Call;
import io.tenure.generated.Run;
import io.tenure.generated.kv.KvCommand;
import io.tenure.generated.sdk.Grounds;
import io.tenure.generated.sdk.SdkWatch;
import io.tenure.reference.User;
import io.tenure.reference.random.Arguments;
import io.tenure.server.SecuredCluster;
import java.nio.file.Path;
import java.util.List;

/** Backups, restores, purges, restarts, and changes of the leader and of rights. They are slow, and so are rare. */
public final class OperatorCalls {
    public static final List<Call> ALL = List.of(
            new Call("kv backup", 1, OperatorCalls::backUp),
            rare("tenure restore", OperatorCalls::restoreSeveral),
            new Call("kv purge-history", 1, OperatorCalls::purge),
            rare("tenure restart", OperatorCalls::restart),
            new Call("sdk transfer", 3, OperatorCalls::transfer),
            new Call("kv user set", 1, OperatorCalls::changeRights));

    private static final Grounds NONE = new Grounds(false, false, false, false);

    private OperatorCalls() {}

    /** Starting a node takes as long as a hundred other calls. */
    private static Call rare(String name, Call.Body body) {
        return new Call(name, 1, run -> {
            if (run.draw().oneIn(3)) {
                body.run(run);
            }
        });
    }

    private static Path backUp(Run run) {
        run.actAs(User.ROOT);
        Path file = run.cluster().directory().resolve(run.backups().size() + ".backup");
        KvCommand command = new KvCommand(run, "backup").add(file);
        command.run(NONE);
        command.require(0);
        run.backups().put(file, run.model().copy());
        return file;
    }

    /** A restored cluster has one member, so three nodes are not restored. */
    private static void restoreSeveral(Run run) throws Exception {
        if (run.cluster().size() == 1) {
            Path older = run.backups().isEmpty()
                    ? backUp(run)
                    : run.draw().pick(List.copyOf(run.backups().keySet()));
            restore(run, older);
            if (run.draw().oneIn(2)) {
                restore(run, backUp(run));
                restore(run, older);
            }
        }
    }

    private static void restore(Run run, Path backup) throws Exception {
        long highest = run.newest();
        run.say("tenure restore " + backup);
        run.disconnect();
        run.cluster().nodes().restore(backup);
        run.cluster().nodes().awaitEtcdPort(0);
        run.replaceModel(run.backups().get(backup).copy());
        assertThat(run.present())
                .as("the revision after a restore, which is the next fencing token")
                .isGreaterThan(highest);
        run.settle();
        run.succeeded("tenure restore");
    }

    private static void purge(Run run) throws Exception {
        Runnable checkWatch = run.user().equals(User.ROOT) ? SdkWatch.fallBehind(run) : () -> {};
        run.settle();
        KvCommand command = new KvCommand(run, "purge-history").flag("--yes", true);
        if (command.run(NONE.orDenied(!run.user().equals(User.ROOT)))) {
            command.require(0);
            checkWatch.run();
            run.disconnect();
            run.forgetRing();
            run.forgetHistory();
        }
    }

    /** Of three nodes, a follower restarts, because an election takes seconds. */
    private static void restart(Run run) {
        SecuredCluster nodes = run.cluster().nodes();
        int node = nodes.follower();
        run.say("tenure restart " + node);
        run.disconnect();
        nodes.stop(node);
        nodes.start(node);
        nodes.leader();
        nodes.awaitEtcdPort(node);
        run.forgetRing();
        run.succeeded("tenure restart");
    }

    private static void transfer(Run run) {
        if (run.cluster().size() > 1) {
            int next = run.cluster().nodes().follower();
            run.say("kv transfer " + next);
            run.cluster().sdk(User.ROOT).transfer(next);
            assertThat(run.cluster().nodes().leader()).isEqualTo(next);
            run.succeeded("sdk transfer");
        }
    }

    /** A user gets the rights that another one has begun with. Its connections stay, but its watches may end. */
    private static void changeRights(Run run) {
        List<User> others = Arguments.USERS.subList(1, Arguments.USERS.size());
        User example = run.draw().pick(others);
        User changed = new User(run.draw().pick(others).name(), example.readPrefixes(), example.writePrefixes());
        run.actAs(User.ROOT);
        run.watchers().clear();
        KvCommand command =
                new KvCommand(run, "user set").flag("--scripts", true).add(changed.name());
        changed.readPrefixes().forEach(prefix -> command.option("--read", prefix));
        changed.writePrefixes().forEach(prefix -> command.option("--write", prefix));
        command.run(NONE);
        command.require(0);
        run.model().users().put(changed.name(), changed);
    }
}
