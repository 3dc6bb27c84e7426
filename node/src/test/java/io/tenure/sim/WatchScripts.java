package io.tenure.sim;

import io.tenure.client.logic.Result;
import io.tenure.client.logic.WatchLogic;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;

/** Scripts about watches. */
final class WatchScripts {
    private WatchScripts() {}

    /** A watcher waits at node 2, which learns of a deletion only by a snapshot. */
    static void deletionInASnapshot(World world) {
        Script.startAndMeet0(world);
        change(world, StepKind.SET);
        Script.await(world, "all have the key", () -> Script.committedEverywhere(world));
        KeySpan span = KeySpan.newBuilder()
                .setStart(SimTransactions.text("watched"))
                .setEnd(SimTransactions.text("x"))
                .build();
        WatchLogic logic = new WatchLogic(span, WatchLogic.UNLISTED, true, 10, 1000);
        WatchTellsAll judge = new WatchTellsAll(world.witness().committed(), span, WatchLogic.UNLISTED);
        take(world, ask(world, logic), logic, judge);

        LateCopy waiting = ask(world, logic);
        world.filter((from, to, message) -> from != 2 && to != 2);
        change(world, StepKind.DELETE);
        long deleted = Script.log(world, 0).lastIndex();
        SimClient writer = world.clients().get(0);
        while (world.nodes().get(0).raft.log().base().index() <= deleted) {
            writer.write(0, 2000);
            Script.await(world, "the log has grown", writer::isIdle);
        }
        world.filter((from, to, message) -> true);
        take(world, waiting, logic, judge);
        Script.await(
                world,
                "the watcher is told that the log is gone",
                () -> waiting.answer().getWatch().getCompacted(),
                0);
        take(world, ask(world, logic), logic, judge);
        Script.await(world, "it is beyond the deletion", () -> judge.index() > deleted, 0);
    }

    private static void change(World world, StepKind kind) {
        SimTransactions.Open sent = world.clients()
                .get(0)
                .transactions()
                .send(TransactionRequest.newBuilder()
                        .addSteps(KeyStep.newBuilder().setKind(kind).setKey(SimTransactions.text("watched")))
                        .build());
        Script.await(world, kind + " is done", () -> sent.result instanceof Result.Evaluated);
    }

    private static LateCopy ask(World world, WatchLogic logic) {
        LateCopy asked = new LateCopy();
        asked.deliver(world.process(2), logic.request());
        return asked;
    }

    private static void take(World world, LateCopy asked, WatchLogic logic, WatchTellsAll judge) {
        Script.await(
                world,
                "node 2 answers",
                () -> asked.isAnswered() && asked.answer().getOutcome() == Outcome.DONE);
        WatchLogic.Update told = logic.onReply(asked.answer());
        if (told != null) {
            judge.onTold(told);
        }
    }
}
