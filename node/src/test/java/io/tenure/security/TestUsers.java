package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.UserRecord;
import io.tenure.protocol.tls.Tokens;
import java.util.ArrayList;
import java.util.List;

/** Users for tests. The token of each is its name followed by "-token". */
public final class TestUsers {
    /** Reads {@code app/}. */
    public static final UserRecord READER =
            named("reader").addReadPrefixes(ByteString.copyFromUtf8("app/")).build();

    /** Writes {@code app/}. */
    public static final UserRecord WRITER =
            named("writer").addWritePrefixes(ByteString.copyFromUtf8("app/")).build();

    /** Writes {@code other/}. */
    public static final UserRecord OTHER =
            named("other").addWritePrefixes(ByteString.copyFromUtf8("other/")).build();

    public static final UserRecord OBSERVER = named("observer").setMonitor(true).build();
    public static final UserRecord ADMIN = named("admin").setAdmin(true).build();

    /** The users above, numbered from 1 in that order. */
    public static final Users ALL = table(0, READER, WRITER, OTHER, OBSERVER, ADMIN);

    private TestUsers() {}

    public static UserRecord.Builder named(String name) {
        return UserRecord.newBuilder().setName(name).addTokenHashes(Tokens.hash(name + "-token"));
    }

    public static String tokenOf(UserRecord user) {
        return user.getName() + "-token";
    }

    public static Identity identityOf(UserRecord user) {
        return new Identity(Identity.Kind.USER, user.getName(), user.getTokenHashes(0));
    }

    /** Returns a table whose version is {@code earlierChanges} plus the number of users. */
    public static Users table(long earlierChanges, UserRecord... users) {
        List<String> lines = new ArrayList<>();
        for (UserRecord user : users) {
            lines.add(UserText.of(new User(lines.size() + 1, earlierChanges + lines.size() + 1, user, false)));
        }
        return Users.NONE.updatedTo(lines);
    }
}
