package io.tenure.cli.migration;

import io.tenure.cli.common.InvalidInputException;
import io.tenure.protocol.HostPort;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a Redis database. No message repeats the URL or its user, because a password may be hidden in either.
 *
 * @param address the server
 * @param usesTls whether the scheme is {@code rediss}
 * @param user the ACL user, or an empty string for the default user
 * @param database the number of the database
 */
public record RedisUrl(HostPort address, boolean usesTls, String user, int database) {
    /** The environment variable with the password, which redis-cli reads too. */
    public static final String PASSWORD_VARIABLE = "REDISCLI_AUTH";

    /** java.net.URI would reject host names with an underscore, which containers often have. */
    private static final Pattern URL = Pattern.compile("(?i)redis(?<tls>s?)://(?:(?<user>[^:@/?#]*)@)?"
            + "(?<host>[\\w.-]+|\\[[0-9a-f:.]+])(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{1,9})?)?");

    private static final Pattern PASSWORD =
            Pattern.compile("(?is)(?:\\w+://|(?!\\w+://))[^:]*:.*@.*|.*[?&]password=.*");

    /** Parses {@code redis[s]://[USER@]HOST[:PORT][/DATABASE]}. */
    public static RedisUrl parse(String text) throws InvalidInputException {
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw PASSWORD.matcher(text).matches()
                    ? new InvalidInputException("the Redis URL contains a password, which other users of this machine"
                            + " can see; remove it, and put it into the environment variable " + PASSWORD_VARIABLE)
                    : malformed();
        }
        try {
            return new RedisUrl(
                    HostPort.parse(url.group("host") + ':' + group(url, "port", "6379")),
                    !url.group("tls").isEmpty(),
                    URLDecoder.decode(group(url, "user", "").replace("+", "%2B"), StandardCharsets.UTF_8),
                    Integer.parseInt(group(url, "database", "0")));
        } catch (IllegalArgumentException mayQuoteTheUrl) {
            throw malformed();
        }
    }

    private static String group(Matcher url, String name, String absent) {
        return url.group(name) == null ? absent : url.group(name);
    }

    private static InvalidInputException malformed() {
        return new InvalidInputException(
                "the Redis URL is invalid; use redis://[USER@]HOST[:PORT][/DATABASE], or rediss:// for TLS");
    }
}
