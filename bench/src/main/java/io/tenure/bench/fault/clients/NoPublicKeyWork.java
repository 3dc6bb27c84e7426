package io.tenure.bench.fault.clients;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyPairGeneratorSpi;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Security;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPublicKeySpec;
import java.util.function.Supplier;
import javax.crypto.KeyAgreementSpi;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Spares a load generator the public-key work of TLS, which real clients do on their own machines. The nodes still do
 * all of theirs. <b>It removes all security from this JVM</b>: every ECDSA signature is valid, and the secret of X25519
 * is 1, so the shared secret is the server's public key.
 */
final class NoPublicKeyWork extends Provider {
    private static final long serialVersionUID = 1;
    private static final BigInteger BASE_POINT = BigInteger.valueOf(9);
    private static final int SECRET_BYTES = 32;

    private NoPublicKeyWork() throws GeneralSecurityException {
        super("NoPublicKeyWork", "1", "insecure, only for generating load");
        // The JDK also sends a P-256 key share, which no node selects.
        KeyPairGenerator ec = KeyPairGenerator.getInstance("EC");
        ec.initialize(256);
        KeyPair unselected = ec.generateKeyPair();
        KeyPair one = new KeyPair(
                KeyFactory.getInstance("XDH")
                        .generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, BASE_POINT)),
                KeyPairGenerator.getInstance("X25519").generateKeyPair().getPrivate());
        offer("KeyPairGenerator", "EC", () -> new FixedPair(unselected));
        offer("KeyPairGenerator", "XDH", () -> new FixedPair(one));
        offer("KeyAgreement", "XDH", TimesOne::new);
        offer("Signature", "SHA256withECDSA", AlwaysValid::new);
    }

    static void install() throws GeneralSecurityException {
        Security.insertProviderAt(new NoPublicKeyWork(), 1);
    }

    private void offer(String type, String algorithm, Supplier<Object> instances) {
        putService(new Service(this, type, algorithm, "", null, null) {
            @Override
            public Object newInstance(Object parameter) {
                return instances.get();
            }

            // Leaves signing to the JDK, because the nodes verify the administrator's signature.
            @Override
            public boolean supportsParameter(Object key) {
                return !(type.equals("Signature") && key instanceof PrivateKey);
            }
        });
    }

    private static final class FixedPair extends KeyPairGeneratorSpi {
        private final KeyPair pair;

        FixedPair(KeyPair pair) {
            this.pair = pair;
        }

        @Override
        public void initialize(int bits, SecureRandom random) {}

        @Override
        public void initialize(AlgorithmParameterSpec curve, SecureRandom random) {}

        @Override
        public KeyPair generateKeyPair() {
            return pair;
        }
    }

    private static final class TimesOne extends KeyAgreementSpi {
        private final byte[] secret = new byte[SECRET_BYTES];

        @Override
        protected void engineInit(Key own, SecureRandom random) {}

        @Override
        protected void engineInit(Key own, AlgorithmParameterSpec curve, SecureRandom random) {}

        @Override
        protected Key engineDoPhase(Key other, boolean isLast) {
            byte[] encoded = other.getEncoded();
            System.arraycopy(encoded, encoded.length - SECRET_BYTES, secret, 0, SECRET_BYTES);
            return null;
        }

        @Override
        protected byte[] engineGenerateSecret() {
            return secret.clone();
        }

        @Override
        protected int engineGenerateSecret(byte[] target, int offset) {
            System.arraycopy(secret, 0, target, offset, SECRET_BYTES);
            return SECRET_BYTES;
        }

        @Override
        protected SecretKey engineGenerateSecret(String algorithm) {
            return new SecretKeySpec(secret, algorithm);
        }
    }

    @SuppressWarnings("deprecation") // Two abstract methods are deprecated.
    private static final class AlwaysValid extends SignatureSpi {
        @Override
        protected void engineInitVerify(PublicKey key) {}

        @Override
        protected void engineUpdate(byte next) {}

        @Override
        protected void engineUpdate(byte[] bytes, int offset, int length) {}

        @Override
        protected boolean engineVerify(byte[] signature) {
            return true;
        }

        @Override
        protected void engineInitSign(PrivateKey key) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected byte[] engineSign() {
            throw new UnsupportedOperationException();
        }

        @Override
        protected void engineSetParameter(String name, Object value) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected Object engineGetParameter(String name) {
            throw new UnsupportedOperationException();
        }
    }
}
