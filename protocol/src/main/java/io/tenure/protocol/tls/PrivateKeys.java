package io.tenure.protocol.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/** Decodes the private key that belongs to a public one. */
final class PrivateKeys {
    private static final Set<String> TLS_TYPES = Set.of("RSA", "RSASSA-PSS", "EC", "EdDSA", "Ed25519", "Ed448");

    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;

    private PrivateKeys() {}

    /**
     * Returns whether TLS 1.3 has signatures of this kind. The curve of an EC key matters too, which only
     * {@link #matches} tests.
     */
    static boolean hasTlsType(PublicKey key) {
        return TLS_TYPES.contains(key.getAlgorithm());
    }

    static String typeOf(PublicKey key) {
        return key.getAlgorithm() + (key instanceof ECKey ec ? " on the curve " + ec.getParams() : "");
    }

    /**
     * Decodes PKCS#8, PKCS#1 or SEC1. Returns empty if the bytes are not a key of the same type as {@code counterpart}.
     */
    static Optional<PrivateKey> decode(byte[] encoded, PublicKey counterpart) {
        try {
            KeyFactory factory = KeyFactory.getInstance(counterpart.getAlgorithm());
            try {
                return Optional.of(factory.generatePrivate(new PKCS8EncodedKeySpec(encoded)));
            } catch (InvalidKeySpecException notPkcs8) {
                return Optional.of(factory.generatePrivate(new PKCS8EncodedKeySpec(toPkcs8(encoded, counterpart))));
            }
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the two keys are a pair, and throws if Java cannot sign with such a key. */
    static boolean matches(PrivateKey key, PublicKey counterpart) throws GeneralSecurityException {
        if (key instanceof ECKey own
                && counterpart instanceof ECKey other
                && !own.getParams().getCurve().equals(other.getParams().getCurve())) {
            return false;
        }
        if (key instanceof RSAKey own
                && counterpart instanceof RSAKey other
                && !own.getModulus().equals(other.getModulus())) {
            return false;
        }
        if (key.getAlgorithm().equals("RSASSA-PSS")) {
            return true; // Not verified: a test signature needs parameters that the key may forbid.
        }
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key.getAlgorithm();
                });
        byte[] message = counterpart.getEncoded();
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        signature.initVerify(counterpart);
        signature.update(message);
        return signature.verify(signed);
    }

    /**
     * Wraps a PKCS#1 or SEC1 key. The JDK reads only PKCS#8. That is a version, the algorithm as the public key states
     * it, and the key in its older format (RFC 5208).
     */
    private static byte[] toPkcs8(byte[] key, PublicKey counterpart) {
        ByteBuffer publicKey = ByteBuffer.wrap(counterpart.getEncoded());
        readHeader(publicKey);
        int start = publicKey.position();
        int length = readHeader(publicKey);
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(element(INTEGER, new byte[] {0}));
        fields.writeBytes(Arrays.copyOfRange(counterpart.getEncoded(), start, publicKey.position() + length));
        fields.writeBytes(element(OCTET_STRING, key));
        return element(SEQUENCE, fields.toByteArray());
    }

    /** Skips the tag of a DER element that the JDK has encoded, and returns its length. */
    private static int readHeader(ByteBuffer der) {
        der.get();
        int first = der.get();
        int length = Math.max(first, 0);
        for (int i = 0; first < 0 && i < (first & 0x7F); i++) {
            length = (length << 8) | (der.get() & 0xFF);
        }
        return length;
    }

    private static byte[] element(int tag, byte[] contents) {
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(contents.length | 1) / 8;
        if (contents.length >= 0x80) {
            der.write(0x80 | lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            der.write(contents.length >> (8 * i));
        }
        der.writeBytes(contents);
        return der.toByteArray();
    }
}
