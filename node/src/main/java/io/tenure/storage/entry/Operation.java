package io.tenure.storage.entry;

import io.tenure.raft.Entry;

/** The type of a log entry, which is the first word of its line. Each constant gives the syntax before the term. */
public enum Operation {
    /** The key has that value from now on. */
    SET("SET <key> <value>"),
    /** Opens a leader's term, or spends the number of a request; changes nothing. */
    NO_OP("NO-OP"),
    /** The key is absent from now on. */
    DEL("DEL <key>"),
    /** The key has that deadline from now on, 0 for none. */
    EXPIRE("EXPIRE <key> <deadline>"),
    /** Several of those that change a key, all at once. */
    TXN("TXN <changes>"),
    /** Later lines and snapshots may be of that {@link Format}. */
    FORMAT("FORMAT <number>"),
    /** These are the members from now on; see {@link ConfigurationText}. */
    MEMBERS("MEMBERS <configuration>"),
    /** Replaces the previous line with that name. The store keeps it without interpreting the fields. */
    USER("USER <name> <fields>");

    /** After the value of a SET, before a deadline. */
    public static final String UNTIL = "UNTIL ";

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

    /** How its lines look, for a person. */
    String form() {
        return '"' + form + " <term>\"";
    }

    /** The first word. */
    public String word() {
        return word;
    }

    /** What its lines begin with. */
    String start() {
        return start;
    }

    /** Whether it changes one key. */
    public boolean hasKey() {
        return hasKey;
    }

    /** Whether it brings a value. */
    public boolean hasValue() {
        return hasValue;
    }

    /** Whether the well-formed line of the entry is of this kind; no two words begin alike. */
    public boolean begins(Entry entry) {
        return entry.bytes()[entry.offset()] == word.charAt(0);
    }
}
