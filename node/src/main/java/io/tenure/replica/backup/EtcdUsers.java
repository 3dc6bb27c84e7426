package io.tenure.replica.backup;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.StoredRole;
import io.tenure.api.etcd.proto.StoredUser;
import io.tenure.protocol.ShellWords;
import io.tenure.protocol.Spans;
import io.tenure.protocol.tls.CertificateName;
import io.tenure.security.UserText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The users and roles of an {@link EtcdSnapshot}. They are not moved, because Tenure has tokens instead of passwords.
 */
public record EtcdUsers(List<StoredUser> users, List<StoredRole> roles) {
    private static final int WRITE_ONLY = 1;
    private static final ByteString ROOT = ByteString.copyFromUtf8("root");
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /**
     * Returns lines for a Unix shell, which create matching users. A right that is not that to a prefix becomes a
     * comment, because the nearest prefix would allow more.
     */
    public List<String> commands() {
        List<String> lines = new ArrayList<>();
        for (StoredUser user : users) {
            if (user.getName().equals(ROOT)) {
                lines.add("kv user token add root");
            } else {
                add(user, lines);
            }
        }
        return lines;
    }

    private void add(StoredUser user, List<String> lines) {
        Set<String> options = new LinkedHashSet<>();
        if (user.getRolesList().contains(ROOT)) {
            options.add(" --admin");
        }
        for (StoredRole role : roles) {
            for (StoredRole.Permission right : user.getRolesList().contains(role.getName())
                    ? role.getPermissionsList()
                    : List.<StoredRole.Permission>of()) {
                String verb = right.getType() == 0 ? "read" : "write";
                ByteString prefix = prefixOf(right);
                if (prefix != null && isText(prefix)) {
                    options.add(" --" + verb + "=" + quoted(prefix));
                    if (right.getType() == WRITE_ONLY) {
                        lines.add("# " + UserText.escape(user.getName()) + " could not read " + UserText.escape(prefix)
                                + " in etcd, but --write includes reading.");
                    }
                } else {
                    lines.add("# " + UserText.escape(user.getName()) + " may also " + verb + " " + describe(right)
                            + ". Tenure has only rights to prefixes, so add one with --" + verb + " if it needs that.");
                }
            }
        }
        String name = user.getName().toStringUtf8();
        String wrong = CertificateName.wrongWithUser(name);
        String command = wrong == null
                ? "kv user add " + name
                : "# " + UserText.escape(user.getName()) + " needs another name (" + wrong + "): kv user add NAME";
        lines.add(command + String.join("", options));
    }

    /** Returns null if the right's keys are not those of a prefix. */
    private static ByteString prefixOf(StoredRole.Permission right) {
        ByteString key = right.getKey();
        if (right.getRangeEnd().equals(ZERO)) {
            return key.isEmpty() || key.equals(ZERO) ? ByteString.EMPTY : null;
        }
        return !right.getRangeEnd().isEmpty() && Spans.ofPrefix(key).getEnd().equals(right.getRangeEnd()) ? key : null;
    }

    private static String describe(StoredRole.Permission right) {
        String key = UserText.escape(right.getKey());
        return right.getRangeEnd().isEmpty()
                ? "the single key " + key
                : "the keys from " + key
                        + (right.getRangeEnd().equals(ZERO) ? " on" : " to " + UserText.escape(right.getRangeEnd()));
    }

    private static boolean isText(ByteString bytes) {
        return bytes.isValidUtf8() && bytes.toStringUtf8().matches("\\P{C}*");
    }

    private static String quoted(ByteString word) {
        return ShellWords.quoted(word.toStringUtf8());
    }
}
