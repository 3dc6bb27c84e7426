package io.tenure.config;

import java.util.HashMap;
import java.util.Map;

/** Reads the port settings of a node, and refuses a port that is used twice. */
final class SettingsPorts {
    /** The value of a port that is not configured. */
    static final int OFF = 0;

    private static final int PORT_MAX = 65_535;
    private static final String LOOPBACK = "127.0.0.1";

    private final Map<Integer, String> named = new HashMap<>();

    SettingsPorts(Settings.Member self) {
        named.put(self.peer().port(), "this node's port for peers");
        named.put(self.client().port(), "this node's port for clients");
    }

    int read(SettingsSection section, String key) {
        int port = section.whole(key, OFF, 1, PORT_MAX);
        String other = port == OFF ? null : named.putIfAbsent(port, section.path(key));
        if (other != null) {
            throw section.refuse(key, Integer.toString(port), "the same as " + other, "a port of its own");
        }
        return port;
    }

    /** Ignores the node's own {@code bindAddress}, so that exposing the peer port does not expose this port too. */
    static String bindAddress(SettingsSection section) {
        String host = section.host("bindAddress");
        return host == null ? LOOPBACK : host;
    }
}
