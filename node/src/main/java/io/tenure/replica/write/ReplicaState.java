package io.tenure.replica.write;

import io.tenure.kv.store.SessionTable;
import io.tenure.kv.store.StateMachine;
import io.tenure.raft.RaftView;
import io.tenure.replica.members.FormatConversion;
import io.tenure.replica.users.UserLines;

/** The view of the Raft core and the state derived from its log, which together decide whether a write is accepted. */
public record ReplicaState(
        RaftView raft,
        StateMachine store,
        SessionTable sessions,
        SessionIssuer issuer,
        UserLines userLines,
        FormatConversion conversion,
        int partKeyBytesMax) {}
