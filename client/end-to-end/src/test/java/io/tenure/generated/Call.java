package io.tenure.generated;

/**
 * One way to use the store. Its body draws the arguments, says the command, sends it, tells the {@link Run} what it
 * means, and compares the response.
 *
 * @param name the interface and the name in the product's own table, such as {@code "redis GET"}
 * @param weight how often it is drawn; an ordinary command has 2
 */
public record Call(String name, int weight, Body body) {
    /** It fails with any exception. */
    public interface Body {
        void run(Run run) throws Exception;
    }

    /** Returns the first two words of the name, which the forms of one command share. */
    String family() {
        return name.replaceFirst("^(\\S+ \\S+) .*", "$1");
    }
}
