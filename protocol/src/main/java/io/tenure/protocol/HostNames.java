package io.tenure.protocol;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names, bypassing the JVM's DNS cache. That cache would hide a restarted container's new address for 30
 * s, and a library must not disable it for the whole process. The cache is case-sensitive and DNS is not, so successive
 * lookups vary the case, as in {@code node0} and {@code NODE0}.
 */
public final class HostNames {
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** How many letters vary in case. At one lookup per half second, these variants outlast the JVM's cache. */
    private static final int LETTERS_MAX = 6;

    /** The case variant last used for a name, when its use began, and whether a changed spelling has ever resolved. */
    private record Spelling(int variant, long sinceNanos, boolean ignoresCase) {}

    private final Map<String, Spelling> spellings = new ConcurrentHashMap<>();

    /**
     * All addresses of the host, in the order in which they should be tried. Blocks.
     *
     * @throws UnknownHostException if there is none
     */
    public InetAddress[] lookUp(String host) throws UnknownHostException {
        long now = System.nanoTime();
        long eachNanos = REMEMBERED_NANOS >> letters(host);
        if (spellings.size() > Resolver.NAMES_MAX) {
            spellings.clear();
        }
        Spelling spelling = spellings.merge(
                host,
                new Spelling(0, now, false),
                (last, first) -> now - last.sinceNanos < eachNanos
                        ? last
                        : new Spelling(last.variant + 1, first.sinceNanos, last.ignoresCase));
        String spelled = spelled(host, spelling.variant);
        try {
            InetAddress[] found = named(host, InetAddress.getAllByName(spelled));
            if (!spelled.equals(host)) {
                spellings.computeIfPresent(host, (name, last) -> new Spelling(last.variant, last.sinceNanos, true));
            }
            return found;
        } catch (UnknownHostException e) {
            // The JVM may have cached an older address for the original spelling than a variant has returned since.
            if (spelled.equals(host) || spelling.ignoresCase) {
                throw e;
            }
            return InetAddress.getAllByName(host); // The name service may be case-sensitive.
        }
    }

    /** Restores the spelling of the name, which appears in messages and in TLS handshakes. */
    private static InetAddress[] named(String host, InetAddress[] found) throws UnknownHostException {
        InetAddress[] named = new InetAddress[found.length];
        for (int i = 0; i < found.length; i++) {
            named[i] = found[i] instanceof Inet6Address scoped && scoped.getScopeId() != 0
                    ? Inet6Address.getByAddress(host, scoped.getAddress(), scoped.getScopeId())
                    : InetAddress.getByAddress(host, found[i].getAddress());
        }
        return named;
    }

    private static int letters(String host) {
        return (int)
                Math.min(LETTERS_MAX, host.chars().filter(HostNames::isLetter).count());
    }

    private static boolean isLetter(int character) {
        return (character >= 'a' && character <= 'z') || (character >= 'A' && character <= 'Z');
    }

    /** Returns the name with the case of its letters chosen by the bits of {@code variant}. Variant 0 is unchanged. */
    public static String spelled(String host, int variant) {
        StringBuilder spelled = new StringBuilder(host);
        int letters = 0;
        for (int i = 0; i < spelled.length() && letters < LETTERS_MAX; i++) {
            if (isLetter(spelled.charAt(i))) {
                if ((variant >> letters & 1) != 0) {
                    spelled.setCharAt(i, (char) (spelled.charAt(i) ^ ' '));
                }
                letters++;
            }
        }
        return spelled.toString();
    }
}
