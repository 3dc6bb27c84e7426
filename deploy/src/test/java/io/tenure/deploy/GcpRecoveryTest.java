package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which resources deploy/gcp/cluster.sh treats as its own, what it saves, and how it recovers. No node runs. */
@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
final class GcpRecoveryTest {
    private static final String MAKE = "gcp make --regions us-east1";
    private static final String SAVED_BY_PREVIOUS_VERSION =
            "edit 's/^profile .*/profile geo/; s/^early_commit .*/early_commit default/' tenure-gcp/cluster; ";
    private static final String FUNCTIONS = """
            set -e; mkdir -p now; cd now; export GCLOUD_STANDIN="$PWD"; echo p-12345 > project; : >> things
            gcp() { ../deploy/gcp/cluster.sh "$@"; }
            edit() { sed -E "$1" "$2" > edited; mv edited "$2"; }
            """;
    private static final String COMPANY = """
            networks global prod
            subnets us-east1 prod-us-east1 network=prod range=10.1.0.0/16
            routers us-east1 prod-us-east1 network=prod
            firewall-rules global web network=prod
            """;

    @TempDir
    Path scratch;

    /** In this copy of the scripts, every machine is ready, and the ssh script only prints its arguments. */
    @BeforeEach
    void copyScripts() throws Exception {
        good("""
                mkdir ../deploy; cd ../deploy; cp -R "$repo"/deploy/{gcp,ssh,local,lib} .
                printf '#!/bin/sh\\necho ready "$@"\\n' > ssh/cluster.sh; cp ssh/cluster.sh gcp/test/ssh
                """);
    }

    @ParameterizedTest
    @CsvSource({"true, make --regions us-east1", MAKE + ", replace-node 0 1 --yes", MAKE + ", delete --yes"})
    @Tag("long")
    void afterAFailureAtAnyGcloudCallARerunSucceedsAndDeleteLeavesNoResources(String before, String command)
            throws Exception {
        good(before + "; : > calls; cp -R . ../before; gcp " + command);
        String complete = state();
        long calls = read("calls").lines().count();
        Set<String> recovered = new HashSet<>();
        // Inject no fault into the first gcloud call of "make", which only reads gcloud's configuration.
        for (int call = command.startsWith("make") ? 2 : 1; call <= calls; call++) {
            for (String fault : List.of(Integer.toString(call), call + ":$$")) {
                // The pipe stays open until all children of a killed script have ended.
                refused("""
                        rm -r ./*; cp -R ../before/. .; set -o pipefail
                        sh -c 'GCLOUD_STANDIN_AT=%s exec ../deploy/gcp/cluster.sh %s' 2>&1 | cat
                        """.formatted(fault, command));
                if (fault.endsWith("$$")) {
                    assertThat(read("calls")).as("the calls of a killed script").hasLineCount(call);
                }
                if (recovered.add(state())) {
                    good("rm -rf ../broken; cp -R . ../broken; gcp " + command);
                    assertThat(state()).as("a repeat after call %s", fault).isEqualTo(complete);
                    if (!command.startsWith("delete")) {
                        good("rm -r ./*; cp -R ../broken/. .; gcp delete --yes");
                    }
                    assertThat(state()).as("delete after call %s", fault).isEmpty();
                }
            }
        }
        assertThat(recovered).hasSizeGreaterThan(5);
    }

    @Test
    void aNetworkWithTheSameNameIsUsedOnlyOnRequestAndNeverDeleted() throws Exception {
        Files.writeString(scratch.resolve("now/things"), COMPANY);
        good("gcp delete --name prod --yes; gcp delete --name prod --yes --adopt");
        assertThat(state()).isEqualTo(COMPANY);
        assertThat(refused(MAKE + " --name prod")).contains("--network prod");
        assertThat(refused("gcp make --network prod")).contains("has no subnet in europe-west1");
        assertThat(refused(MAKE + " --network prod --subnets a")).contains("in us-east1: prod-us-east1");
        assertThat(state()).isEqualTo(COMPANY);

        good(MAKE + " --name prod --network prod --image-project company --image hardened");
        good("gcp replace-node 0 1 --yes");
        assertThat(read("calls")).containsPattern("create prod-1 .*--image=hardened --image-project=company ");
        assertThat(read("calls")).containsPattern("--tags=prod-[0-9a-f]{12} ").doesNotContain("tags=prod ");
        good("rm -r tenure-gcp; gcp make --name prod --adopt; gcp delete --yes");
        assertThat(state()).isEqualTo(COMPANY);
    }

    @Test
    void managingAClusterFromAnotherStateDirectoryRequiresTheAdoptOption() throws Exception {
        good(MAKE + " --user ada --base-port 9000 --http --etcd --disk-size 50");
        good("gcp replace-node 0 4 --zones us-west1-a --yes");
        String things = read("things");
        String key = read("tenure-4.ssh-keys");
        assertThat(refused(MAKE + " --state other")).contains("--adopt");
        assertThat(refused("gcp delete --yes --state other")).contains("--adopt");
        assertThat(read("tenure-4.ssh-keys")).isEqualTo(key);

        refused("GCLOUD_STANDIN_FAIL='compute instances add-metadata' gcp make --adopt --state other");
        good("gcp make --adopt --state other");
        assertThat(read("things")).isEqualTo(things);
        assertThat(read("tenure-4.ssh-keys")).isEqualTo("ada:" + read("other/id.pub"));
        assertThat(read("other/inventory")).endsWith("\n4 us-west1 10.70.1.2 tenure-4\n");
        good("gcp add-node 5 --regions europe-west1 --state other");
        assertThat(read("things")).containsPattern("tenure-5-data .* sizeGb=50 ");
        good("gcp delete --yes --adopt --state third");
        assertThat(read("things")).isEmpty();
    }

    @Test
    void deleteKeepsForeignResourcesAndTheirNetwork() throws Exception {
        String added = "firewall-rules global web network=tenure\ndisks us-east1-b copy labels=tenure=tenure\n";
        good(MAKE + "; printf '" + added + "' >> things; gcp replace-node 0 1 --yes");
        Shell deleted = run("gcp delete --yes");
        assertThat(deleted.output()).contains("remains, because this script did not create: web");
        assertThat(deleted.exitCode()).isOne();
        assertThat(read("things"))
                .startsWith("networks global tenure")
                .endsWith(added)
                .hasLineCount(3);
    }

    @Test
    void aMachineMovesOutOfAFullZoneOnlyWhileItsDiskIsBlank() throws Exception {
        String full =
                "GCLOUD_STANDIN_FAIL='compute instances create' GCLOUD_STANDIN_ERROR=ZONE_RESOURCE_POOL_EXHAUSTED ";
        assertThat(refused(full + MAKE)).containsSubsequence("other --zones", "are billed", "tenure-0-data", "delete");
        good("for command in deploy delete; do gcp $command --dry-run --zones us-east1-c; done");
        good("gcp make --zones us-east1-c");
        assertThat(read("tenure-gcp/startup-script")).contains("\ndisk_is_new=yes\n");
        assertThat(refused(full + "gcp add-node 1 --zones us-east1-b")).contains("tenure-1-data", "remove-node 1");
        good("gcp add-node 1 --zones us-east1-d");
        assertThat(read("things")).doesNotContain("us-east1-b");

        assertThat(refused("edit /^instances/d things; gcp make --zones us-east1-b,us-east1-d"))
                .contains("use add-node");
        good("gcp make");
        assertThat(read("tenure-gcp/startup-script")).contains("\ndisk_is_new=no\n");
    }

    @Test
    void aNodeIsReplacedWhileItsZoneIsDown() throws Exception {
        good(MAKE);
        String down = "GCLOUD_STANDIN_DOWN=us-east1-b gcp ";
        assertThat(refused(down + "delete --yes")).contains("could not list");
        assertThat(refused(down + "replace-node 0 1 --yes")).contains("use other --zones");
        assertThat(refused(down + "replace-node 0 1 --yes --zones us-east1-c"))
                .contains("ready replace-node 0 1 ", "is complete", "may still be billed: tenure-0.");
        assertThat(good(down + "make")).doesNotContain("tenure-0");
        good("gcp replace-node 0 1 --yes");
        assertThat(read("things")).doesNotContain("tenure-0");
    }

    @ParameterizedTest
    @CsvSource({
        "compute, Compute Engine API has not been used in project, gcloud services enable compute.googleapis.com",
        "compute instances create, Constraint constraints/compute.requireOsLogin violated, forbids the ssh key",
    })
    void anErrorGetsTheAdviceForItsCause(String call, String error, String advice) throws Exception {
        assertThat(refused("GCLOUD_STANDIN_FAIL='%s' GCLOUD_STANDIN_ERROR='%s' %s".formatted(call, error, MAKE)))
                .contains(error, advice)
                .doesNotContain("machine-types list");
    }

    @Test
    void theTimingAndEarlyCommitAreLeftToTheClusterUnlessAChoiceIsSaved() throws Exception {
        good(MAKE + ",us-west1; cp tenure-gcp/cluster new");
        Map<String, String> layouts = Map.of(
                "gcp deploy",
                "auto",
                "gcp deploy --early-commit",
                "auto --early-commit",
                "gcp deploy --no-early-commit",
                "auto --no-early-commit",
                SAVED_BY_PREVIOUS_VERSION + "gcp deploy",
                "geo",
                "gcp deploy > /dev/null; " + SAVED_BY_PREVIOUS_VERSION + "gcp deploy",
                "geo --early-commit");
        for (Map.Entry<String, String> layout : layouts.entrySet()) {
            assertThat(good("cp new tenure-gcp/cluster; " + layout.getKey() + " > /dev/null; gcp deploy"))
                    .as(layout.getKey())
                    .contains("--profile " + layout.getValue() + " --certs");
        }
    }

    @Test
    void anOldStateDirectoryIsReadUnlessItsResourcesLackTheMark() throws Exception {
        good(MAKE + "; printf 'unmarked no\\ndeleting no\\ndata_format 5\\n' >> tenure-gcp/cluster");
        assertThat(good("gcp deploy")).doesNotContain("format");

        assertThat(refused("edit 's/^unmarked no/unmarked yes/' tenure-gcp/cluster; gcp delete --yes"))
                .contains("the script of version 0.10.0");
    }

    @Test
    void thePreallocatedLogIsOffUnlessAskedForAndThenRemembered() throws Exception {
        assertThat(good(MAKE + "; gcp deploy")).doesNotContain("preallocate");
        good("gcp deploy --preallocate-log");
        assertThat(good("gcp deploy")).contains(" --preallocate-log ");
        assertThat(good("gcp deploy --no-preallocate-log; gcp deploy")).doesNotContain(" --preallocate-log ");
    }

    @Test
    void machinesMigrateOnlyWhileTheNodesHaveQuorumReads() throws Exception {
        assertThat(good(MAKE + "; gcp deploy")).doesNotContain("quorum-reads");
        for (String command : new String[] {"make", "upgrade", "replace-node 0 1 --yes", "recover --cluster-id b"}) {
            assertThat(refused("gcp " + command + " --quorum-reads")).contains("give the option to deploy");
        }
        good("gcp deploy --quorum-reads");
        assertThat(read("things")).contains("=TERMINATE").doesNotContain("=MIGRATE");
        assertThat(good("gcp add-node 1 --regions us-east1")).contains(" --quorum-reads ");

        assertThat(refused("gcp deploy --no-quorum-reads"))
                .contains("set-scheduling tenure-1 --zone=us-east1-b")
                .doesNotContain("tenure-0");
        assertThat(good("edit s/=MIGRATE/=TERMINATE/ things; gcp deploy --no-quorum-reads"))
                .contains(" --no-quorum-reads ");
        assertThat(good("gcp deploy")).doesNotContain("quorum-reads");
    }

    @Test
    void e2MachinesKeepQuorumReadsThroughAnAdoptionAndARecovery() throws Exception {
        good(MAKE + " --quorum-reads --machine-type e2-medium");
        assertThat(refused("gcp make --no-quorum-reads")).contains("tenure-0 is an E2 machine");
        assertThat(refused("rm -r tenure-gcp; gcp make --adopt --no-quorum-reads"))
                .contains("tenure-0 is an E2 machine");
        assertThat(good("gcp make --adopt; gcp deploy")).contains(" --quorum-reads ");
        assertThat(good("echo b > tenure-gcp/replacements; gcp recover --cluster-id b"))
                .contains(" --quorum-reads ");
    }

    @Test
    void aRecoveryStopsIfAMemberNamesALeaderThatKvCannotReach() throws Exception {
        good(MAKE + """
                ; gcp deploy
                echo 'case "$*" in *health*) exit 2 ;; *status*) cat table ;; esac' >> ../deploy/ssh/cluster.sh
                echo '0  a:1  FOLLOWER  7  2  -' > table
                """);
        assertThat(refused("gcp recover --cluster-id b")).contains("has a leader, so it needs no recovery");
        good("echo '0  a:1  FOLLOWER  7  -  -' > table; gcp recover --cluster-id b");
    }

    @Test
    void aFailedCommandSavesOnlyTheOptionsThatWereInstalledOnAVm() throws Exception {
        good(MAKE + """
                ; echo tenure-backup 1 old > b
                echo 'case "$*" in *--dry-run) ;; *) echo yes > "${TENURE_CONSENT_FILE:-unused}"; exit 1 ;; esac' >> ../deploy/ssh/cluster.sh
                echo 'cat installed' >> ../deploy/gcp/test/ssh; touch installed
                """);
        refused("gcp deploy --restore b --http");
        assertThat(read("tenure-gcp/cluster")).contains("deployed no\n", "cluster_id \n");

        refused("echo 'clusterId: tenure' > installed; gcp deploy");
        refused("gcp deploy --restore b --cluster-id second");
        refused("gcp deploy --preallocate-log");
        refused("gcp deploy --quorum-reads");
        refused("gcp add-node 1 --regions us-east1 --early-commit --profile lan");
        assertThat(read("tenure-gcp/cluster").lines())
                .contains(
                        "deployed yes",
                        "cluster_id ",
                        "preallocate_log no",
                        "early_commit no",
                        "quorum_reads no",
                        "profile auto");
    }

    @Test
    void deletingAClusterFromAnOutdatedStateDirectoryRequiresTheAdoptOption() throws Exception {
        good(MAKE + "; edit 's/^mark .*/mark 0a/' tenure-gcp/cluster; cp -R tenure-gcp copy");
        assertThat(good("gcp delete --yes --state copy")).contains("another cluster tenure remains");
        good("gcp delete --yes --adopt");
        assertThat(state()).isEmpty();
    }

    @Test
    void copiedResourcesWithTheSameDescriptionAreNotDeleted() throws Exception {
        String copies = good(MAKE + " > log; sed -E 's/([ =])tenure([- ])/\\1copy\\2/g; s/=tenure$/=copy/' things"
                + " | grep description= > copies; tee -a things < copies");
        good("gcp delete --yes");
        assertThat(read("things")).hasLineCount(5).isEqualTo(copies);
    }

    /** Returns the fake cloud's resources and the script's saved state, with the random ID masked. */
    private String state() throws Exception {
        return (read("things") + read("tenure-gcp/cluster") + read("tenure-gcp/inventory"))
                .replaceAll("[0-9a-f]{12}", "ID");
    }

    private String read(String name) throws Exception {
        Path file = scratch.resolve("now").resolve(name);
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private String good(String line) throws Exception {
        Shell shell = run(line);
        assertThat(shell.exitCode()).as("%s%n%s", line, shell.output()).isZero();
        return shell.output();
    }

    private String refused(String line) throws Exception {
        Shell shell = run(line);
        assertThat(shell.exitCode()).as("%s%n%s", line, shell.output()).isNotZero();
        return shell.output();
    }

    private Shell run(String line) throws Exception {
        return Shell.bash(
                scratch, Map.of("PATH", scratch.resolve("deploy/gcp/test").toString()), FUNCTIONS + line);
    }
}
