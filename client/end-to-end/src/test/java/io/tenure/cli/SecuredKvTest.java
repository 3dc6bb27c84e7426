package io.tenure.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.client.security.Token;
import io.tenure.command.CommandOutput;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.server.SecuredCluster;
import io.tenure.transport.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * {@code kv} against a secured node, which all tests share. The environment names the root certificate, as env.sh does.
 */
@Timeout(120)
@Tag("full")
final class SecuredKvTest {
    @TempDir
    static Path folder;

    private static SecuredCluster cluster;

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "TENURE_CLUSTER", cluster.addresses(),
            "TENURE_CA", cluster.root().ca().toString(),
            "TENURE_CERT", cluster.root().certificate().toString(),
            "TENURE_KEY", cluster.root().key().toString()));
    private String input = "";

    @BeforeAll
    static void start() throws IOException {
        cluster = new SecuredCluster(folder, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aUserIsAddedChangedRotatedAndRemoved() throws IOException {
        KvRun added = done("user add alice --read app/ --write app/sessions/");
        Token first = Token.of(added.out().strip());
        assertThat(added.err()).contains(first.id()).doesNotContain(first.secret());
        Files.writeString(folder.resolve("first"), added.out());
        assertThat(done("user list").out()).containsPattern("alice +- +'app/' +'app/sessions/' +" + first.id());
        done("--token-file @first set app/sessions/1 a");
        assertThat(exits(5, "set app/config a --token-file @first").err())
                .isEqualToIgnoringNewLines("kv: denied: user alice may not write the key \"app/config\"");
        done("user set alice --write app/");
        done("set app/config a --token-file @first");

        assertThat(done("user token add alice --token-out @second").out()).isEmpty();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("second"))))
                .isEqualTo("rw-------");
        assertThat(done("user token remove alice").out()).contains("removed token " + first.id());
        assertThat(exits(1, "user token remove alice").err()).contains("has only one token");
        exits(4, "user token remove alice " + first.id());
        assertThat(exits(5, "get app/config --token-file @first").err())
                .contains("token")
                .doesNotContain(first.secret());
        done("get app/config --token-file @second");

        done("user remove alice");
        exits(4, "user remove alice");
        exits(5, "status --token-file @second");
    }

    @Test
    void jsonHasTheUserAndItsToken() {
        JsonNode added = new ObjectMapper()
                .readTree(done("user add json --monitor --read= -o json").out());
        String id = Token.of(added.get("token").asString()).id();
        assertThat(added.get("tokenId").asString()).isEqualTo(id);
        assertThat(done("user -o json").out())
                .contains(
                        "{\"name\":\"json\",\"admin\":false,\"monitor\":true,\"scripts\":false,\"read\":[\"\"],\"write\":[],\"tokenIds\":[\""
                                + id + "\"]}");
    }

    @Test
    void aRefusedUserChangeLeavesNoTokenAndOverwritesNoFile() throws IOException {
        done("user add taken --token-out @taken");
        String saved = Files.readString(folder.resolve("taken"));
        assertThat(exits(1, "user token add taken --token-out @taken").err()).contains("already exists");
        assertThat(folder.resolve("taken")).hasContent(saved);
        assertThat(exits(1, "user add taken").out()).isEmpty();
        exits(1, "user add taken --token-out @unused");
        exits(5, "user add other --token-out @unused --token-file @taken");
        assertThat(exits(1, "user add other --token-file @unused").err()).contains("use --token-out");
        assertThat(folder.resolve("unused")).doesNotExist();
        assertThat(exits(1, "user set taken").err()).contains("--no-rights");
    }

    @Test
    void everyCommandWorksWithRightsToOnePrefix() throws IOException {
        done("user add bob --write bob/ --no-token");
        TlsFiles bob = cluster.certificates().user("bob");
        String asBob = "--ca " + bob.ca() + " --cert " + bob.certificate() + " --key " + bob.key() + " ";
        environment.keySet().retainAll(Set.of("TENURE_CLUSTER"));
        done("set bob/a 1 " + asBob.strip());
        done(asBob + "health");
        assertThat(done(asBob + "scan --key bob/a").out()).isEqualTo("bob/a\t1\n");
        Files.writeString(folder.resolve("export"), done(asBob + "export bob/").out());
        String undo = done(asBob + "delete-prefix bob/").err().lines().toList().get(1);
        assertThat(undo).contains("--ca /", "--cert /", "--key /");
        assertThat(done(undo.substring("  kv ".length())).out()).contains("reverted 1 key");
        assertThat(done(asBob + "delete-prefix bob/").out()).isEqualTo("1\n");
        assertThat(done(asBob + "import @export").out()).contains("imported 1 key");
        done(asBob + "lock bob/lock -- " + Path.of(System.getProperty("java.home"), "bin", "java") + " -version");
        assertThat(done(asBob + "status").out()).contains("LEADER", "only to the monitor role");

        Files.writeString(
                folder.resolve("foreign"),
                Files.readString(folder.resolve("export")).replace("bob/", "eve/"));
        Stream.of(
                        "scan",
                        "watch",
                        "export",
                        "import @foreign",
                        "delete-prefix eve/",
                        "history eve/",
                        "get eve/a --at 1",
                        "revert eve/ --to 1 --yes",
                        "lock eve/lock -- java",
                        "backup @backup",
                        "slow",
                        "placement",
                        "members",
                        "transfer",
                        "user")
                .forEach(command -> exits(5, asBob + command));
    }

    @Test
    void aBackupNeedsTheAdminRole() {
        done("user add reader --read= --token-out @reader");
        assertThat(exits(5, "backup @backup --token-file @reader").err()).contains("admin role");
        assertThat(done("backup @backup").out()).startsWith("saved ");
    }

    @Test
    void commandsThatNeedARoleDoNotBlamePrefixes() {
        done("user add dave --write dave/ --token-out @dave");
        List<String> commands = List.of("backup @denied --token-file @dave", "purge-history --yes --token-file @dave");
        assertThat(commands)
                .allSatisfy(command -> assertThat(exits(5, command).err()).contains("admin role"));
        done("user remove dave");
        assertThat(commands)
                .allSatisfy(command -> assertThat(exits(5, command).err()).contains("token"));
    }

    @Test
    void aPrefixThatLooksLikeAListOrAPatternGetsAWarning() {
        assertThat(done("user add carol --read app/,cfg/ --write tmp/*").err())
                .contains("the comma in 'app/,cfg/'", "repeat --read", "not a wildcard");
        assertThat(done("user set carol --write a,b").err()).contains("repeat --write");
        assertThat(done("user set carol --write a --write b").err()).isEmpty();
    }

    @Test
    void aShellKeepsItsCredentialsUnlessALineHasOthers() {
        done("user add shell --write shell/ --token-out @shell");
        String asRoot = " --cert " + cluster.root().certificate() + " --key "
                + cluster.root().key();
        input = "set shell/a 1\nset other 1" + asRoot + "\nset other 2\nget shell/a --token-file absent\nget shell/a\n";
        KvRun shell = exits(5, "shell --token-file @shell");
        assertThat(shell.out()).isEqualTo("OK\nOK\n1\n");
        assertThat(shell.err()).contains("user shell may not write", "absent does not exist");
    }

    @Test
    void statusShowsTheSecurityStageAndTheExpiryOfCertificates() {
        assertThat(done("status").out())
                .contains("security stage: require on node 0\n")
                .containsPattern(
                        "first node certificate to expire: \\d{4}-\\d\\d-\\d\\d on node 0 \\(in 364 days\\)\nfirst CA certificate")
                .doesNotContain("plaintext");
    }

    @Test
    void theErrorSaysWhichCredentialsAreMissing() {
        environment.remove("TENURE_KEY");
        assertThat(exits(1, "get a").err()).contains("the certificate needs its key");
        environment.remove("TENURE_CERT");
        assertThat(exits(5, "get a").err()).contains("TENURE_TOKEN_FILE");
        environment.remove("TENURE_CA");
        assertThat(exits(5, "get a").err()).contains("requires TLS", "TENURE_CA");
        assertThat(exits(1, "get a --token-file @any").err()).contains("only with TLS", "--ca");
        assertThat(exits(1, "get a --ca=").err()).contains("--ca is empty");
    }

    @Test
    void anExportOutlastsADeniedReportAndTheRotationOfItsToken(@TempDir Path files, @TempDir Path host)
            throws Exception {
        done("user add host --read site/ --token-out @host");
        done("user add job --write site/ --token-out @job");
        Files.writeString(files.resolve("a"), "2");
        String job = "import --dir " + files + " --prefix site/ --wait-for hosts/ --token-file @job";
        assertThat(exits(5, job).err()).contains("nothing was imported");
        List<String> export = List.of(
                "export",
                "site/",
                "--dir=" + host,
                "--follow",
                "--report=hosts/",
                "--ca=" + cluster.root().ca(),
                "--token-file=" + folder.resolve("host"));
        try (RunningKv exporter = new RunningKv(cluster.addresses(), message -> {}, export)) {
            exporter.awaitMessage("cannot be written for now");
            done("set site/a 1");
            Await.until("the file", () -> Files.exists(host.resolve("a")));
            done("user set host --read site/ --write hosts/");
            done("user set job --write site/ --read hosts/");
            exporter.awaitMessage("is written again");
            Files.writeString(
                    folder.resolve("host"), done("user token add host").out());
            done("user token remove host");
            assertThat(done(job).err()).contains("1 of 1 hosts");
        }
    }

    private KvRun done(String command) {
        return exits(0, command);
    }

    /** {@code @name} stands for a file in the temporary directory. */
    private KvRun exits(int code, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        String[] words = Stream.of(("--timeout 60s " + command).split(" ", -1))
                .map(word ->
                        word.startsWith("@") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new);
        int actual = Kv.run(
                environment,
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                new CommandOutput(out),
                new PrintWriter(err, true),
                words);
        assertThat(actual).as("kv %s: %s", command, err).isEqualTo(code);
        return new KvRun(actual, out.toString(UTF_8), err.toString());
    }
}
