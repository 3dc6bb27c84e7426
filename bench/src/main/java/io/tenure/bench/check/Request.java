package io.tenure.bench.check;

import io.tenure.client.Condition;
import io.tenure.client.Step;
import io.tenure.client.Transaction;
import java.util.List;
import java.util.Objects;

/**
 * What a client asks of one key.
 *
 * @param value to be set, which no other request sets; null unless it is a SET
 * @param expected whose value or revision the guard asks for
 */
public record Request(Kind kind, String value, Guard guard, Version expected) {
    public static final Request READ = new Request(Kind.GET, null, Guard.NONE, Version.ABSENT);

    enum Kind {
        GET,
        SET,
        DELETE
    }

    /** Those that fewer versions meet come first. */
    public enum Guard {
        REVISION,
        VALUE,
        ABSENT,
        PRESENT,
        NONE
    }

    public static Request set(String value, Guard guard, Version expected) {
        return new Request(Kind.SET, value, guard, expected);
    }

    public static Request delete(Guard guard, Version expected) {
        return new Request(Kind.DELETE, null, guard, expected);
    }

    boolean holdsAt(Version version) {
        return switch (guard) {
            case REVISION -> version.asTold().index() == expected.index();
            case VALUE -> expected.value().equals(version.value());
            case ABSENT -> version.value() == null;
            case PRESENT -> version.value() != null;
            case NONE -> true;
        };
    }

    /** Whether this write turns the one into the other. */
    boolean makes(Version before, Version after) {
        return holdsAt(before)
                && Objects.equals(value, after.value())
                && (kind == Kind.SET || (kind == Kind.DELETE && before.value() != null));
    }

    /** This write as the SDK takes it. */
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
