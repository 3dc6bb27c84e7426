package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Event;
import io.tenure.protocol.LeaseKeys;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Role;
import io.tenure.reference.Store;
import io.tenure.security.User;
import io.tenure.security.Users;
import io.tenure.sim.world.SimNode;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * No entry and no response gives a user more than its rights, and a renewal is refused only for a reason. Each key
 * under {@link #PREFIX} ends with the name of the only user who writes it, and each lease has one user who revokes it.
 */
public final class RightsHold extends Invariant {
    public static final String PREFIX = "c/";

    /** The user who revokes each lease. */
    public static final Map<Long, String> REVOKERS = Map.of(11L, "ann", 12L, "bob");

    private final CommittedLog committed;
    private final EtcdResponsesMatchTheLog responses;

    /** The prefixes that each user may write, from each index on. */
    private final TreeMap<Long, Map<String, List<String>>> prefixes = new TreeMap<>(Map.of(0L, Map.of()));

    /** The entries that a leader has made without a client. A power failure can erase the tag that says so. */
    private final Set<EntryId> leadersOwn = new HashSet<>();

    private long checkedUpTo;

    RightsHold(CommittedLog committed, EtcdResponsesMatchTheLog responses) {
        this.committed = committed;
        this.responses = responses;
    }

    private Store model() {
        return committed.model().etcd();
    }

    @Override
    void onTurn(SimNode node, long firstChanged) {
        for (long index = firstChanged; node.raft.role() == Role.LEADER && index <= node.log.lastIndex(); index++) {
            Entry entry = node.log.entry(index);
            if (entry != null && entry.session() == SessionTag.LEADER) {
                leadersOwn.add(new EntryId(index, entry.term()));
            }
        }
        while (checkedUpTo < committed.lastIndex()) {
            Entry entry = committed.get(++checkedUpTo).entry();
            if (entry != null && Operation.USER.begins(entry)) {
                onUser(entry, checkedUpTo);
            } else if (entry != null
                    && entry.session() != SessionTag.LEADER
                    && !leadersOwn.contains(new EntryId(checkedUpTo, entry.term()))) {
                check(checkedUpTo, model().changeAt(checkedUpTo));
            }
        }
    }

    private void onUser(Entry entry, long index) {
        String line = new String(entry.bytes(), entry.offset(), entry.length() - 1, StandardCharsets.UTF_8);
        Map<String, List<String>> all = new TreeMap<>(prefixes.lastEntry().getValue());
        for (User user : Users.NONE
                .updatedTo(List.of(line.substring("USER ".length(), line.lastIndexOf(' '))))
                .all()) {
            all.put(
                    user.name(),
                    user.record().getWritePrefixesList().stream()
                            .map(ByteString::toStringUtf8)
                            .toList());
            responses.count("changes of users");
        }
        prefixes.put(index, all);
    }

    private void check(long index, Store.Change change) {
        for (Map.Entry<Long, Long> lease : change.leaseSeconds().entrySet()) {
            String user = REVOKERS.get(lease.getKey());
            if (user != null && lease.getValue() == 0) {
                require(mayUse(user, lease.getKey(), index - 1), "entry {} revokes a lease for {}", index, user);
                responses.count("revocations by users");
                return;
            }
        }
        for (Event event : change.events()) {
            String key = event.getKv().getKey().toStringUtf8();
            String user = key.substring(key.lastIndexOf('/') + 1);
            long lease = event.getKv().getLease();
            if (key.startsWith(PREFIX)) {
                require(mayWrite(user, key, index - 1), "entry {} writes {} without the right", index, key);
                if (lease != 0 && lease != event.getPrevKv().getLease()) {
                    require(mayUse(user, lease, index - 1), "entry {} attaches {} without the right", index, key);
                    responses.count("attachments by users");
                }
            }
        }
    }

    /** Whether a user may write, and so read, all keys that begin with {@code key}. */
    private boolean mayWrite(String user, String key, long index) {
        return prefixesOf(user, index).stream().anyMatch(key::startsWith);
    }

    private List<String> prefixesOf(String user, long index) {
        return prefixes.floorEntry(index).getValue().getOrDefault(user, List.of());
    }

    private boolean mayUse(String user, long lease, long index) {
        return mayUse(user, lease, index, index);
    }

    private boolean mayUse(String user, long lease, long keysIndex, long usersIndex) {
        List<String> needed = keysOf(lease, keysIndex);
        if (needed.isEmpty()) {
            if (valueOf(lease, keysIndex).equals("ended")) {
                return !prefixesOf(user, usersIndex).isEmpty();
            }
            needed = prefixesOf(creatorOf(lease, keysIndex), usersIndex);
        }
        return (needed.isEmpty() ? List.of("") : needed).stream().allMatch(key -> mayWrite(user, key, usersIndex));
    }

    private List<String> keysOf(long lease, long index) {
        return model().keysOfLease(lease, index).stream()
                .map(kv -> kv.getKey().toStringUtf8())
                .toList();
    }

    private String valueOf(long lease, long index) {
        return committed.model().at(LeaseKeys.of(lease), index).getValue().toStringUtf8();
    }

    private String creatorOf(long lease, long index) {
        return valueOf(lease, index).replaceAll(".*:|#.*", "");
    }

    /** A call has succeeded that began when {@code known} was, and that needs the keys with this prefix. */
    public void onServed(String user, String prefix, long known) {
        require(
                wasTrueSince(known, index -> mayWrite(user, prefix, index)),
                "{} was served without the right to {}",
                user,
                prefix);
    }

    /** A node may renew by the older state that it had applied, but must refuse by one that is current. */
    public void onRenewal(String user, long lease, long ttl, long applied, long known) {
        if (ttl > 0) {
            require(
                    wasTrueSince(applied, keys -> wasTrueSince(keys, users -> mayRenew(user, lease, keys, users))),
                    "{} has renewed the lease {} without the right",
                    user,
                    lease);
        } else {
            require(
                    wasTrueSince(known, keys -> wasTrueSince(keys, users -> !mayRenew(user, lease, keys, users))),
                    "{} was refused the renewal of the lease {}",
                    user,
                    lease);
        }
        responses.count(ttl > 0 ? "renewals by users" : "refused renewals");
    }

    private boolean mayRenew(String user, long lease, long keysIndex, long usersIndex) {
        return model().leaseSeconds(lease, keysIndex) > 0
                && (mayUse(user, lease, keysIndex, usersIndex)
                        || (user.equals(creatorOf(lease, keysIndex))
                                && keysOf(lease, keysIndex).stream().anyMatch(key -> mayWrite(user, key, usersIndex))));
    }

    private boolean wasTrueSince(long index, LongPredicate test) {
        return LongStream.rangeClosed(Math.max(0, index), committed.lastIndex()).anyMatch(test);
    }
}
