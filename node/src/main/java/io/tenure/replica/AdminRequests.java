package io.tenure.replica;

import io.tenure.gateway.AdminCall;
import io.tenure.model.request.Reply;
import io.tenure.model.request.Response;
import io.tenure.raft.Input;
import io.tenure.raft.Outcome;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.replica.check.ConsistencyCheck;
import io.tenure.replica.members.MemberRequests;
import io.tenure.replica.users.UserRequests;
import java.util.function.Consumer;

/**
 * Serves the requests about members, users and consistency at the leader, and {@code kv init} at any node. Confined to
 * the Raft agent's thread.
 */
record AdminRequests(RaftView raft, MemberRequests members, UserRequests users, ConsistencyCheck check) {
    /** Returns the response; {@code step} passes an input to the core. */
    Response serve(AdminCall call, Consumer<Input> step) {
        if (call.request().getMembers().getInit()) {
            step.accept(new Input.Init());
            return new Response.Administered(call.ticket(), raft.currentTerm(), new byte[0]);
        }
        if (raft.role() != Role.LEADER) {
            return refuse(call, Outcome.NOT_LEADER);
        }
        if (!users.lines().isCurrent(call.usersVersion())) {
            return refuse(call, Outcome.BUSY);
        }
        if (call.request().hasCheck()) {
            return check.serve(call.ticket(), call.request().getCheck());
        }
        return call.request().hasMembers()
                ? members.serve(call.ticket(), call.request().getMembers(), step)
                : users.serve(call.ticket(), call.request().getUsers(), step);
    }

    /** Proposes the changes that this node's settings ask for, if it leads. */
    void applySettings(Consumer<Input> step) {
        members.applySettings(step);
    }

    private Response refuse(AdminCall call, Outcome outcome) {
        return new Reply(call.ticket(), outcome, raft.currentTerm(), raft.leader(), 0, 0, null);
    }
}
