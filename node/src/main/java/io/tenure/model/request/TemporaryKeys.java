package io.tenure.model.request;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * Keys that one transaction sets and deletes again, to pass a result between its steps. No client knows them and they
 * are never logged, so they are absent before and after each transaction.
 */
public final class TemporaryKeys {
    /** Each such key ends with this. Its length is fixed, so that the simulator's runs can be repeated. */
    public static final ByteString SUFFIX =
            ByteString.copyFromUtf8(HexFormat.of().toHexDigits(new SecureRandom().nextLong()));

    private TemporaryKeys() {}

    public static boolean contains(ByteString key) {
        return key.endsWith(SUFFIX);
    }
}
