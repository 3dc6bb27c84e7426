package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.UserRecord;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The text of a {@code USER} line, such as {@code alice number=1 version=3 monitor read=app/ write=app/jobs/
 * token=HASH}. In a prefix, each byte that is not visible ASCII, and each {@code %} and backslash, is written as
 * {@code %XX}.
 */
public final class UserText {
    private static final HexFormat HEX = HexFormat.of();

    private UserText() {}

    public static String of(User user) {
        UserRecord record = user.record();
        StringBuilder text = new StringBuilder(user.name() + " number=" + user.number() + " version=" + user.version());
        text.append(user.isRemoved() ? " removed" : "").append(rightsOf(record));
        record.getTokenHashesList().forEach(hash -> text.append(" token=").append(HEX.formatHex(hash.toByteArray())));
        return text.toString();
    }

    /** The roles and prefixes, each after a space. */
    public static String rightsOf(UserRecord record) {
        StringBuilder text = new StringBuilder();
        text.append(record.getMonitor() ? " monitor" : "").append(record.getAdmin() ? " admin" : "");
        text.append(record.getScripts() ? " scripts" : "");
        record.getReadPrefixesList().forEach(prefix -> text.append(" read=").append(escape(prefix)));
        record.getWritePrefixesList().forEach(prefix -> text.append(" write=").append(escape(prefix)));
        return text.toString();
    }

    /** Returns empty if the text is not understood in full, so that such a user has no rights. */
    public static Optional<User> parse(String text) {
        String[] words = text.split(" ", -1);
        UserRecord.Builder record = UserRecord.newBuilder().setName(words[0]);
        int number = 0;
        long version = 0;
        boolean isRemoved = false;
        try {
            for (int i = 1; i < words.length; i++) {
                int valueAt = words[i].indexOf('=') + 1;
                String value = words[i].substring(valueAt);
                switch (valueAt == 0 ? words[i] : words[i].substring(0, valueAt)) {
                    case "number=" -> number = Integer.parseInt(value);
                    case "version=" -> version = Long.parseLong(value);
                    case "removed" -> isRemoved = true;
                    case "monitor" -> record.setMonitor(true);
                    case "admin" -> record.setAdmin(true);
                    case "scripts" -> record.setScripts(true);
                    case "read=" -> record.addReadPrefixes(unescape(value));
                    case "write=" -> record.addWritePrefixes(unescape(value));
                    case "token=" -> record.addTokenHashes(ByteString.copyFrom(HEX.parseHex(value)));
                    default -> throw new IllegalArgumentException("unknown word");
                }
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
        User user = new User(number, version, record.build(), isRemoved);
        return number > 0 && version > 0 && of(user).equals(text) ? Optional.of(user) : Optional.empty();
    }

    public static String escape(ByteString bytes) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < bytes.size(); i++) {
            byte next = bytes.byteAt(i);
            if (next > ' ' && next < 0x7f && next != '%' && next != '\\') {
                text.append((char) next);
            } else {
                text.append('%').append(HEX.toHexDigits(next));
            }
        }
        return text.toString();
    }

    private static ByteString unescape(String text) {
        ByteString.Output bytes = ByteString.newOutput();
        int at = 0;
        while (at < text.length()) {
            boolean isEscape = text.charAt(at) == '%';
            bytes.write(isEscape ? HexFormat.fromHexDigits(text, at + 1, at + 3) : text.charAt(at));
            at += isEscape ? 3 : 1;
        }
        return bytes.toByteString();
    }
}
