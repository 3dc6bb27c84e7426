package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.proto.UsersRequest;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.Tokens;

/** The limits on users. Each method returns what is wrong, as a sentence for the client, or null. */
public final class UserRules {
    /** The most users. The list must fit into one response, and be quick to rebuild on the network thread. */
    public static final int USERS_MAX = 1000;

    private static final int RECORD_BYTES_MAX = 4096;
    private static final int PREFIXES_MAX = 64;
    private static final int TOKENS_MAX = 2;

    private UserRules() {}

    /** Checks what does not depend on the other users. */
    public static String wrongWith(UsersRequest request) {
        if (request.getName().isEmpty() && request.getChangeCase() == UsersRequest.ChangeCase.CHANGE_NOT_SET) {
            return null;
        }
        if (request.hasRemove() && !request.getRemove()) {
            return "remove must be true, or absent";
        }
        if (request.hasPut()
                && request.getName().equals(CertificateName.ROOT_USER)
                && !request.getPut().getAdmin()) {
            return "the name root is reserved for an administrator; give root a token with \"kv user token add root\", or choose another name";
        }
        String wrong = CertificateName.wrongWithUser(request.getName());
        return wrong == null ? wrongWith(request.getPut()) : wrong;
    }

    private static String wrongWith(UserRecord user) {
        int prefixes = user.getReadPrefixesCount() + user.getWritePrefixesCount();
        if (prefixes > PREFIXES_MAX) {
            return "the user has " + prefixes + " prefixes; at most " + PREFIXES_MAX + " are allowed";
        }
        if (user.getTokenHashesCount() > TOKENS_MAX) {
            return "a user may have at most " + TOKENS_MAX + " tokens; remove one with \"kv user token remove\" first";
        }
        if (user.getTokenHashesList().stream().anyMatch(hash -> hash.size() != Tokens.HASH_BYTES)) {
            return "the hash of a token must have " + Tokens.HASH_BYTES + " bytes";
        }
        return Limits.tooLong("user", user.getSerializedSize(), RECORD_BYTES_MAX);
    }

    /** Checks a new or changed user against the others. */
    public static String wrongWith(UserRecord user, Users users) {
        for (ByteString hash : user.getTokenHashesList()) {
            User owner = users.withToken(hash);
            if (owner != null && !owner.name().equals(user.getName())) {
                return "that token belongs to " + owner;
            }
        }
        if (users.named(user.getName()) != null) {
            return null;
        }
        if (users.count() >= USERS_MAX) {
            return "the cluster has " + USERS_MAX + " users, which is the limit; remove one first";
        }
        return users.lastNumber() < SessionIds.USER_NUMBER_MAX
                ? null
                : "the cluster has created " + SessionIds.USER_NUMBER_MAX
                        + " users in its lifetime, which is the limit; give an existing user new rights and tokens";
    }
}
