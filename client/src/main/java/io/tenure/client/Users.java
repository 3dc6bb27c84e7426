package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.client.security.Rights;
import io.tenure.client.security.Token;
import io.tenure.client.security.User;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersReply;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.Tokens;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * Lists and changes the users of a secured cluster. The caller must be root or have the admin role. It is thread-safe,
 * and its methods block for up to {@link ClientOptions#timeout}.
 *
 * <p>Every change is safe to repeat with the same arguments, also after an {@link OutcomeUnknownException}. Concurrent
 * changes never overwrite each other. Once a change is committed, the call waits for up to two more seconds until every
 * reachable member has applied it, so a new token works on each of them at once.
 */
public final class Users {
    private static final int TOKENS_MAX = 2;
    private static final long PAUSE_NANOS_MIN = 2_000_000;
    private static final long PAUSE_NANOS_MAX = 100_000_000;

    /** A user before and after a change; either is empty if the user does not exist then. */
    private record Changed(Optional<UserRecord> before, Optional<UserRecord> after) {}

    private final ClientLoop loop;
    private final Function<Call<ClientReply>, ClientReply> await;
    private final LongConsumer awaitApplied;

    /**
     * {@code await} runs a call and waits for its outcome; {@code awaitApplied} waits briefly for the members to reach
     * an index.
     */
    Users(ClientLoop loop, Function<Call<ClientReply>, ClientReply> await, LongConsumer awaitApplied) {
        this.loop = loop;
        this.await = await;
        this.awaitApplied = awaitApplied;
    }

    /** Returns all users in the order of their names. The root and monitor certificates are not users. */
    public List<User> list() {
        return new Exchange("").read().getUsersList().stream().map(Users::user).toList();
    }

    /** Returns the user with this name, if there is one. */
    public Optional<User> get(String name) {
        return new Exchange(checked(name))
                .read().getUsersList().stream().findFirst().map(Users::user);
    }

    /**
     * Creates a user that has a token.
     *
     * @param name 1 to 64 lowercase letters, digits, dots, hyphens and underscores
     * @throws InvalidRequestException if the user exists with other rights, or without this token
     */
    public User add(String name, Rights rights, Token token) {
        return add(name, rights, List.of(hash(token)));
    }

    /**
     * Creates a user without a token, which connects with a certificate.
     *
     * @throws InvalidRequestException if the user exists with other rights
     */
    public User add(String name, Rights rights) {
        return add(name, rights, List.of());
    }

    private User add(String name, Rights rights, List<ByteString> tokenHashes) {
        UserRecord wanted = with(
                rights,
                UserRecord.newBuilder()
                        .setName(checked(name))
                        .addAllTokenHashes(tokenHashes)
                        .build());
        Changed changed = change(name, found -> {
            if (found.isPresent()
                    && !(user(found.get()).rights().equals(rights)
                            && found.get().getTokenHashesList().containsAll(tokenHashes))) {
                throw invalid("the user " + name + " already exists; set its rights or add a token instead");
            }
            return found.or(() -> Optional.of(wanted));
        });
        return user(changed.after().orElseThrow());
    }

    /**
     * Replaces all rights of a user, and keeps its tokens. Open connections have the new rights from their next request
     * on.
     *
     * @throws InvalidRequestException if there is no such user
     */
    public User setRights(String name, Rights rights) {
        return update(name, Optional.empty(), found -> with(rights, found));
    }

    /**
     * Gives a user another token. To rotate a token, add the new one, deploy it, and then remove the old one. The first
     * token for {@code root} creates that user, as an administrator.
     *
     * @throws InvalidRequestException if there is no such user, or if it already has two other tokens
     */
    public User addToken(String name, Token token) {
        ByteString hash = hash(token);
        Optional<UserRecord> initial = CertificateName.ROOT_USER.equals(name)
                ? Optional.of(
                        UserRecord.newBuilder().setName(name).setAdmin(true).build())
                : Optional.empty();
        return update(name, initial, found -> {
            if (found.getTokenHashesList().contains(hash)) {
                return found;
            }
            if (found.getTokenHashesCount() >= TOKENS_MAX) {
                throw invalid("the user " + name + " already has " + TOKENS_MAX + " tokens; remove one of them first");
            }
            return found.toBuilder().addTokenHashes(hash).build();
        });
    }

    /**
     * Revokes a token, and closes the connections that use it.
     *
     * @param tokenId one of {@link User#tokenIds}
     * @return false if the user or the token did not exist
     */
    public boolean removeToken(String name, String tokenId) {
        if (!Objects.requireNonNull(tokenId, "tokenId is null").matches("[0-9a-f]{8}")) {
            throw invalid("a token ID has eight hex digits, as the list of users shows it");
        }
        Changed changed = change(
                name,
                found -> found.map(user -> user.toBuilder()
                        .clearTokenHashes()
                        .addAllTokenHashes(user.getTokenHashesList().stream()
                                .filter(hash -> !Tokens.id(hash).equals(tokenId))
                                .toList())
                        .build()));
        return !changed.before().equals(changed.after());
    }

    /**
     * Removes a user, and closes its connections. Its tokens and certificates no longer work, but its certificates work
     * again if a user of the same name is added later.
     *
     * @return false if the user did not exist
     */
    public boolean remove(String name) {
        return change(name, found -> Optional.empty()).before().isPresent();
    }

    private User update(String name, Optional<UserRecord> initial, UnaryOperator<UserRecord> update) {
        Changed changed = change(
                name,
                found -> Optional.of(
                        update.apply(found.or(() -> initial).orElseThrow(() -> invalid("there is no user " + name)))));
        return user(changed.after().orElseThrow());
    }

    /**
     * Reads the user, applies {@code wanted} and writes the result. It repeats this until the user needs no further
     * change.
     */
    private Changed change(String name, UnaryOperator<Optional<UserRecord>> wanted) {
        Exchange exchange = new Exchange(checked(name));
        UsersReply current = exchange.read();
        Optional<UserRecord> before = current.getUsersList().stream().findFirst();
        Optional<UserRecord> found = before;
        for (Optional<UserRecord> target = wanted.apply(found); !target.equals(found); target = wanted.apply(found)) {
            current = exchange.write(current.getVersion(), target);
            found = current.getUsersList().stream().findFirst();
        }
        awaitApplied.accept(current.getIndex());
        return new Changed(before, found);
    }

    /** The requests of one call, which share its deadline. */
    private final class Exchange {
        private final String name;
        private final long deadlineNanos = loop.deadlineNanos();
        private long pauseNanos;
        private String waitingFor = "";
        /** Whether the leader may have accepted a change whose final outcome is not known yet. */
        private boolean isChangeInDoubt;

        Exchange(String name) {
            this.name = name;
        }

        UsersReply read() {
            UsersReply reply;
            do {
                reply = send(UsersRequest.newBuilder());
            } while (!reply.getSettled());
            return reply;
        }

        UsersReply write(long version, Optional<UserRecord> target) {
            UsersRequest.Builder request = UsersRequest.newBuilder().setBasedOn(version);
            UsersReply reply = send(target.map(request::setPut).orElseGet(() -> request.setRemove(true)));
            isChangeInDoubt = true;
            UsersReply settled = reply.getSettled() ? reply : read();
            // A delayed copy of the request can take effect only while the version is the same.
            isChangeInDoubt = settled.getVersion() == version;
            return settled;
        }

        private UsersReply send(UsersRequest.Builder request) {
            try {
                UsersReply reply = await.apply(
                                new Call.Admin(request.setName(name).build(), pauseNanos, deadlineNanos))
                        .getUsers();
                if (!reply.getSettled()) {
                    pauseNanos = Math.min(PAUSE_NANOS_MAX, Math.max(PAUSE_NANOS_MIN, 2 * pauseNanos));
                    waitingFor = reply.getWaitingFor().isEmpty() ? waitingFor : reply.getWaitingFor();
                }
                return reply;
            } catch (TenureException e) {
                throw explained(e);
            }
        }

        private TenureException explained(TenureException failure) {
            boolean hasWaited = !failure.isInterrupted() && !waitingFor.isEmpty() && loop.now() >= deadlineNanos;
            String reason = hasWaited
                    ? "the time limit ended, because " + waitingFor
                    : failure.getMessage().replaceFirst("^(not done|outcome unknown): ", "");
            if (isChangeInDoubt || failure instanceof OutcomeUnknownException) {
                String advice = failure instanceof DeniedException
                        ? "This is expected if the change has removed the caller's own access."
                        : "The change may still be applied, and it is safe to repeat it.";
                return new OutcomeUnknownException(
                        "outcome unknown: " + reason + ". " + advice, failure.node(), failure.term(), null, failure);
            }
            return hasWaited
                    ? new NotDoneException("not done: " + reason, failure.node(), failure.term(), failure)
                    : failure;
        }
    }

    private static String checked(String name) {
        String wrong = CertificateName.wrongWithUser(Objects.requireNonNull(name, "name is null"));
        if (wrong != null) {
            throw invalid(wrong);
        }
        return name;
    }

    private static InvalidRequestException invalid(String reason) {
        return new InvalidRequestException(reason, -1, -1);
    }

    private static ByteString hash(Token token) {
        return Tokens.hash(Objects.requireNonNull(token, "token is null").secret());
    }

    private static UserRecord with(Rights rights, UserRecord user) {
        return user.toBuilder()
                .setMonitor(Objects.requireNonNull(rights, "rights is null").monitor())
                .setAdmin(rights.admin())
                .setScripts(rights.scripts())
                .clearReadPrefixes()
                .addAllReadPrefixes(rights.readPrefixes().stream()
                        .map(prefix -> Utf8.encode("prefix", prefix))
                        .toList())
                .clearWritePrefixes()
                .addAllWritePrefixes(rights.writePrefixes().stream()
                        .map(prefix -> Utf8.encode("prefix", prefix))
                        .toList())
                .build();
    }

    private static User user(UserRecord user) {
        Rights rights = new Rights(
                user.getReadPrefixesList().stream()
                        .map(ByteString::toStringUtf8)
                        .toList(),
                user.getWritePrefixesList().stream()
                        .map(ByteString::toStringUtf8)
                        .toList(),
                user.getMonitor(),
                user.getAdmin(),
                user.getScripts());
        return new User(
                user.getName(),
                rights,
                user.getTokenHashesList().stream().map(Tokens::id).toList());
    }
}
