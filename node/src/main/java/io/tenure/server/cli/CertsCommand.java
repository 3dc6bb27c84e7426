package io.tenure.server.cli;

import io.tenure.command.FileNames;
import io.tenure.server.certs.CertificateDirectory;
import io.tenure.server.certs.CertsRequest;
import java.io.PrintWriter;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code tenure certs}: creates the certificates of a cluster. */
@Command(
        name = "certs",
        description = {
            "Creates a CA and TLS certificates for nodes and clients.",
            "Each certificate is a pair of files, NAME.pem and NAME.key. The names are ca, root (the first administrator),"
                    + " monitor, the host of each node, and user-NAME. The command uses the CA in DIR if there is one, and"
                    + " keeps existing certificates, so it is safe to repeat. Keep ca.key away from the nodes: it is needed"
                    + " only to issue certificates."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tenure certs --out certs --realm prod --nodes db1,db2,db3",
            "  tenure certs --out certs --nodes db4 --extra-names 10.0.0.4,localhost",
            "  tenure certs --out certs --user alice",
            "  tenure certs --out certs --renew"
        },
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false)
final class CertsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            required = true,
            description = "The directory of the files. It is created if needed.")
    private String directory;

    @Option(
            names = "--realm",
            paramLabel = "NAME",
            description =
                    "The cluster's clusterId, or its security.realm if that is set. The default is the realm of the CA in DIR.")
    private String realm = "";

    @Option(
            names = "--nodes",
            paramLabel = "HOST",
            split = ",",
            description = "The host of each node, as it appears in the settings: a DNS name, a wildcard such as"
                    + " *.db.example.com, or an IP address. In file names, * becomes _wildcard and : becomes _.")
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--extra-names",
            paramLabel = "HOST",
            split = ",",
            description =
                    "Further names and addresses at which these nodes are reached, such as a load balancer or localhost.")
    private List<String> extraNames = new ArrayList<>();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            split = ",",
            description = "Create a certificate for this user. Give the user its rights with 'kv user add'.")
    private List<String> users = new ArrayList<>();

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "How long new certificates are valid (default: " + CertsRequest.DAYS_DEFAULT
                    + "). A new CA is valid for at least 10 years.")
    private int days = CertsRequest.DAYS_DEFAULT;

    @Option(
            names = "--renew",
            description = "Replace the certificates and keys of root, monitor, and the given nodes and users. Without"
                    + " --nodes and --user, replace all in DIR. A node keeps its names, and the CA stays the same.")
    private boolean renews;

    @Override
    public Integer call() {
        if (directory.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--out DIR is missing");
        }
        List<CertificateDirectory.Entry> entries = new CertificateDirectory(FileNames.path(directory))
                .update(new CertsRequest(realm, stripped(nodes), stripped(extraNames), stripped(users), days, renews));
        PrintWriter out = spec.commandLine().getOut();
        for (CertificateDirectory.Entry entry : entries) {
            String key = entry.name() + ".key";
            out.println(entry.action().name().toLowerCase(Locale.ROOT) + " " + entry.name() + ".pem"
                    + (entry.hasKey() ? " and " + key : "") + ": " + entry.holder() + ", valid until "
                    + LocalDate.ofInstant(entry.expiry(), ZoneOffset.UTC)
                    + (entry.hasKey() ? "" : "; " + key + " is missing. If it is lost, add --renew"));
        }
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    private static List<String> stripped(List<String> names) {
        return names.stream().map(String::strip).toList();
    }
}
