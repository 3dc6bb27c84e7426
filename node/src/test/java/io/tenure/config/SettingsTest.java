package io.tenure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.tenure.protocol.HostPort;
import io.tenure.raft.Parameters;
import io.tenure.raft.Timing;
import io.tenure.raft.lease.ClockDrift;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsTest {
    private static final Path LOCAL = Path.of("..", "deploy", "local");

    @TempDir
    Path directory;

    @Test
    void allButThreeSettingsHaveDefaults() {
        Settings settings = Settings.parse("test.yaml", BadSettings.GOOD);

        assertThat(settings.nodeId()).isZero();
        assertThat(settings.clusterId()).isEqualTo("test");
        assertThat(settings.members())
                .extracting(member -> member.id() + " " + member.peer() + " " + member.client())
                .containsExactly(
                        "0 127.0.0.1:7100 127.0.0.1:7200",
                        "1 127.0.0.1:7101 127.0.0.1:7201",
                        "2 127.0.0.1:7102 127.0.0.1:7202");
        assertThat(settings.peerBind()).isEqualTo(new HostPort("127.0.0.1", 7100));
        assertThat(settings.clientBind()).isEqualTo(new HostPort("127.0.0.1", 7200));
        assertThat(settings.nodeFolder()).isEqualTo("assignment/logs_node_0");
        assertThat(settings.profile()).isEqualTo(Settings.Profile.AUTO);
        assertThat(settings.timing()).isEqualTo(new Settings.Timing(50, 350, 400, 700, false));
        assertThat(settings.strictLease()).isFalse();
        assertThat(settings.clockDriftMax()).isEqualTo(0.1);
        assertThat(settings.threading()).isEqualTo(Settings.Threading.SHARED);
        assertThat(settings.snapshots()).isEqualTo(new SettingsSnapshots(128 << 20, 64 << 20, 64L << 30, true));
        assertThat(settings.scrub()).isEqualTo(new SettingsScrub(30_000, 4 << 20));
        assertThat(settings.dump()).isEqualTo(new Settings.Dump(true, 2000, 64 << 20, 2));
        assertThat(settings.logLevel()).isEqualTo(Settings.LogLevel.INFO);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "heartbeatMillis: 150",
                "leaseMillis: 1200",
                "electionTimeoutMillis: {min: 1400}",
                "strictLease: true"
            })
    void aFileWithItsOwnTimingHasNoFastFailover(String line) {
        assertThat(Settings.parse("test.yaml", BadSettings.GOOD + "profile: geo\n" + line)
                        .timing())
                .isEqualTo(new Settings.Timing(150, 1200, 1400, 2200, false));
    }

    @ParameterizedTest
    @CsvSource({
        "'', AUTO",
        "profile: auto, AUTO",
        "strictLease: true, AUTO",
        "profile: geo, GEO",
        "profile: lan, OTHER",
        "profile: assignment, OTHER",
        "heartbeatMillis: 50, OTHER",
        "leaseMillis: 350, OTHER",
        "'electionTimeoutMillis: {max: 700}', OTHER"
    })
    void onlyAFileWithoutATimingLetsTheNodeChoose(String line, Parameters.TimingMode mode) {
        Settings settings = Settings.parse("test.yaml", BadSettings.GOOD + line);

        assertThat(settings.toParameters().timingMode()).isEqualTo(mode);
    }

    @Test
    void theChosenTimingsAreThoseOfTheProfiles() {
        assertThat(Stream.of("profile: lan", "profile: geo")
                        .map(line -> Settings.parse("test.yaml", BadSettings.GOOD + line)
                                .toParameters()
                                .timing()))
                .containsExactly(Timing.LAN, Timing.GEO);
    }

    @ParameterizedTest
    @CsvSource({
        "'', false, true",
        "profile: lan, false, false",
        "profile: geo, true, true",
        "earlyCommit: true, true, true",
        "earlyCommit: false, false, false",
        "strictLease: true, false, false"
    })
    void earlyCommitFollowsTheTimingUnlessTheFileDecides(String line, boolean onLan, boolean onGeo) {
        assertThat(Settings.parse("test.yaml", BadSettings.GOOD + line).earlyCommit())
                .isEqualTo(new ByTiming<>(onLan, onGeo));
    }

    @Test
    void knowsTheTimingOfEachProfile() {
        Settings geo = Settings.parse("test.yaml", BadSettings.GOOD + "profile: geo\n");
        Settings assignment = Settings.parse("test.yaml", BadSettings.GOOD + "profile: assignment\n");

        assertThat(geo.timing()).isEqualTo(new Settings.Timing(150, 1000, 1400, 2200, true));
        assertThat(geo.strictLease()).isFalse();
        assertThat(geo.summary()).contains("fast failover");
        assertThat(assignment.timing()).isEqualTo(new Settings.Timing(1000, 8000, 5000, 10_000, false));
        assertThat(assignment.strictLease()).isTrue();
    }

    /** In this profile, the heartbeat interval is a quarter of the lease, and at most 1 s. */
    @Test
    void theAssignmentProfileDerivesItsHeartbeatFromTheLease() {
        Settings settings = Settings.parse("test.yaml", BadSettings.GOOD + "profile: assignment\nleaseMillis: 2000\n");

        assertThat(settings.timing().heartbeatMillis()).isEqualTo(500);
    }

    @Test
    void readsEverySetting() {
        Settings settings = Settings.parse("test.yaml", """
                logLevel: debug # in another order, with quotes and comments
                members:
                - client: "[::1]:5"
                  peer: 'node-7.example.org:65535'
                  id: 7
                nodeId: 7      # the only one
                clusterId: "a.b-c_D"
                bindAddress: 0.0.0.0
                dataDir: /var/lib/tenure data
                heartbeatMillis: 20
                leaseMillis: 200
                electionTimeoutMillis: {min: 300, max: 301}
                strictLease: true
                clockDriftMax: 1e-1
                threading: dedicated
                limits:
                  keyBytesMax: 1 KiB
                  valueBytesMax: 1024
                  connectionsMax: 1
                  tunnelsMax: 0
                  clientRingBytes: 1MiB
                  sessionsMax: 2
                  requestWindow: 3
                  outstandingRequestsMax: 5
                  outstandingPerConnectionMax: 4
                  peerQueueBytesMax: 2 MiB
                  batchBytesMax: 8 KiB
                  inflightBytesMax: 16 KiB
                  uncommittedBytesMax: 64 KiB
                  logWindowBytesMax: 1 GiB
                  segmentBytes: 4 KiB
                  diskDeadlineMillis: 100
                  diskReserveBytes: 1 MiB
                  dataBytesMax: 2 MiB
                snapshots: {everyLogBytes: 2 KiB, keepLogBytes: 0, bytesPerSecondMax: 1 MiB}
                scrub: {everyMillis: 7200, bytesPerSecondMax: 64 KiB}
                dump: {enabled: false, dumpLinesPerSecond: 0, fileBytesMax: 4 KiB, filesKept: 0}
                """);

        assertThat(settings.self().client()).isEqualTo(new HostPort("::1", 5));
        assertThat(settings.peerBind()).isEqualTo(new HostPort("0.0.0.0", 65_535));
        assertThat(settings.nodeFolder()).isEqualTo("/var/lib/tenure data/logs_node_7");
        assertThat(settings.limits())
                .isEqualTo(new SettingsLimits(
                        1024, 1024, 1, 0, 1 << 20, 2, 3, 5, 4, 2 << 20, 8192, 16_384, 65_536, 1 << 30, 4096, 100,
                        1 << 20, 2 << 20));
        assertThat(settings.snapshots()).isEqualTo(new SettingsSnapshots(2048, 0, 1 << 20, false));
        assertThat(settings.scrub()).isEqualTo(new SettingsScrub(7200, 64 << 10));
        assertThat(settings.dump()).isEqualTo(new Settings.Dump(false, 0, 4096, 0));
        assertThat(settings.logLevel()).isEqualTo(Settings.LogLevel.DEBUG);
        assertThat(settings.threading()).isEqualTo(Settings.Threading.DEDICATED);
        assertCoreParameters(settings);
    }

    private static void assertCoreParameters(Settings settings) {
        assertThat(settings.toParameters())
                .isEqualTo(new Parameters(
                        7,
                        settings.founding(List.of(7)),
                        new Timing(20_000_000, 200, 300_000_000, 301_000_000),
                        Parameters.TimingMode.OTHER,
                        false,
                        new ClockDrift(0.1),
                        true,
                        false,
                        100_000_000,
                        8192,
                        16_384,
                        65_536,
                        1 << 30,
                        1 << 20,
                        10_000,
                        Parameters.SENT_MAX));
    }

    @Test
    void aBindErrorNamesTheLineOfTheAddress() {
        Settings advertised = Settings.parse("node0.yaml", BadSettings.GOOD);
        Settings bound = Settings.parse("node0.yaml", BadSettings.GOOD + "bindAddress: 0.0.0.0\n");

        assertThat(advertised.notBound(advertised.clientBind(), "the address is in use"))
                .hasMessage("node0.yaml:4: members[0].client: 127.0.0.1:7200 is not allowed: "
                        + "the address is in use; allowed: an address of this machine and a free port");
        assertThat(bound.notBound(bound.peerBind(), "the address is in use"))
                .hasMessage("node0.yaml:7: bindAddress: 0.0.0.0:7100 is not allowed: "
                        + "the address is in use; allowed: an address of this machine and a free port");
    }

    @Test
    void summaryIsShortAndComplete() {
        assertThat(Settings.parse("test.yaml", BadSettings.GOOD).summary().lines())
                .containsExactly(
                        "node 0 of cluster test, members:",
                        "  node 0: peers 127.0.0.1:7100, clients 127.0.0.1:7200",
                        "  node 1: peers 127.0.0.1:7101, clients 127.0.0.1:7201",
                        "  node 2: peers 127.0.0.1:7102, clients 127.0.0.1:7202",
                        "listens on 127.0.0.1:7100 and 127.0.0.1:7200, keeps its data in assignment/logs_node_0",
                        "profile auto: the timing of lan or geo, by the distances between the voters, "
                                + "clock drift up to 0.1, no strictLease",
                        "threading shared, ioThreads " + SettingsIoThreads.defaultCount()
                                + ", log level info, earlyCommit with the timing of geo",
                        "leadership returns to a member near the clients (with the timing of geo) that has been healthy for 10000 ms, and leaves a member with cut or bad links or a slow disk with the timing of geo",
                        "dump.txt with up to 2000 lines per second about entries and"
                                + " requests, rotated at 64 MiB, 2 older files kept",
                        "a snapshot every 128 MiB of log (more with large values), 64 MiB of log kept below it, written and sent at up to 64 GiB "
                                + "per second",
                        "links to members use BBR with the timing of geo, without compression",
                        "consistency check every 3600000 ms",
                        "up to 1 GiB of history kept",
                        "all files verified every 30000 ms at up to 4 MiB per second",
                        "limits: keyBytesMax 4096, valueBytesMax 1536 KiB, connectionsMax 10000, tunnelsMax 2500, "
                                + "clientRingBytes 16 MiB, "
                                + "sessionsMax 10000, requestWindow 4096, outstandingRequestsMax 65536, "
                                + "outstandingPerConnectionMax 8192, peerQueueBytesMax 64 MiB, batchBytesMax 1 MiB, "
                                + "inflightBytesMax 8 MiB, uncommittedBytesMax 64 MiB, logWindowBytesMax 16 MiB, "
                                + "segmentBytes 64 MiB, diskDeadlineMillis 3000, diskReserveBytes 64 MiB");
    }

    /** The defaults must be consistent with each other for every profile and clock drift. */
    @ParameterizedTest
    @ValueSource(strings = {"lan", "geo", "assignment"})
    void everyProfileIsValidWithAnyAllowedClockDrift(String profile) {
        for (String drift : List.of("0", "0.01", "0.1", "0.2")) {
            Settings settings = Settings.parse(
                    "test.yaml", BadSettings.GOOD + "profile: " + profile + "\nclockDriftMax: " + drift + "\n");
            Parameters parameters = settings.toParameters();
            assertThat(parameters.clockDrift().trustedNanos(parameters.timing().leaseMillis()))
                    .isGreaterThanOrEqualTo(2 * parameters.timing().heartbeatNanos());
        }
    }

    @Test
    void thePreferredRegionOutranksAnyLeaderPriority() {
        String members = BadSettings.GOOD
                .replace("{id: 0, ", "{id: 0, priority: 100, region: eu, ")
                .replace("{id: 1, ", "{id: 1, region: us, ")
                .replace("{id: 2, ", "{id: 2, region: us, priority: 1, ");
        Settings settings = Settings.parse("test.yaml", members + "profile: lan\nplacement: {preferredRegion: us}\n");

        assertThat(settings.members().stream()
                        .map(member -> settings.placement().rank(member.region(), member.priority())))
                .containsExactly(100, 101, 102);
        assertThat(settings.summary())
                .contains("  node 0 (eu): peers 127.0.0.1:7100, clients 127.0.0.1:7200, priority 100\n")
                .contains("\nleadership returns to a member in us that has been healthy for 10000 ms\n");
    }

    @Test
    void raisingTheValueSizeLimitToItsMaximumNeedsNoOtherSetting() {
        Settings settings = Settings.parse("test.yaml", BadSettings.GOOD + "limits: {valueBytesMax: 8 MiB}\n");

        assertThat(settings.limits().valueBytesMax()).isEqualTo(8 << 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void localClusterIsSetUpAsDocumented(int id) {
        Settings settings = Settings.load(LOCAL.resolve("node" + id + ".yaml"));

        assertThat(settings.nodeId()).isEqualTo(id);
        assertThat(settings.members()).hasSize(3);
        for (Settings.Member member : settings.members()) {
            assertThat(member.peer()).isEqualTo(new HostPort("127.0.0.1", 7100 + member.id()));
            assertThat(member.client()).isEqualTo(new HostPort("127.0.0.1", 7200 + member.id()));
        }
        assertThat(settings.nodeFolder()).isEqualTo("assignment/logs_node_" + id);
        assertThat(settings.profile()).isEqualTo(Settings.Profile.AUTO);
    }

    /**
     * The example's commented-out lines claim to show the defaults of lan, so uncommenting them must only select that.
     */
    @Test
    void theExampleSettingsFileShowsTheRealDefaults() throws IOException {
        String text = Files.readString(LOCAL.resolve("node0.yaml"));
        List<String> placement = List.of("settleMillis", "byHealth"); // The other two have no default value.
        List<String> keys = Stream.of(
                        SettingsKeys.TOP,
                        SettingsKeys.LIMITS,
                        SettingsKeys.SNAPSHOTS,
                        SettingsKeys.CHECK,
                        SettingsKeys.HISTORY,
                        SettingsKeys.LINKS,
                        placement,
                        SettingsKeys.DUMP)
                .flatMap(List::stream)
                .toList();
        String spelledOut = Pattern.compile("(?m)^# (?= *(?:" + String.join("|", keys) + "):)")
                .matcher(text)
                .replaceAll("");

        Settings implicit = Settings.parse("node0.yaml", text + "profile: lan\n");
        Settings explicit = Settings.parse("node0.yaml", spelledOut);

        assertThat(explicit.summary()).isEqualTo(implicit.summary());
        for (String key : keys) {
            assertThat(spelledOut).containsPattern("(?m)^ *" + key + ":");
        }
    }

    @Test
    void theExampleSettingsFileShowsTheRealSecurityDefaults() throws IOException {
        String text = Files.readString(LOCAL.resolve("node0.yaml"));
        String least = "security: {ca: ca.pem, certificate: node0.pem, key: node0.key}\n";

        assertThat(Settings.parse("node0.yaml", text.replace("#   > ", "")).security())
                .isEqualTo(Settings.parse("node0.yaml", text + least).security());
        assertThat(text)
                .contains(SettingsKeys.SECURITY.stream()
                        .map(key -> ">   " + key + ":")
                        .toList());
    }

    @Test
    void onlyTheTimingOfGeoPlacesTheLeaderByHealth() {
        assertThat(Stream.of("", "profile: geo", "profile: geo\nplacement: {byHealth: false}")
                        .map(lines -> Settings.parse("test.yaml", BadSettings.GOOD + lines)
                                .placement()
                                .byHealth()))
                .containsExactly(new ByTiming<>(false, true), ByTiming.always(true), ByTiming.always(false));
    }

    @Test
    void theGeoProfileUsesBbrCongestionControlUnlessItIsDisabled() {
        String geo = BadSettings.GOOD + "profile: geo\n";
        assertThat(Settings.parse("test.yaml", geo).links())
                .isEqualTo(new SettingsLinks(ByTiming.always(SettingsLinks.CongestionControl.BBR), false));
        assertThat(Settings.parse("test.yaml", geo + "links: {congestionControl: system, compress: true}")
                        .links())
                .isEqualTo(new SettingsLinks(ByTiming.always(SettingsLinks.CongestionControl.SYSTEM), true));
    }

    @Test
    void fileMayBeginWithAByteOrderMark() throws IOException {
        Path file = directory.resolve("bom.yaml");
        Files.writeString(file, "\uFEFF" + BadSettings.GOOD);

        assertThat(Settings.load(file).clusterId()).isEqualTo("test");
    }

    @Test
    void refusesAnEndlessFile() {
        Path endless = Path.of("/dev/zero");
        assumeThat(endless).exists();
        assertRefused(endless, "/dev/zero: is too large; allowed: a settings file of up to 256 KiB");
    }

    @Test
    void refusesMissingOversizedAndNonUtf8Files() throws IOException {
        Path missing = directory.resolve("missing.yaml");
        assertRefused(missing, missing + ": no such file; allowed: a settings file");
        assertRefused(directory, directory + ": is a directory; allowed: a settings file");

        Path huge = directory.resolve("huge.yaml");
        Files.write(huge, new byte[300_000]);
        assertRefused(huge, huge + ": has 300000 bytes; allowed: a settings file of up to 256 KiB");

        Path latin = directory.resolve("latin.yaml");
        Files.write(latin, new byte[] {'a', ':', ' ', 'b', '\n', 'c', ':', ' ', (byte) 0xE9, '\n'});
        assertRefused(
                latin,
                latin + ":2: the text is not UTF-8; allowed: a file that is saved as UTF-8, also in its comments");

        Path cut = directory.resolve("cut.yaml");
        Files.write(cut, new byte[] {'a', ':', ' ', (byte) 0xC3});
        assertRefused(
                cut, cut + ":1: the text is not UTF-8; allowed: a file that is saved as UTF-8, also in its comments");

        Path good = directory.resolve("good.yaml");
        Files.writeString(good, BadSettings.GOOD);
        assertThat(Settings.load(good).nodeId()).isZero();
    }

    private static void assertRefused(Path file, String message) {
        assertThatThrownBy(() -> Settings.load(file))
                .isInstanceOf(SettingsException.class)
                .hasMessage(message);
    }
}
