package io.tenure.protocol;

import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import java.util.List;
import java.util.function.Predicate;

/** Validates and inspects the parts of transactions that exist for the etcd port. */
public final class EtcdSteps {
    private EtcdSteps() {}

    /** Whether the step is an IF, a PUT, a DELETE_RANGE or a FAIL. */
    public static boolean contains(KeyStep step) {
        return !hasKey(step) || step.getKind() == StepKind.PUT || step.getKind() == StepKind.DELETE_RANGE;
    }

    /** Whether the step uses its field {@code key}. */
    public static boolean hasKey(KeyStep step) {
        return step.getKind() != StepKind.IF && step.getKind() != StepKind.FAIL;
    }

    /** Whether the transaction has such a part. */
    public static boolean areUsedBy(TransactionRequest request) {
        return request.getUsesHiddenKeys() || hasStep(request, EtcdSteps::contains);
    }

    /** Returns the transaction that deletes these ranges, with one step for each. */
    public static TransactionRequest deleting(List<KeySpan> ranges) {
        TransactionRequest.Builder deletion = TransactionRequest.newBuilder();
        for (KeySpan range : ranges) {
            deletion.addSteps(KeyStep.newBuilder()
                    .setKind(StepKind.DELETE_RANGE)
                    .setKey(range.getStart())
                    .setEnd(range.hasEnd() ? range.getEnd() : HiddenKeys.START));
        }
        return deletion.build();
    }

    /** Whether the transaction does nothing but delete one range, which may then have any size. */
    public static boolean onlyDeletesRange(TransactionRequest request) {
        return request.getStepsCount() == 1
                && request.getConditionsCount() == 0
                && request.getSteps(0).getKind() == StepKind.DELETE_RANGE;
    }

    /** Whether the transaction has an IF or a DELETE_RANGE, whose result may depend on any entry in the log. */
    public static boolean dependsOnWholeLog(TransactionRequest request) {
        return hasStep(request, step -> step.getKind() == StepKind.IF || step.getKind() == StepKind.DELETE_RANGE);
    }

    /** Whether the transaction can attach a key to a lease. A copy gets the lease of its source. */
    public static boolean mayAttach(TransactionRequest request) {
        return hasStep(request, step -> step.getLease() != 0 || Transactions.hasSource(step));
    }

    /** Whether the transaction depends on more than the last change of the keys that it names. */
    public static boolean needsAllChanges(TransactionRequest request) {
        return hasStep(
                request,
                step -> step.getKind() == StepKind.DELETE_RANGE
                        || (request.getUsesHiddenKeys() && mayDelete(step))
                        || (step.getKind() == StepKind.IF
                                && step.getConditionsList().stream().anyMatch(EtcdSteps::needsAllChanges)));
    }

    private static boolean mayDelete(KeyStep step) {
        return step.getKind() != StepKind.GET && step.getMillisFromNow() <= 0;
    }

    private static boolean needsAllChanges(KeyCondition condition) {
        return condition.getComparison().hasEnd() || Comparisons.needsCounts(condition.getComparison());
    }

    private static boolean hasStep(TransactionRequest request, Predicate<KeyStep> test) {
        for (int i = 0; i < request.getStepsCount(); i++) {
            if (test.test(request.getSteps(i))) {
                return true;
            }
        }
        return false;
    }

    /** Returns an error message if one of these steps is invalid, and otherwise null. */
    static String wrongWith(KeyStep step, int followingSteps) {
        if (step.getKind() != StepKind.IF) {
            return step.getConditionsCount() > 0 || step.getReturnPrevious()
                    ? step.getKind() + " accepts neither conditions nor return_previous"
                    : Limits.tooLong("bound", step.getEnd().size(), Limits.BOUND_BYTES_MAX);
        }
        long branchSteps = Integer.toUnsignedLong(step.getThenCount()) + Integer.toUnsignedLong(step.getElseCount());
        if (branchSteps > followingSteps) {
            return "the branches of IF have " + branchSteps + " steps, but only " + followingSteps + " follow";
        }
        for (KeyCondition condition : step.getConditionsList()) {
            Comparison test = condition.getComparison();
            if (!condition.hasComparison()
                    || test.getField() == Comparison.Field.UNRECOGNIZED
                    || test.getOperator() == Comparison.Operator.UNRECOGNIZED) {
                return "each condition of IF must be a comparison with a known field and operator";
            }
            int boundBytes = Math.max(condition.getKey().size(), test.getEnd().size());
            if (boundBytes > Limits.BOUND_BYTES_MAX) {
                return Limits.tooLong("bound", boundBytes, Limits.BOUND_BYTES_MAX);
            }
        }
        return null;
    }
}
