package io.tenure.cli.keys;

import io.tenure.cli.common.TimeConverter;
import io.tenure.client.Condition;
import io.tenure.client.Step;
import io.tenure.client.Transaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.TypeConversionException;

/**
 * A transaction parsed from the command line, with the user's words kept for the output. Words are parsed by position,
 * so any word can be a key or a value.
 */
final class TypedTransaction {
    static final String CONDITIONS = "if-absent KEY, if-present KEY, if-value KEY VALUE, if-revision KEY N";
    static final String STEPS = "get KEY, set KEY VALUE, delete KEY, add KEY N, append KEY VALUE, expire KEY TIME";

    /** A step as it was typed. */
    record Named(String verb, String key) {}

    final Spelling spelling;
    final List<String> conditionKeys = new ArrayList<>();
    final List<Named> named = new ArrayList<>();
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Step> steps = new ArrayList<>();

    TypedTransaction(Spelling spelling) {
        this.spelling = spelling;
    }

    /**
     * Adds conditions, then steps.
     *
     * @throws IOException if the words are not a valid transaction; the message says what is expected
     */
    TypedTransaction read(List<String> typed) throws IOException {
        for (Iterator<String> words = typed.iterator(); words.hasNext(); ) {
            String verb = words.next().toLowerCase(Locale.ROOT);
            String key = next(words, verb);
            byte[] bytes = spelling.bytes(key);
            switch (verb) {
                case "if-absent" -> when(key, Condition.absent(bytes));
                case "if-present" -> when(key, Condition.present(bytes));
                case "if-value" -> when(key, Condition.hasValue(bytes, spelling.bytes(next(words, verb))));
                case "if-revision" -> when(key, Condition.hasRevision(bytes, number(next(words, verb))));
                case "get" -> then(verb, key, Step.get(bytes));
                case "set" -> then(verb, key, Step.set(bytes, spelling.bytes(next(words, verb))));
                case "delete", "del" -> then("delete", key, Step.delete(bytes));
                case "add" -> then(verb, key, Step.add(bytes, number(next(words, verb))));
                case "append" -> then(verb, key, Step.append(bytes, spelling.bytes(next(words, verb))));
                case "expire" -> then(verb, key, expiring(bytes, next(words, verb)));
                default -> throw expected("'" + verb + "' is not a condition or a step");
            }
        }
        return this;
    }

    TypedTransaction when(String key, ConditionOptions options) throws IOException {
        for (Condition condition : options.on(spelling.bytes(key), spelling)) {
            when(key, condition);
        }
        return this;
    }

    private void when(String key, Condition condition) throws IOException {
        if (!steps.isEmpty()) {
            throw expected("the condition on '" + key + "' follows a step");
        }
        conditionKeys.add(key);
        conditions.add(condition);
    }

    TypedTransaction then(String verb, String key, Step step) {
        named.add(new Named(verb, key));
        steps.add(step);
        return this;
    }

    Transaction transaction() {
        return Transaction.when(conditions).then(steps);
    }

    private static String next(Iterator<String> words, String verb) throws IOException {
        if (!words.hasNext()) {
            throw expected("an argument is missing after '" + verb + "'");
        }
        return words.next();
    }

    private static Step expiring(byte[] key, String time) throws IOException {
        try {
            return time.equals("never") ? Step.persist(key) : Step.expire(key, new TimeConverter().convert(time));
        } catch (TypeConversionException e) {
            throw new IOException(e.getMessage() + ", or 'never'", e);
        }
    }

    private static long number(String typed) throws IOException {
        try {
            return Long.parseLong(typed);
        } catch (NumberFormatException e) {
            throw new IOException("'" + typed + "' is not a 64-bit integer", e);
        }
    }

    private static IOException expected(String wrong) {
        return new IOException(
                wrong + "; write the conditions first (" + CONDITIONS + "), then the steps (" + STEPS + ")");
    }
}
