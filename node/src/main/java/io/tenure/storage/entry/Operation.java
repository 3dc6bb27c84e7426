package io.tenure.storage.entry;

import io.tenure.raft.Entry;

/** The type of a log entry, which is the first word of its line. Each constant gives the syntax before the term. */
public enum Operation {
    SET("SET <key> <value>"),
    /**
     * Changes no key. It starts a leader's term, or uses up a request ID so that a delayed copy of the request cannot
     * apply.
     */
    NO_OP("NO-OP"),
    DEL("DEL <key>"),
    /** Sets the key's expiry time, or removes it if the time is 0. */
    EXPIRE("EXPIRE <key> <deadline>"),
    /**
     * Gives the key a TTL in milliseconds in place of an expiry time. In memory, it is an {@link #EXPIRE} with a
     * {@link KeptTtl}.
     */
    KEEP("KEEP <key> <ttl>"),
    /** Several SET, DEL, EXPIRE and KEEP changes that are applied atomically. */
    TXN("TXN <changes>"),
    /** One step of the conversion of an old log to the latest {@link Format}. */
    FORMAT("FORMAT <number>"),
    /** A membership change; see {@link ConfigurationText}. */
    MEMBERS("MEMBERS <configuration>"),
    /** Creates or replaces a user's record. The store keeps it without interpreting the fields. */
    USER("USER <name> <fields>");

    /** The keyword between the value of a SET and its optional expiry time. */
    public static final String UNTIL = "UNTIL ";
    /** In a snapshot, the keyword between the value of a kept key and its TTL. */
    public static final String KEPT = "KEPT ";

    /** The keyword between the value of a SET and the ID and TTL of its key's lease. */
    public static final String LEASE = "LEASE ";
    /** In a snapshot, the keyword before the creation revision of a key whose version is above 1. */
    public static final String CREATED = "CREATED ";
    /** In a snapshot, the keyword between that creation revision and the version. */
    public static final String VERSION = "VERSION ";

    private final String form;
    private final String word;
    private final String start;
    private final boolean hasKey;
    private final boolean hasValue;

    Operation(String form) {
        this.form = form;
        this.word = form.split(" ", 2)[0];
        this.start = word + ' ';
        this.hasKey = form.contains("<key>");
        this.hasValue = form.contains("<value>");
    }

    /** Returns the syntax, for error messages. */
    String form() {
        return '"' + form + " <term>\"";
    }

    public String word() {
        return word;
    }

    /** Returns the prefix of this operation's lines: its keyword and a space. */
    String start() {
        return start;
    }

    public boolean hasKey() {
        return hasKey;
    }

    public boolean hasValue() {
        return hasValue;
    }

    /**
     * Whether a well-formed entry has this operation. Comparing the first letter is enough, because those are unique.
     */
    public boolean begins(Entry entry) {
        return entry.bytes()[entry.offset()] == word.charAt(0);
    }
}
