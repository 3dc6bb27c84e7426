package io.tenure.cli.directory;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The files of an export that do not follow their keys.
 *
 * @param kept the names that keep their present file, although their key has changed or is gone
 * @param omitted the names that get no file, although they have a key
 */
record Choice(Set<String> kept, Set<String> omitted) {
    static final Choice FOLLOW_ALL = new Choice(Set.of(), Set.of());

    Choice keep(Collection<String> names) {
        return new Choice(plus(kept, names), minus(omitted, names));
    }

    Choice omit(Collection<String> names) {
        return new Choice(minus(kept, names), plus(omitted, names));
    }

    Choice follow(Collection<String> names) {
        return new Choice(minus(kept, names), minus(omitted, names));
    }

    boolean follows(String name) {
        return !kept.contains(name) && !omitted.contains(name);
    }

    private static Set<String> plus(Set<String> names, Collection<String> added) {
        Set<String> result = new HashSet<>(names);
        result.addAll(added);
        return result;
    }

    private static Set<String> minus(Set<String> names, Collection<String> removed) {
        Set<String> result = new HashSet<>(names);
        removed.forEach(result::remove);
        return result;
    }
}
