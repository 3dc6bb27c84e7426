package io.tenure.bench.fault.check;

import io.tenure.client.Condition;
import io.tenure.client.Step;
import io.tenure.client.Transaction;
import java.util.List;
import java.util.Objects;

/**
 * A read or a conditional write of one key.
 *
 * @param value the unique value of a SET; null for other requests
 * @param expected the version whose value or revision the guard requires
 */
public record KeyRequest(Kind kind, String value, Guard guard, Version expected) {
    public static final KeyRequest READ = new KeyRequest(Kind.GET, null, Guard.NONE, Version.ABSENT);

    enum Kind {
        GET,
        SET,
        DELETE
    }

    /** The condition of a write. The constants are ordered from the most to the least restrictive. */
    public enum Guard {
        REVISION,
        VALUE,
        ABSENT,
        PRESENT,
        NONE
    }

    public static KeyRequest set(String value, Guard guard, Version expected) {
        return new KeyRequest(Kind.SET, value, guard, expected);
    }

    public static KeyRequest delete(Guard guard, Version expected) {
        return new KeyRequest(Kind.DELETE, null, guard, expected);
    }

    boolean guardMatches(Version version) {
        return switch (guard) {
            case REVISION -> version.asObserved().index() == expected.index();
            case VALUE -> expected.value().equals(version.value());
            case ABSENT -> version.value() == null;
            case PRESENT -> version.value() != null;
            case NONE -> true;
        };
    }

    /** Returns whether this write can turn {@code before} into {@code after}. */
    boolean canTurn(Version before, Version after) {
        return guardMatches(before)
                && Objects.equals(value, after.value())
                && (kind == Kind.SET || (kind == Kind.DELETE && before.value() != null));
    }

    /** Converts this write into a transaction of the SDK. */
    Transaction on(String key) {
        List<Condition> conditions = switch (guard) {
            case REVISION -> List.of(Condition.hasRevision(key, expected.index()));
            case VALUE -> List.of(Condition.hasValue(key, expected.value()));
            case ABSENT -> List.of(Condition.absent(key));
            case PRESENT -> List.of(Condition.present(key));
            case NONE -> List.of();
        };
        return Transaction.when(conditions).then(kind == Kind.SET ? Step.set(key, value) : Step.delete(key));
    }
}
