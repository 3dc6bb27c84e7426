package io.tenure.server.certs;

import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.CertificateName.Role;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory with a CA and the certificates that it has issued. Each certificate is a pair of PEM files,
 * {@code NAME.pem} and {@code NAME.key}. Only one thread or process may update a directory at a time.
 */
public final class CertificateDirectory {
    private static final String CA = "ca";
    private static final int CA_DAYS_MIN = 3_650;
    private static final Pattern CA_URI = Pattern.compile("urn:tenure:([^:]+):ca");

    /** What {@link #update} has done with a certificate. */
    public enum Action {
        CREATED,
        RENEWED,
        KEPT
    }

    /**
     * A certificate after an update.
     *
     * @param name the name of its files, without {@code .pem} or {@code .key}
     * @param holder who it stands for, in words
     * @param hasKey whether its key is in the directory, from which the operator may have moved it
     */
    public record Entry(Action action, String name, String holder, Instant expiry, boolean hasKey) {}

    private final Path directory;
    private final Path javaHome;

    /** The directory need not exist yet. */
    public CertificateDirectory(Path directory) {
        this(directory, Path.of(System.getProperty("java.home")));
    }

    CertificateDirectory(Path directory, Path javaHome) {
        this.directory = directory;
        this.javaHome = javaHome;
    }

    /** The files of a node, by its host as {@link CertsRequest#nodes} has it. */
    public TlsFiles node(String host) {
        return tlsFiles(nodeFileName(host));
    }

    /** The files of the first administrator. */
    public TlsFiles root() {
        return tlsFiles("root");
    }

    private TlsFiles tlsFiles(String name) {
        return new TlsFiles(
                pair(CA).certificateFile(),
                pair(name).certificateFile(),
                pair(name).keyFile());
    }

    /**
     * Returns a file name for the host without stars, which a shell expands, and colons, which scp and curl treat as
     * separators.
     */
    private static String nodeFileName(String host) {
        return host.replace("*", "_wildcard").replace(':', '_').replaceAll("[\\[\\]]", "");
    }

    private PemPair pair(String name) {
        return new PemPair(directory, name);
    }

    /**
     * Creates the certificates that are missing, and renews existing ones if the request says so. It is safe to repeat.
     * Each new certificate starts a JVM, which takes a fraction of a second.
     *
     * @return the CA, followed by the other certificates of the request
     * @throws CertsException if the request is invalid or an existing file conflicts with it, in which case nothing has
     *     changed; or if a file cannot be written
     */
    public List<Entry> update(CertsRequest request) {
        validate(request);
        Optional<CertifiedKey> existingCa = loadCa();
        String realm = realm(request, existingCa);
        List<Holder> holders = holders(request, realm);
        List<Holder> due = holders.stream()
                .filter(holder -> isDue(holder, existingCa, request.renews()))
                .toList();
        CertifiedKey ca = existingCa.orElseGet(() -> createCa(realm, request.days()));
        Instant caExpiry = CertifiedKey.expiry(ca.certificate());
        List<Entry> entries = new ArrayList<>();
        entries.add(new Entry(
                existingCa.isEmpty() ? Action.CREATED : Action.KEPT, CA, "CA of realm " + realm, caExpiry, true));
        int days = (int) Math.min(
                request.days(), Duration.between(Instant.now(), caExpiry).toDays());
        // Each certificate has its own keytool process, so they can run in parallel.
        List<CertifiedKey> issued = due.parallelStream()
                .map(holder -> new Keytool(javaHome).create(holder.subject(), days, holder.extensions(), ca))
                .toList();
        for (Holder holder : holders) {
            Action action = Action.KEPT;
            if (due.contains(holder)) {
                action = holder.files().hasCertificate() ? Action.RENEWED : Action.CREATED;
                holder.files().save(issued.get(due.indexOf(holder)), request.renews());
            }
            Instant expiry = CertifiedKey.expiry(holder.existing().orElseThrow());
            entries.add(new Entry(
                    action,
                    holder.files().name(),
                    holder.inWords(),
                    expiry,
                    holder.files().hasKey()));
        }
        return entries;
    }

    private static void validate(CertsRequest request) {
        refuseIf(request.realm().isEmpty() ? null : CertificateName.wrongWithRealm(request.realm()));
        request.users().forEach(user -> refuseIf(CertificateName.wrongWithUser(user)));
        if (request.users().contains(CertificateName.ROOT_USER)) {
            throw new CertsException("the name root is reserved for root.pem, which needs no --user");
        }
        if (request.days() < 1 || request.days() > CertsRequest.DAYS_MAX) {
            throw new CertsException("--days must be from 1 to " + CertsRequest.DAYS_MAX);
        }
        if (!request.extraNames().isEmpty() && request.nodes().isEmpty()) {
            throw new CertsException("--extra-names needs --nodes, to say which certificates get the names");
        }
    }

    private static void refuseIf(String wrong) {
        if (wrong != null) {
            throw new CertsException(wrong);
        }
    }

    /**
     * Loads the signing CA. During a rotation, {@code ca.pem} has two CAs. The one that belongs to {@code ca.key}
     * signs.
     */
    private Optional<CertifiedKey> loadCa() {
        PemPair files = pair(CA);
        if (!files.hasCertificate() && !files.hasKey()) {
            return Optional.empty();
        }
        String advice = "; restore the CA's files, or use another directory for a new CA";
        if (!files.hasCertificate() || !files.hasKey()) {
            throw new CertsException(
                    (files.hasKey() ? files.certificateFile() : files.keyFile()) + " is missing" + advice);
        }
        CertifiedKey ca;
        try {
            ca = files.load();
        } catch (TlsFileException e) {
            throw new CertsException(e.getMessage(), e);
        }
        if (ca.certificate().getBasicConstraints() < 0) {
            throw new CertsException(files.certificateFile() + " is not the certificate of a CA" + advice);
        }
        Instant expiry = CertifiedKey.expiry(ca.certificate());
        if (expiry.isBefore(Instant.now().plus(Duration.ofDays(1)))) {
            throw new CertsException("the CA in " + directory + " is valid only until " + expiry
                    + "; use another directory for a new CA");
        }
        return Optional.of(ca);
    }

    private String realm(CertsRequest request, Optional<CertifiedKey> ca) {
        // An external CA names no realm, so fall back to the realm in the root user's certificate.
        Optional<String> existing = ca.flatMap(found -> CertifiedKey.uris(found.certificate()).stream()
                .map(CA_URI::matcher)
                .filter(Matcher::matches)
                .map(uri -> uri.group(1))
                .findFirst()
                .or(() -> nameIn(pair("root")).map(CertificateName::realm)));
        if (request.realm().isEmpty()) {
            return existing.orElseThrow(() -> new CertsException(
                    "--realm is missing; give the clusterId of the cluster, or its security.realm if that is set"));
        }
        if (existing.isPresent() && !existing.get().equals(request.realm())) {
            throw new CertsException("the CA in " + directory + " belongs to realm " + existing.get() + ", not to "
                    + request.realm() + "; omit --realm, or use another directory for a new CA");
        }
        return request.realm();
    }

    private static Optional<CertificateName> nameIn(PemPair files) {
        return files.findCertificate().flatMap(CertificateName::of);
    }

    private List<Holder> holders(CertsRequest request, String realm) {
        List<Holder> wanted = new ArrayList<>();
        for (String node : request.nodes()) {
            List<HostName> hosts = Stream.concat(Stream.of(node), request.extraNames().stream())
                    .map(HostName::parse)
                    .toList();
            wanted.add(new Holder(pair(nodeFileName(node)), new CertificateName(realm, Role.NODE, ""), hosts));
        }
        wanted.add(new Holder(pair("root"), new CertificateName(realm, Role.ROOT, ""), List.of()));
        wanted.add(new Holder(pair("monitor"), new CertificateName(realm, Role.MONITOR, ""), List.of()));
        for (String user : request.users()) {
            wanted.add(new Holder(pair("user-" + user), new CertificateName(realm, Role.USER, user), List.of()));
        }
        if (request.renews() && request.nodes().isEmpty() && request.users().isEmpty()) {
            wanted.addAll(existingHolders(realm));
        }
        return distinct(wanted).stream().map(Holder::withExistingHosts).toList();
    }

    private List<Holder> existingHolders(String realm) {
        List<String> names = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.pem")) {
                files.forEach(file -> names.add(file.getFileName().toString().replaceFirst("\\.pem$", "")));
            } catch (IOException e) {
                throw PemPair.failure("read", directory, e);
            }
        }
        for (String name : names) {
            requireReadableIfPaired(pair(name));
        }
        return names.stream()
                .sorted()
                .map(this::pair)
                .flatMap(files -> nameIn(files)
                        .filter(name -> name.realm().equals(realm))
                        .map(name -> new Holder(files, name, List.of()))
                        .stream())
                .toList();
    }

    /**
     * Fails on a corrupt certificate that has a key. Its holder is unknown, and skipping its renewal would let it
     * expire unnoticed.
     */
    private static void requireReadableIfPaired(PemPair files) {
        try {
            if (files.hasKey() && !List.of("root", "monitor").contains(files.name())) {
                files.certificate();
            }
        } catch (TlsFileException e) {
            throw new CertsException(
                    e.getMessage() + ". Nothing was changed. To replace it, name it in --nodes or --user", e);
        }
    }

    /**
     * Removes duplicate holders. Several nodes on one host share a certificate. File names may ignore case, as they do
     * on macOS.
     */
    private static List<Holder> distinct(List<Holder> holders) {
        Map<String, Holder> byFile = new LinkedHashMap<>();
        for (Holder holder : holders) {
            String file = holder.files().name().toLowerCase(Locale.ROOT);
            Holder earlier = byFile.putIfAbsent(file, holder);
            if (file.equals(CA) || (earlier != null && !earlier.name().equals(holder.name()))) {
                throw new CertsException("a node cannot have the files of " + file + "; give another of its names or"
                        + " addresses in --nodes, and \"" + file + "\" in --extra-names");
            }
        }
        return List.copyOf(byFile.values());
    }

    /**
     * Returns whether the holder needs a new certificate, and throws if that would replace a file without permission.
     */
    private static boolean isDue(Holder holder, Optional<CertifiedKey> ca, boolean renews) {
        PemPair files = holder.files();
        if (!files.hasCertificate() && !files.hasKey()) {
            return true;
        }
        Optional<X509Certificate> existing = holder.existing();
        if (existing.isPresent() && !CertificateName.of(existing.get()).equals(Optional.of(holder.name()))) {
            throw new CertsException(files.certificateFile() + " is not a certificate for "
                    + holder.name().toUri() + "; move it and its key away");
        }
        if (!renews) {
            String wrong = ca.isEmpty()
                    ? files.name() + " has files in " + files.directory() + ", but their CA is missing"
                    : holder.wrongWithFiles(ca.get());
            refuseIf(wrong == null ? null : wrong + "; nothing was changed. Add --renew to replace the certificate");
        }
        return renews;
    }

    /** Creates a self-signed CA. The subject is unique, so that a verifier can tell two CAs of one realm apart. */
    private CertifiedKey createCa(String realm, int days) {
        Keytool keytool = new Keytool(javaHome);
        createDirectory();
        CertifiedKey ca = keytool.create(
                "CN=Tenure CA " + UUID.randomUUID().toString().substring(0, 8) + ",O=" + realm,
                Math.max(CA_DAYS_MIN, days + 1),
                List.of(
                        "BasicConstraints:critical=ca:true,pathlen:0",
                        "KeyUsage:critical=keyCertSign,cRLSign",
                        "SubjectAlternativeName=uri:urn:tenure:" + realm + ":ca"),
                null);
        pair(CA).save(ca, false);
        return ca;
    }

    private void createDirectory() {
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory);
                if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
                }
            }
        } catch (IOException e) {
            throw PemPair.failure("create the directory", directory, e);
        }
    }
}
