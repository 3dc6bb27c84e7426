package io.tenure.client.driver;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Looks host names up. The JVM remembers an answer for 30 s, and a container that was started again under another address would stay
 * away as long; to change that for the whole process is the application's business. But it remembers by spelling, where name services
 * don't tell {@code node0} from {@code NODE0}: so each time another spelling is used, of as many as the letters allow.
 */
public final class HostNames {
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** More spellings bring nothing: a name is looked up every half second at most. */
    private static final int LETTERS_MAX = 6;

    /** How a name was spelled last, and since when. */
    private record Spelling(int variant, long sinceNanos) {}

    private final Map<String, Spelling> spellings = new ConcurrentHashMap<>();

    /**
     * All addresses of the host, in the order in which they should be tried. Blocks.
     *
     * @throws UnknownHostException if there is none
     */
    public InetAddress[] lookUp(String host) throws UnknownHostException {
        long now = System.nanoTime();
        long eachNanos = REMEMBERED_NANOS >> letters(host);
        Spelling spelling = spellings.merge(
                host,
                new Spelling(0, now),
                (last, first) ->
                        now - last.sinceNanos < eachNanos ? last : new Spelling(last.variant + 1, first.sinceNanos));
        String spelled = spelled(host, spelling.variant);
        try {
            return InetAddress.getAllByName(spelled);
        } catch (UnknownHostException e) {
            if (spelled.equals(host)) {
                throw e;
            }
            return InetAddress.getAllByName(host); // By a service that does tell them apart.
        }
    }

    private static int letters(String host) {
        return (int)
                Math.min(LETTERS_MAX, host.chars().filter(HostNames::isLetter).count());
    }

    private static boolean isLetter(int character) {
        return (character >= 'a' && character <= 'z') || (character >= 'A' && character <= 'Z');
    }

    /** The name in one of its spellings, after the bits of {@code variant}; the first is its own. */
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
