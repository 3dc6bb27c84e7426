package io.tenure.sim.invariants;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The names of the steps, conditions and calls that have succeeded in a run. */
public final class Successes {
    private final Set<String> names = new TreeSet<>();

    /** Returns every kind of step and condition, and every lease call, from the product's own tables. */
    public static List<String> required() {
        return Stream.of(
                        Stream.of(StepKind.values())
                                .filter(kind -> kind != StepKind.UNRECOGNIZED && kind.getNumber() > 0)
                                .map(kind -> "step " + kind),
                        Stream.of(KeyCondition.TestCase.values())
                                .filter(test -> test.getNumber() > 0)
                                .map(test -> "condition " + test),
                        Stream.of(EtcdMethod.values())
                                .map(method -> "etcd " + method)
                                .filter(name -> name.contains("LEASE")))
                .flatMap(each -> each)
                .toList();
    }

    public Set<String> names() {
        return names;
    }

    public void add(String name) {
        names.add(name);
    }

    /** A step succeeds if it is not skipped, and a FAIL if it makes its transaction fail. */
    public void add(TransactionRequest request, TransactionReply reply) {
        int failedStep = reply.getFailedAt() - request.getConditionsCount();
        if (reply.getHeld()) {
            add(request.getConditionsList());
        } else if (!reply.getForgotten()
                && failedStep >= 0
                && request.getSteps(failedStep).getKind() == StepKind.FAIL) {
            add("step " + StepKind.FAIL);
        }
        for (int i = 0; i < reply.getStepsCount(); i++) {
            KeyStep step = request.getSteps(i);
            StepReply done = reply.getSteps(i);
            if (!done.getSkipped() && (step.getKind() != StepKind.IF || done.getNumber() == 1)) {
                add("step " + step.getKind());
                add(step.getConditionsList());
            }
        }
    }

    private void add(List<KeyCondition> conditions) {
        conditions.forEach(condition -> add("condition " + condition.getTestCase()));
    }
}
