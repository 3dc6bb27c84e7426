package io.tenure.protocol.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The contents of a file with certificates, revocation lists, a key or a token. Immutable. */
public final class CredentialFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern ANY_LABEL = Pattern.compile("-----(BEGIN [A-Z0-9 ]{1,40})-----");

    /**
     * Caches the contents of pipes. A pipe, as in {@code --key <(vault read ...)}, can be read only once in a process.
     */
    private static final Map<Path, CredentialFile> PIPED = new ConcurrentHashMap<>();

    private final Path path;
    private final byte[] bytes;

    private CredentialFile(Path path, byte[] bytes) {
        this.path = path;
        this.bytes = bytes;
    }

    /**
     * Reads a file of at most 1 MiB that is not empty. It blocks.
     *
     * @throws TlsFileException with a message that begins with the path
     */
    public static CredentialFile read(Path path) throws TlsFileException {
        boolean isPipe = Files.exists(path) && !Files.isRegularFile(path);
        if (isPipe && PIPED.containsKey(path)) {
            return PIPED.get(path);
        }
        CredentialFile file = new CredentialFile(path, readBytes(path));
        if (file.bytes.length == 0) {
            throw new TlsFileException(path + " is empty; check the command that writes it");
        }
        if (file.bytes.length > BYTES_MAX) {
            throw new TlsFileException(path
                    + " is larger than 1 MiB, which is the limit for certificates, keys, tokens and revocation lists");
        }
        if (isPipe) {
            PIPED.put(path, file);
        }
        return file;
    }

    private static byte[] readBytes(Path path) throws TlsFileException {
        try (InputStream in = Files.newInputStream(path)) {
            return in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException e) {
            String link = Files.isSymbolicLink(path) ? " is a symbolic link to a file that" : "";
            throw new TlsFileException(path + link + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new TlsFileException(
                    path + " cannot be read by user " + System.getProperty("user.name") + ": permission denied", e);
        } catch (IOException e) {
            throw new TlsFileException(path + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** The ASCII characters of the file. PEM and tokens have no others, so the file's encoding does not matter. */
    public String text() {
        return new String(bytes, StandardCharsets.US_ASCII).replaceAll("[\\x00\\uFFFD]", "");
    }

    /** Whether the file has PEM blocks and also control characters, which DER always has. */
    boolean mixesPemAndDer() {
        String text = text();
        return ANY_LABEL.matcher(text).find() && text.chars().anyMatch(each -> each < '\t');
    }

    /**
     * Returns the PEM blocks whose label matches a regular expression, or the whole file if it is in DER.
     *
     * @param wanted what the blocks are, for the error if there is none
     * @throws IllegalArgumentException if a block is cut off or is not Base64
     */
    List<byte[]> blocks(String labels, String wanted) throws TlsFileException {
        String text = text();
        Matcher any = ANY_LABEL.matcher(text);
        if (!any.find()) {
            return List.of(der(wanted));
        }
        List<byte[]> blocks = new ArrayList<>();
        Matcher block = Pattern.compile("-----BEGIN (" + labels + ")-----(?<body>[^-]*+)(?<end>-----END \\1-----)?")
                .matcher(text);
        while (block.find()) {
            if (block.group("end") == null) {
                throw new IllegalArgumentException("a PEM block has no end");
            }
            blocks.add(Base64.getDecoder().decode(block.group("body").replaceAll("\\s", "")));
        }
        if (blocks.isEmpty()) {
            throw new TlsFileException(
                    path + " has no " + wanted + ", only " + any.group(1) + "; name the file with the TLS " + wanted);
        }
        return List.copyOf(blocks);
    }

    private byte[] der(String wanted) throws TlsFileException {
        String start = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 8));
        // PKCS#12 begins with an ASN.1 sequence whose first element is the version, 3.
        if (start.matches("30(80|81..|82....|83......)020103.*")) {
            throw new TlsFileException(
                    path + " is a PKCS#12 key store; convert it to PEM with \"openssl pkcs12 -nodes -in " + path
                            + " -out NEW.pem\"");
        }
        if (start.startsWith("feedfeed")) {
            throw new TlsFileException(
                    path + " is a Java key store; convert it to PEM with \"keytool -importkeystore -srckeystore " + path
                            + " -destkeystore NEW.p12\" and \"openssl pkcs12 -nodes -in NEW.p12 -out NEW.pem\"");
        }
        // This is "-----B" in Base64.
        if (text().startsWith("LS0tLS1C")) {
            throw new TlsFileException(
                    path + " is encoded in Base64, as in a Kubernetes Secret; decode it with \"base64 -d\"");
        }
        if (!start.startsWith("30")) {
            throw new TlsFileException(path + " has no " + wanted
                    + "; it must be a PEM file, which has a line that starts with -----BEGIN");
        }
        return bytes.clone();
    }
}
