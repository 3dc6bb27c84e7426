package io.tenure.config;

import io.tenure.config.SettingsTree.Field;
import io.tenure.config.SettingsTree.Mapping;
import io.tenure.config.SettingsTree.Scalar;
import io.tenure.config.SettingsTree.Sequence;
import io.tenure.protocol.DurationText;
import io.tenure.protocol.HostPort;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One group of settings: the whole file, or what is nested under a key. Reads values by type and range, and remembers
 * the line of each in the {@link SettingsSource}.
 */
final class SettingsSection {
    private static final Pattern WHOLE = Pattern.compile("-?(?:0|[1-9][0-9]*)");
    private static final Pattern FRACTION =
            Pattern.compile("(-?(?:[0-9]+(?:\\.[0-9]*)?|\\.[0-9]+)(?:[eE][-+]?[0-9]+)?)\\s*(%?)");
    private static final Pattern BYTES = Pattern.compile("(-?(?:0|[1-9][0-9]*))\\s*(?:([kmg])(i?)b?|b|bytes)?");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9](?:[A-Za-z0-9._-]{0,251}[A-Za-z0-9])?");
    private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");
    private static final Pattern IP4 = Pattern.compile("(?:(?:25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(?:\\.|$)){4}");
    private static final Pattern IP6 = Pattern.compile("([0-9A-Fa-f:.]{2,45})(?:%[A-Za-z0-9._-]{1,15})?");

    /** Digits of the longest number looked at; longer ones are out of every range. */
    private static final int DIGITS_MAX = 18;

    private static final String ADDRESS = "host:port with a port in 1..65535";

    private final SettingsSource source;
    private final String prefix;
    private final Mapping mapping;

    /**
     * Opens a group of settings.
     *
     * @param prefix the prefix of its keys in messages: empty, or ending in a dot
     * @param known the allowed keys
     * @throws SettingsException if the group has any other key
     */
    SettingsSection(SettingsSource source, String prefix, Mapping mapping, List<String> known) {
        this.source = source;
        this.prefix = prefix;
        this.mapping = mapping;
        for (var entry : mapping.fields().entrySet()) {
            String key = entry.getKey();
            if (!known.contains(key)) {
                String advice = SettingsKeys.advice(prefix, key, known);
                throw new SettingsException(
                        source.fileName() + ":" + entry.getValue().line() + ": " + prefix + SettingsException.quote(key)
                                + " is not a setting; " + advice);
            }
            source.note(prefix + key, entry.getValue().line());
        }
    }

    SettingsSource source() {
        return source;
    }

    /** Returns the key's full name, for messages. */
    String path(String key) {
        return prefix + key;
    }

    boolean has(String key) {
        return mapping.fields().containsKey(key);
    }

    /** Returns whether the value equals this word, ignoring case. */
    boolean isWord(String key, String word) {
        return has(key) && shown(mapping.fields().get(key)).equalsIgnoreCase(word);
    }

    /** Whether the value is a text that has this part. */
    boolean contains(String key, String part) {
        return has(key) && shown(mapping.fields().get(key)).contains(part);
    }

    /** A group nested under {@code key}; an empty one if there is none. */
    SettingsSection section(String key, List<String> known) {
        return section(key, known, "");
    }

    /** Reads a nested group. In an error, {@code alternatives} precedes the list of allowed keys. */
    SettingsSection section(String key, List<String> known, String alternatives) {
        Field field = mapping.fields().get(key);
        String inner = prefix + key + ".";
        if (field == null) {
            return new SettingsSection(source, inner, new Mapping(mapping.line(), Map.of()), known);
        }
        if (field.value() instanceof Mapping group) {
            return new SettingsSection(source, inner, group, known);
        }
        SettingsTree.refuseMissingSpace(source.fileName(), field.value());
        throw refuse(key, shown(field), "not a group of settings", alternatives + String.join(", ", known));
    }

    /** The groups listed under {@code key}, which must be there. */
    List<SettingsSection> list(String key, int countMax, List<String> known) {
        String allowed = "a list of 1.." + countMax + " groups of " + String.join(", ", known);
        Field field = need(key, allowed);
        if (!(field.value() instanceof Sequence sequence)) {
            throw refuse(key, shown(field), "not a list", allowed);
        }
        if (sequence.items().isEmpty() || sequence.items().size() > countMax) {
            throw refuse(key, "a list of " + sequence.items().size(), null, allowed);
        }
        List<SettingsSection> sections = new ArrayList<>();
        for (int i = 0; i < sequence.items().size(); i++) {
            String item = key + "[" + i + "]";
            source.note(prefix + item, sequence.items().get(i).line());
            if (!(sequence.items().get(i) instanceof Mapping group)) {
                SettingsTree.refuseMissingSpace(
                        source.fileName(), sequence.items().get(i));
                String value = shown(new Field(0, sequence.items().get(i)));
                throw refuse(item, value, "not a group of settings", String.join(", ", known));
            }
            sections.add(new SettingsSection(source, prefix + item + ".", group, known));
        }
        return sections;
    }

    /** A list of texts; empty if the key is not there. */
    List<String> texts(String key, String allowed) {
        if (!has(key)) {
            return List.of();
        }
        Field field = need(key, allowed);
        if (!(field.value() instanceof Sequence sequence)) {
            throw refuse(key, shown(field), "not a list", allowed);
        }
        List<String> texts = new ArrayList<>();
        for (var item : sequence.items()) {
            if (!(item instanceof Scalar scalar)) {
                throw refuse(key, shown(field), "an item is not a text; quote it if it ends in a colon", allowed);
            }
            texts.add(scalar.text());
        }

        return List.copyOf(texts);
    }

    /** Reads a required integer. */
    int whole(String key, int min, int max) {
        need(key, min + ".." + max);
        return whole(key, 0, min, max);
    }

    int whole(String key, int fallback, int min, int max) {
        if (!has(key)) {
            return fallback;
        }
        String allowed = min + ".." + max;
        String text = text(key, allowed);
        if (WHOLE.matcher(spaced(text)).matches()) {
            return (int) inRange(key, text, number(spaced(text)), min, max, allowed);
        }
        if (!path(key).contains("Millis")) {
            throw refuse(key, text, "not a whole number", allowed);
        }
        Duration duration = DurationText.parse(spaced(text).replaceAll("\\s+", " "))
                .orElseThrow(() -> refuse(key, text, "not a duration such as 300, 2s or 1h30m", allowed));
        return (int) inRange(key, text, duration.toMillis(), min, max, allowed);
    }

    /** A number of bytes, which may be written with a unit: {@code 64 MiB}. */
    long bytes(String key, long fallback, long min, long max) {
        return has(key) ? givenBytes(key, "", min, max) : fallback;
    }

    /** A number of bytes, or empty if the key is missing or says {@code auto}. */
    OptionalLong bytesOrAuto(String key, long min, long max) {
        boolean isAuto = !has(key) || isWord(key, "auto");
        return isAuto ? OptionalLong.empty() : OptionalLong.of(givenBytes(key, "auto, ", min, max));
    }

    private long givenBytes(String key, String alternatives, long min, long max) {
        String allowed = alternatives + inBytes(min) + ".." + inBytes(max);
        String text = text(key, allowed);
        Matcher matcher = BYTES.matcher(spaced(text).toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            throw refuse(key, text, "not a number of bytes such as 65536 or 64 KiB", allowed);
        }
        long count = number(matcher.group(1));
        int power = matcher.group(2) == null ? 0 : 1 + "kmg".indexOf(matcher.group(2));
        if (power > 0 && matcher.group(3).isEmpty()) {
            String unit = "KMG".charAt(power - 1) + "B";
            String thousands = BigInteger.TEN
                    .pow(3 * power)
                    .multiply(BigInteger.valueOf(count))
                    .toString();
            throw refuse(
                    key,
                    text,
                    unit + " is ambiguous: it can mean a power of 1024 or of 1000",
                    count + " " + unit.charAt(0) + "iB or " + thousands);
        }
        long unit = 1L << (10 * power);
        boolean huge = Math.abs(count) > Long.MAX_VALUE / unit;
        return inRange(key, text, huge ? Long.signum(count) * Long.MAX_VALUE : count * unit, min, max, allowed);
    }

    /** {@link #bytes(String, long, long, long)} that fit an int. */
    int bytes(String key, int fallback, int min, int max) {
        return (int) bytes(key, (long) fallback, (long) min, (long) max);
    }

    /** A fraction such as {@code 0.01}. */
    double fraction(String key, double fallback, String min, String max) {
        if (!has(key)) {
            return fallback;
        }
        String allowed = min + ".." + max;
        String text = text(key, allowed);
        Matcher matcher = FRACTION.matcher(spaced(text));
        if (!matcher.matches()) {
            throw refuse(key, text, "not a number", allowed);
        }
        double value = Double.parseDouble(matcher.group(1)) / (matcher.group(2).isEmpty() ? 1 : 100);
        if (value < Double.parseDouble(min) || value > Double.parseDouble(max)) {
            throw refuse(key, text, value < Double.parseDouble(min) ? "too small" : "too large", allowed);
        }
        return value;
    }

    /** True or false, in any of YAML's spellings. */
    boolean bool(String key, boolean fallback) {
        if (!has(key)) {
            return fallback;
        }
        String text = text(key, "true, false");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw refuse(key, text, "neither true nor false", "true, false");
        };
    }

    /** Parses an enum constant, ignoring case. */
    <E extends Enum<E>> E choice(String key, E fallback) {
        if (!has(key)) {
            return fallback;
        }
        List<String> names = new ArrayList<>();
        for (E constant : fallback.getDeclaringClass().getEnumConstants()) {
            names.add(constant.name().toLowerCase(Locale.ROOT));
        }
        String allowed = String.join(", ", names);
        String text = text(key, allowed);
        if (!names.contains(text.toLowerCase(Locale.ROOT))) {
            throw refuse(key, text, null, allowed);
        }
        return Enum.valueOf(fallback.getDeclaringClass(), text.toUpperCase(Locale.ROOT));
    }

    /** Reads text that must match the pattern. Returns null if the key is absent and not {@code needed}. */
    String matching(String key, boolean needed, Pattern pattern, String allowed) {
        if (!has(key) && !needed) {
            return null;
        }
        need(key, allowed);
        String text = text(key, allowed);
        if (!pattern.matcher(text).matches()) {
            throw refuse(key, text, null, allowed);
        }
        return text;
    }

    /** Reads a required address that other machines can connect to. */
    HostPort address(String key) {
        need(key, ADDRESS);
        String text = text(key, ADDRESS);
        HostPort address;
        try {
            address = HostPort.parse(text);
        } catch (IllegalArgumentException e) {
            throw refuse(key, text, "not an address", ADDRESS);
        }
        if (address.port() == 0 || !isHost(address.host())) {
            throw refuse(key, text, "not an address", ADDRESS);
        }
        if (address.host().equals("0.0.0.0") || address.host().matches("[0:]+")) {
            throw refuse(
                    key,
                    text,
                    "other nodes and clients can't connect to it",
                    "an address that the others can reach; see bindAddress");
        }
        return address;
    }

    /** A host without a port; null if it is not there. */
    String host(String key) {
        String allowed = "a host name or IP address of this machine, without port";
        if (!has(key)) {
            return null;
        }
        String text = text(key, allowed);
        String host = text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
        if (!isHost(host)) {
            throw refuse(key, text, "not a host", allowed);
        }
        return host;
    }

    /** Returns the error for an invalid value. */
    SettingsException refuse(String key, String value, String why, String allowed) {
        return source.refuse(prefix + key, value, why, allowed);
    }

    private static boolean isHost(String host) {
        if (host.indexOf(':') < 0) {
            return HOST.matcher(host).matches()
                    && (!DIGITS_AND_DOTS.matcher(host).matches()
                            || IP4.matcher(host).matches());
        }
        Matcher address = IP6.matcher(host);
        if (!address.matches()) {
            return false;
        }
        try {
            // A host with a colon is parsed as an IPv6 literal, so this makes no DNS lookup.
            return InetAddress.getByName(address.group(1)) != null;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private Field need(String key, String allowed) {
        Field field = mapping.fields().get(key);
        if (field == null) {
            throw SettingsException.at(source.fileName(), mapping.line(), prefix + key + " is missing", allowed);
        }
        return field;
    }

    private String text(String key, String allowed) {
        Field field = mapping.fields().get(key);
        if (!(field.value() instanceof Scalar scalar)) {
            throw refuse(key, shown(field), "not a single value", allowed);
        }
        if (scalar.plain()
                && (scalar.text().isEmpty()
                        || scalar.text().equals("null")
                        || scalar.text().equals("~"))) {
            throw SettingsException.at(source.fileName(), field.line(), prefix + key + " has no value", allowed);
        }
        return scalar.text();
    }

    /** Replaces non-breaking spaces, which some programs put between a number and its unit. */
    private static String spaced(String text) {
        return text.replace('\u00A0', ' ').replace('\u202F', ' ').strip();
    }

    private long inRange(String key, String text, long value, long min, long max, String allowed) {
        if (value < min || value > max) {
            throw refuse(key, text, value < min ? "too small" : "too large", allowed);
        }
        return value;
    }

    private static long number(String text) {
        if (text.length() > DIGITS_MAX) {
            return text.startsWith("-") ? -Long.MAX_VALUE : Long.MAX_VALUE;
        }
        return Long.parseLong(text);
    }

    /** Formats a size in the largest unit that gives a whole number. */
    static String inBytes(long bytes) {
        for (int shift = 30; shift > 0; shift -= 10) {
            if (bytes >= 1L << shift && bytes % (1L << shift) == 0) {
                return (bytes >> shift) + " " + " KMG".charAt(shift / 10) + "iB";
            }
        }
        return Long.toString(bytes);
    }

    private static String shown(Field field) {
        if (field.value() instanceof Scalar scalar) {
            return scalar.text();
        }
        return field.value() instanceof Mapping ? "a group of settings" : "a list";
    }
}
