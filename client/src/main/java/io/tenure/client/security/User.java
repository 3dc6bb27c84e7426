package io.tenure.client.security;

import java.util.List;

/**
 * A user of a secured cluster.
 *
 * @param name the name with which it appears in certificates and in {@code audit.txt}
 * @param rights what it may do
 * @param tokenIds the {@link Token#id} of each of its up to two tokens, the older one first
 */
public record User(String name, Rights rights, List<String> tokenIds) {
    /** Copies the list. */
    public User {
        tokenIds = List.copyOf(tokenIds);
    }
}
