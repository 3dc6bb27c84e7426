package io.tenure.client.security;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a user may do. A prefix has no wildcards, and the empty prefix covers every key. A user can have up to 64
 * prefixes.
 *
 * @param readPrefixes it may read, scan and watch the keys that begin with one of these
 * @param writePrefixes it may write the keys that begin with one of these, and also read them
 * @param monitor it may see metrics, slow writes and the list of members
 * @param admin it may do everything, which includes backups and changes of users and members
 * @param scripts it may run Lua scripts on the Redis ports, on the keys that its prefixes cover
 */
public record Rights(
        List<String> readPrefixes, List<String> writePrefixes, boolean monitor, boolean admin, boolean scripts) {
    /** No rights. Such a user can only connect, and see the basic status. */
    public static final Rights NONE = new Rights(List.of(), List.of(), false, false, false);

    /** Sorts the prefixes and drops duplicates, so that equal rights are equal. */
    public Rights {
        readPrefixes = List.copyOf(readPrefixes).stream().distinct().sorted().toList();
        writePrefixes = List.copyOf(writePrefixes).stream().distinct().sorted().toList();
    }

    /** Returns a copy that may also read the keys with this prefix. */
    public Rights withRead(String prefix) {
        return new Rights(plus(readPrefixes, prefix), writePrefixes, monitor, admin, scripts);
    }

    /** Returns a copy that may also read and write the keys with this prefix. */
    public Rights withWrite(String prefix) {
        return new Rights(readPrefixes, plus(writePrefixes, prefix), monitor, admin, scripts);
    }

    /** Returns a copy that has the monitor role. */
    public Rights withMonitor() {
        return new Rights(readPrefixes, writePrefixes, true, admin, scripts);
    }

    /** Returns a copy that has the admin role. */
    public Rights withAdmin() {
        return new Rights(readPrefixes, writePrefixes, monitor, true, scripts);
    }

    /** Returns a copy that may run Lua scripts. */
    public Rights withScripts() {
        return new Rights(readPrefixes, writePrefixes, monitor, admin, true);
    }

    private static List<String> plus(List<String> prefixes, String prefix) {
        return Stream.concat(prefixes.stream(), Stream.of(prefix)).toList();
    }
}
