package io.tenure.peers;

import java.io.IOException;

/** The request certainly took no effect. */
public final class NotAppliedException extends IOException {
    private static final long serialVersionUID = 1;

    public NotAppliedException(String message) {
        super(message);
    }
}
