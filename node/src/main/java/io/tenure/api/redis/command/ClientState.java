package io.tenure.api.redis.command;

import io.tenure.api.redis.keys.Database;
import io.tenure.api.redis.script.LoadedScripts;

/**
 * What the commands of a transaction can change apart from keys. EXEC works on a {@link #draft}, which an abort throws
 * away.
 */
public final class ClientState {
    /** Whether READONLY lets a follower serve the reads of this connection. */
    boolean readsHere;

    /** Whether the client has sent Valkey's CLIENT CAPA redirect. */
    boolean takesRedirects;

    /**
     * Whether the last SELECT failed. The client may believe that it uses another database, so it must not touch any
     * keys.
     */
    public boolean hasSelectFailed;

    public Database database;

    /** Whether commands are being planned as parts of one transaction. */
    boolean isDraft;

    String name = "";
    String libraryName = "";
    String libraryVersion = "";

    /** Shared by all connections of a node. */
    LoadedScripts scripts;

    ClientState(LoadedScripts scripts, Database database) {
        this.database = database;
        this.scripts = scripts;
    }

    ClientState draft() {
        ClientState draft = new ClientState(scripts.draft(), database);
        draft.isDraft = true;
        draft.readsHere = readsHere;
        draft.takesRedirects = takesRedirects;
        draft.hasSelectFailed = hasSelectFailed;
        draft.name = name;
        draft.libraryName = libraryName;
        draft.libraryVersion = libraryVersion;
        return draft;
    }

    /** Publishes the scripts of this draft, and returns it as the state to continue with. */
    ClientState commit() {
        scripts = scripts.commit();
        isDraft = false;
        return this;
    }

    long heldBytes() {
        return (long) name.length() + libraryName.length() + libraryVersion.length();
    }
}
