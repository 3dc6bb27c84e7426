package io.tenure.storage.entry;

import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.Member;
import io.tenure.raft.lease.KeyPrefixes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link Configuration} as one line of ASCII text, which the log, snapshots and {@code configuration.txt} share:
 *
 * <pre>
 * uid=1a2b3c4d5e6f7a8b founders=0,1,2 next=4 id=0,role=voter,peer=h1:7100,client=h1:7200,region=eu,priority=0,incarnation=0,readLease=off id=2,...
 * </pre>
 *
 * A member can end in {@code ,prefixes=612f:622f}: the prefixes of its read lease, in hex. Each configuration has
 * exactly one text.
 */
public final class ConfigurationText {
    /** A name, an IPv4 address or an IPv6 address in brackets, and a port. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?:[\\w.-]{1,253}|\\[[\\w.]{0,4}:[\\w.:%-]{1,64}\\]):[1-9]\\d{0,4}");

    private static final int PORT_MAX = 65_535;

    public static final Pattern REGION = Pattern.compile("[A-Za-z0-9._][A-Za-z0-9._-]{0,63}");
    public static final int PRIORITY_MAX = 100;

    private static final int CHARS_MAX = 32 << 10;

    /** Room for an index, a term and the longest role names, so that a change of roles always fits. */
    private static final int SPARE_CHARS = 512;

    private static final Pattern POSITION = Pattern.compile("([1-9]\\d{0,17}) (0|[1-9]\\d{0,17}) (.*)");
    private static final Pattern HEAD =
            Pattern.compile("uid=([0-9a-f]{16}) founders=([\\d,]{1,160}) next=(\\d{1,5}) (.*)");
    private static final Pattern MEMBER = Pattern.compile(
            "id=(\\d{1,4}),role=([a-z]{1,8}),peer=(" + ADDRESS + "),client=(" + ADDRESS + "),region=((?:" + REGION
                    + ")?),priority=(\\d{1,3}),incarnation=([0-9a-f]{1,16}),readLease=(on|off)(?:,prefixes=([0-9a-f:]+))?");

    private ConfigurationText() {}

    /** Whether the text is host:port in its usual form, and other machines could connect to it. */
    public static boolean isAddress(String text) {
        boolean isWildcard = text.startsWith("0.0.0.0:") || text.startsWith("[::]:");
        return ADDRESS.matcher(text).matches()
                && Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)) <= PORT_MAX
                && !isWildcard;
    }

    /** Returns the text without an index and a term, because the enclosing log entry supplies those. */
    public static String of(Configuration configuration) {
        StringBuilder text = new StringBuilder("uid=")
                .append(HexFormat.of().toHexDigits(configuration.clusterUid()))
                .append(" founders=")
                .append(configuration.founders().stream().map(String::valueOf).collect(Collectors.joining(",")))
                .append(" next=")
                .append(configuration.nextId());
        for (Member member : configuration.members()) {
            text.append(" id=").append(member.id());
            text.append(",role=").append(member.role().name().toLowerCase(Locale.ROOT));
            text.append(",peer=").append(member.peerAddress());
            text.append(",client=").append(member.clientAddress());
            text.append(",region=").append(member.region());
            text.append(",priority=").append(member.priority());
            text.append(",incarnation=").append(Long.toHexString(member.incarnation()));
            text.append(",readLease=").append(member.holdsReadLease() ? "on" : "off");
            if (!member.readLeasePrefixes().isAll()) {
                text.append(member.readLeasePrefixes().list().stream()
                        .map(HexFormat.of()::formatHex)
                        .collect(Collectors.joining(":", ",prefixes=", "")));
            }
        }
        return text.toString();
    }

    /** Whether the text is short enough to be stored. Only many members with many long prefixes exceed the limit. */
    public static boolean fits(Configuration configuration) {
        int roleChars = configuration.members().stream()
                .mapToInt(member -> member.role().name().length())
                .sum();
        return of(configuration).length() - roleChars <= CHARS_MAX - SPARE_CHARS;
    }

    /** Returns the text, preceded by the index and the term of the configuration's log entry. */
    public static String withPosition(Configuration configuration) {
        return configuration.position().index() + " " + configuration.position().term() + " " + of(configuration);
    }

    /**
     * Parses what {@link #of} returns.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static Configuration parse(String text) {
        Matcher head = match(HEAD, text, "uid=... founders=... next=..., then the members");
        List<Integer> founders =
                Stream.of(head.group(2).split(",", -1)).map(Integer::valueOf).toList();
        List<Member> members = Stream.of(head.group(4).split(" ", -1))
                .map(ConfigurationText::parseMember)
                .toList();
        Configuration parsed = new Configuration(
                HexFormat.fromHexDigitsToLong(head.group(1)), Integer.parseInt(head.group(3)), founders, members);
        if (!of(parsed).equals(text)) {
            throw new IllegalArgumentException("a number starts with a zero, or prefixes are not ascending UTF-8 text");
        }
        return parsed;
    }

    /**
     * Parses what {@link #withPosition} returns.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static Configuration parseWithPosition(String text) {
        Matcher line = match(POSITION, text, "an index, a term and a configuration");
        return parse(line.group(3)).at(new EntryId(Long.parseLong(line.group(1)), Long.parseLong(line.group(2))));
    }

    private static Member parseMember(String text) {
        Matcher fields = match(
                MEMBER,
                text,
                "id=...,role=...,peer=...,client=...,region=...,priority=...,incarnation=...,readLease=...");
        int priority = Integer.parseInt(fields.group(6));
        if (priority > PRIORITY_MAX) {
            throw new IllegalArgumentException("priority " + priority + " is above " + PRIORITY_MAX);
        }
        if (!isAddress(fields.group(3)) || !isAddress(fields.group(4))) {
            throw new IllegalArgumentException("an address of node " + fields.group(1) + " is not valid");
        }
        return new Member(
                Integer.parseInt(fields.group(1)),
                Member.Role.valueOf(fields.group(2).toUpperCase(Locale.ROOT)),
                fields.group(3),
                fields.group(4),
                fields.group(5),
                priority,
                HexFormat.fromHexDigitsToLong(fields.group(7)),
                fields.group(8).equals("on"),
                fields.group(9) == null ? KeyPrefixes.ALL : parsePrefixes(fields.group(9)));
    }

    private static KeyPrefixes parsePrefixes(String text) {
        return PrefixText.parse(Stream.of(text.split(":", -1))
                .map(hex -> new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8))
                .toList());
    }

    private static Matcher match(Pattern pattern, String text, String expected) {
        Matcher matcher = pattern.matcher(text);
        if (text.length() > CHARS_MAX || !matcher.matches()) {
            throw new IllegalArgumentException("expected " + expected);
        }
        return matcher;
    }
}
