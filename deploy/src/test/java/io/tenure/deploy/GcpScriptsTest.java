package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the gcloud calls of deploy/gcp/cluster.sh, with a fake gcloud that rejects unknown calls. */
@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
final class GcpScriptsTest {
    private static final String SCRIPT = "deploy/gcp/cluster.sh";
    private static final String GCLOUD = "\"$repo\"/deploy/gcp/test/gcloud";

    /** A dummy ssh host key. */
    private static final String KEY = "AAAAC3NzaC1lZDI1NTE5AAAAI" + "A".repeat(43);

    @TempDir
    Path scratch;

    @Test
    void rerunningTheMakeCommandCreatesNoNewResources() throws Exception {
        good("make --project p-12345 --regions gcp5");
        List<String> things = things();
        assertThat(things).filteredOn(thing -> thing.startsWith("instances ")).hasSize(5);
        assertThat(things)
                .filteredOn(thing -> thing.startsWith("firewall-rules "))
                .containsExactlyInAnyOrder(
                        "firewall-rules global tenure-cluster network=tenure from=tenure to=tenure"
                                + " rules=tcp:7100-7104,tcp:7200-7204 ranges=",
                        "firewall-rules global tenure-ssh network=tenure from= to=tenure rules=tcp:22"
                                + " ranges=35.235.240.0/20");
        assertThat(calls("instances create")).hasSize(5).allMatch(call -> call.contains(" --no-address "));
        assertThat(Files.readAllLines(scratch.resolve("tenure-gcp/inventory")))
                .last()
                .isEqualTo("4 asia-northeast1 10.70.4.2 tenure-4");

        good("make");
        assertThat(things()).isEqualTo(things);
        assertThat(calls("create")).hasSize(5 * 5 + 3);
    }

    @Test
    void aDryRunPrintsTheGcloudCommandsOfARealRun() throws Exception {
        String printed = good("make --dry-run --project p-12345 --zones us-east1-c,us-east1-d,europe-west4-a");
        assertThat(scratch.resolve("calls")).doesNotExist();
        assertThat(scratch.resolve("tenure-gcp")).doesNotExist();
        good("make --project p-12345 --zones us-east1-c,us-east1-d,europe-west4-a");
        assertThat(gcloud(printed)).isEqualTo(withoutMarks(Files.readString(scratch.resolve("calls"))));

        Files.delete(scratch.resolve("calls"));
        List<String> things = things();
        List<String> deletes = gcloud(good("delete --dry-run"));
        assertThat(scratch.resolve("calls")).doesNotExist();
        assertThat(things()).isEqualTo(things);
        good("delete --yes");
        assertThat(Files.readAllLines(scratch.resolve("calls"))).containsExactlyInAnyOrderElementsOf(deletes);
    }

    @Test
    void theFirewallFollowsTheOptionsForPorts() throws Exception {
        String always = "from=tenure to=tenure rules=tcp:7100-7100,tcp:7200-7200";
        good("make --project p-12345 --regions us-east1 --redis");
        assertThat(things()).anyMatch(thing -> thing.endsWith(always + ",tcp:7260-7260,tcp:7270-7270 ranges="));
        assertThat(good("deploy --dry-run --http --insecure"))
                .contains("tcp:7270-7270,tcp:7280-7280 --project", "have no passwords");
        good("make --no-redis --http --etcd");
        good("make");
        assertThat(things()).anyMatch(thing -> thing.endsWith(always + ",tcp:7280-7280,tcp:7290-7290 ranges="));
        good("make --no-etcd");
        good("make");
        assertThat(things()).anyMatch(thing -> thing.endsWith(always + ",tcp:7280-7280 ranges="));
    }

    @Test
    void anUpgradeChangesNoSettingsAndCanLeaveOutALostMachine() throws Exception {
        assertThat(good("upgrade --dry-run --without 1"))
                .containsSubsequence("node.sh leader ", "node.sh upgrade 0", "node.sh leader ", "node.sh upgrade 2")
                .doesNotContain("tenure-1");
        Shell refused = run("upgrade --dry-run --profile lan", "");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).endsWith("to change --profile, use deploy\n");
    }

    /** The fake VMs never become ready, so each resize times out while it waits for its new VM. */
    @Test
    void rerunningAnInterruptedResizeCreatesNoDuplicateVms() throws Exception {
        good("make --project p-12345 --regions us-east1,europe-west1");
        assertThat(run("add-node 5 --regions us-west1 --wait 1", "compute instances create")
                        .exitCode())
                .isEqualTo(1);
        assertThat(run("add-node 5 --wait 1", "").output()).contains("tenure-5 is not ready after 1 s");
        List<String> things = things();
        assertThat(String.join("\n", things))
                .contains("instances us-west1-b tenure-5 ", "range=10.70.2.0/24", "rules=tcp:7100-7105,tcp:7200-7205 ");
        assertThat(good("make")).contains("\n5 us-west1 10.70.2.2 tenure-5\n");
        assertThat(good("replace-node 1 6 --dry-run"))
                .containsSubsequence(
                        "instances create tenure-6 --zone=europe-west1-b",
                        "node.sh deploy 6",
                        "members replace 1 6",
                        "instances delete tenure-1 ",
                        "disks delete tenure-1-data ");
        Map<String, String> refusals = Map.of(
                "add-node 4 --regions us-west1", "choose 6 or higher",
                "add-node 6", "add-node needs a location for each new machine",
                "add-node 6 7 --zones us-west1-a", "one location for each new node",
                "add-node 5 --zones us-west1-a", "tenure-5 already exists in us-west1-b",
                "replace-node 3 6 --yes", "there is no node 3 to replace",
                "replace-node 1 6", "nothing was changed",
                "remove-node 1 --yes", "the cluster did not list its members",
                "make --regions gcp5", "To change them, use add-node");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            Shell refused = run(refusal.getKey(), "");
            assertThat(refused.exitCode()).as(refusal.getKey()).isEqualTo(1);
            assertThat(refused.output()).contains(refusal.getValue());
        }
        assertThat(things()).isEqualTo(things);
    }

    @Test
    void aNewClusterIsDeployedWithCertificates() throws Exception {
        good("make --project p-12345 --regions us-east1,europe-west1");
        assertThat(good("deploy --dry-run"))
                .containsSubsequence(
                        " certs --out tenure-gcp/certs --realm tenure --nodes 10.70.0.2,10.70.1.2\n",
                        "tar -chf - -C tenure-gcp/certs ca.pem 10.70.1.2.pem 10.70.1.2.key | ssh ",
                        "node.sh --certs root status ")
                .doesNotContain("warning", "ca.key");
        assertThat(scratch.resolve("tenure-gcp/certs")).doesNotExist();
    }

    @Test
    void theInsecureOptionOfMakeIsRemembered() throws Exception {
        good("make --project p-12345 --regions us-east1 --insecure");
        assertThat(good("deploy --dry-run")).contains("have no passwords").doesNotContain("--certs");
        assertThat(good("deploy --dry-run --secure")).contains("--certs root");
    }

    @Test
    void renewingCertificatesFirstUpdatesTheScriptsOnTheHosts() throws Exception {
        assertThat(good("renew-certs --dry-run")).containsSubsequence("-C the-scripts ", " --renew", " renew 0");
    }

    @Test
    void armMachinesGetAnArmImage() throws Exception {
        assertThat(run("make --project p-12345 --machine-type t2a-standard-2", "")
                        .output())
                .contains("Choose --zones from: gcloud compute machine-types list --filter=name=t2a-standard-2");
        good("make --project p-12345 --machine-type t2a-standard-2 --zones us-central1-a");
        assertThat(calls("instances create")).singleElement().asString().contains(" --image-family=debian-13-arm64 ");
    }

    @Test
    void aDryRunOfDeployNeedsNoMachines() throws Exception {
        Shell shown = run("deploy --dry-run --insecure --regions us-east1,europe-west1", "");
        assertThat(shown.exitCode()).as(shown.output()).isZero();
        assertThat(shown.output())
                .contains("tenure-0 'sh -c '", "tenure-1 'bash tenure/node.sh deploy 1 auto'")
                .contains("node.sh status 10.70.0.2:7200,10.70.1.2:7201 90");
        assertThat(scratch.resolve("calls")).doesNotExist();
        assertThat(run("deploy --dry-run --settings nowhere.yaml", "").output())
                .contains("there is no file nowhere.yaml");
    }

    @Test
    void rerunningAFailedMakeCommandCreatesTheRemainingResources() throws Exception {
        run(
                "make --project p-12345 --machine-type n2-standard-8 --disk-size 50",
                "compute routers nats create tenure-europe-west1");
        good("make");
        assertThat(calls("instances create"))
                .hasSize(3)
                .allMatch(call -> call.contains(" --machine-type=n2-standard-8 "));
        assertThat(calls("disks create")).hasSize(3).allMatch(call -> call.contains(" --size=50GB "));
        List<String> things = things();
        Files.delete(scratch.resolve("tenure-gcp/id"));
        good("make");
        assertThat(calls("instances add-metadata")).as("a lost key is replaced").hasSize(3);
        assertThat(things()).isEqualTo(things);
        assertThat(things).filteredOn(thing -> thing.startsWith("nats ")).hasSize(3);
    }

    @Test
    void aFailedDeleteCanBeRepeated() throws Exception {
        good("make --project p-12345");
        good("make --project p-12345 --name other --state other");
        List<String> others =
                things().stream().filter(thing -> thing.contains("other")).toList();
        Shell failed = run("delete --yes", "compute instances delete tenure-1");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.output())
                .contains("some resources still exist; run delete again")
                .contains("\n  gcloud compute instances delete tenure-1 --zone=europe-west1-b\n");
        assertThat(things()).filteredOn(thing -> !thing.contains("other")).isNotEmpty();
        good("delete --yes");
        assertThat(things()).as("another cluster in the project").isEqualTo(others);
    }

    @Test
    void nothingIsDeletedWithoutConfirmation() throws Exception {
        good("make --project p-12345");
        List<String> things = things();
        Shell asked = run("delete", "");
        assertThat(asked.exitCode()).isEqualTo(1);
        assertThat(asked.output())
                .contains("In project p-12345, of cluster tenure:", "instances  tenure-0")
                .endsWith(SCRIPT + ": nothing was deleted\n");
        assertThat(things()).isEqualTo(things);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "fly: the command must be make, deploy, upgrade, check, start, stop, delete, kv, renew-certs, schedule-backups, recover, add-node, remove-node or replace-node, not 'fly'",
                "make --disk-size: --disk-size needs a value",
                "make --disk-size 5: --disk-size must be a number from 10 to 65536, not '5'",
                "make --regions mars: 'mars' is neither a region such as us-east1 nor one of gcp3, gcp3us, gcp5",
                "make --name X: --name must be up to 20 lowercase letters, digits and dashes, not 'X'",
                "make --project 1: '1' is not a valid project ID",
                "make --regions gcp3 --zones us-east1-b: use --regions or --zones, not both",
                "start --redis: only make and deploy open and close the Redis, HTTP and etcd ports",
                "add-node 3 --secure: add-node cannot secure a cluster, and there are no certificates in tenure-gcp/certs."
                        + " Run deploy --secure first.",
                "check -- status: only the command kv takes arguments after --",
                "make --fast: unknown argument: --fast",
                "make: no project is selected; use --project ID, or run gcloud config set project ID",
                "make --project p-12345 --machine-type e2-medium: machine type e2-medium: E2 machines cannot be stopped for maintenance"
                        + " of their host, only migrated, which stops the clock that leases depend on; use --quorum-reads, or choose another with"
                        + " --machine-type, such as n2d-standard-2",
                "make --project p-12345 --machine-type n4-standard-2: machine type n4-standard-2 does not support persistent disks, on"
                        + " which the data is stored; choose another with --machine-type, such as n2d-standard-2",
                "make --project p-12345 --machine-type a4x-highgpu-4g: machine type a4x-highgpu-4g does not support persistent disks, on"
                        + " which the data is stored; choose another with --machine-type, such as n2d-standard-2",
                "deploy --adopt: --adopt is only for make, delete",
                "make --subnets a: --subnets needs --network",
                "make --adopt --project p-12345: project p-12345 has no cluster tenure to adopt",
                "make --project p-12345 --machine-type f1-micro: machine type f1-micro has 614 MiB of memory; a node and its"
                        + " operating system need at least 1024 MiB",
                "check: there is no tenure-gcp/inventory; run " + SCRIPT + " make first"
            })
    void badInputIsExplainedAndCreatesNothing(String inputAndAnswer) throws Exception {
        String[] parts = inputAndAnswer.split(": ", 2);
        Shell shell = run(parts[0], "");
        assertThat(shell.exitCode()).isEqualTo(1);
        assertThat(shell.output()).endsWith(SCRIPT + ": " + parts[1] + "\n");
        assertThat(Files.exists(scratch.resolve("things")) ? things() : List.of())
                .as("created resources")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "compute instances reboot a --zone=us-east1-b --project=p-12345: 2: Invalid choice",
                "compute networks create a --subnet-mode=custom --fast --project=p-12345: 2: unrecognized arguments: --fast",
                "compute networks create a --subnet-mode=custm --project=p-12345: 2: argument --subnet-mode: invalid value",
                "compute networks create a --subnet-mode=custom: 2: argument --project: must be specified",
                "compute networks create a --project=p-12345: 2: argument --subnet-mode: must be specified",
                "compute networks create A --subnet-mode=custom --project=p-12345: 2: Invalid value for the name",
                "compute networks create a b --subnet-mode=custom --project=p-12345: 2: unrecognized arguments",
                "compute disks create a --zone=us-east1 --type=pd-ssd --size=9GB --project=p-12345: 2: argument --zone",
                "compute networks delete a --project=p-12345: 1: The resource 'networks/global/a' was not found",
                "compute routers create a --network=b --region=us-east1 --project=p-12345: 1: The resource 'networks/global/b'"
            })
    void theFakeGcloudRejectsInvalidCalls(String callAndAnswer) throws Exception {
        String[] parts = callAndAnswer.split(": ", 3);
        Shell shell = bash(GCLOUD + " " + parts[0], "");
        assertThat(shell.exitCode()).as(shell.output()).isEqualTo(Integer.parseInt(parts[1]));
        assertThat(shell.output()).startsWith("ERROR: (gcloud stand-in) " + parts[2]);
    }

    /**
     * The real gcloud passes these machine types on, and Google's servers reject them after the disk has been created.
     * The fake gcloud must reject them too.
     */
    @Test
    void theFakeGcloudRejectsUnsupportedMachineTypes() throws Exception {
        good("make --project p-12345 --regions us-east1");
        String gcloud = GCLOUD + " ";
        bash(gcloud + "compute instances delete tenure-0 --zone=us-east1-b --project=p-12345", "");
        String create = gcloud + calls("instances create").get(0);
        assertThat(bash(create.replace("n2d-standard-2", "e2-standard-2"), "").output())
                .contains("e2 instances do not support onHostMaintenance=TERMINATE");
        assertThat(bash(create.replace("n2d-standard-2", "c4-standard-2"), "").output())
                .contains("[pd-ssd, pd-balanced] features are not compatible");
        assertThat(bash(create, "").exitCode()).isZero();
    }

    @Test
    void theOldHostKeyOfARecreatedMachineIsRemoved() throws Exception {
        good("make --project p-12345 --regions us-east1,europe-west1");
        String keys = "tenure-0 ssh-ed25519 " + KEY + "\ntenure-1 ssh-ed25519 " + KEY + "\n";
        Path known = Files.writeString(scratch.resolve("tenure-gcp/known_hosts"), keys);
        bash(GCLOUD + " compute instances delete tenure-0 --zone=us-east1-b --project=p-12345", "");
        good("make");
        assertThat(Files.readAllLines(known))
                .as("the keys of the remaining machines")
                .containsExactly("tenure-1 ssh-ed25519 " + KEY);
    }

    @Test
    void theFakeGcloudTracksExistingResources() throws Exception {
        String gcloud = GCLOUD + " compute ";
        String network = "networks create a --subnet-mode=custom --project=p-12345";
        assertThat(bash(gcloud + network, "").exitCode()).isZero();
        assertThat(bash(gcloud + network, "").output()).contains("'networks/global/a' already exists");
        String router = "routers create b --network=a --region=us-east1 --project=p-12345";
        assertThat(bash(gcloud + router, "").exitCode()).isZero();
        Shell inUse = bash(gcloud + "networks delete a --project=p-12345", "");
        assertThat(inUse.exitCode()).isEqualTo(1);
        assertThat(inUse.output()).contains("The resource is in use by: routers/b");
    }

    private String good(String arguments) throws Exception {
        Shell shell = run(arguments, "");
        assertThat(shell.exitCode()).as(arguments + "\n" + shell.output()).isZero();
        return shell.output();
    }

    private Shell run(String arguments, String failing) throws Exception {
        return bash("\"$repo\"/" + SCRIPT + " " + arguments, failing);
    }

    private Shell bash(String line, String failing) throws Exception {
        String path = Repository.ROOT.resolve("deploy/gcp/test").toString();
        return Shell.bash(
                scratch,
                Map.of("GCLOUD_STANDIN", scratch.toString(), "GCLOUD_STANDIN_FAIL", failing, "PATH", path),
                line);
    }

    private List<String> things() throws IOException {
        return withoutMarks(Files.readString(scratch.resolve("things")));
    }

    private static List<String> withoutMarks(String text) {
        return text.replaceAll("( (--)?description=|,)tenure_id=\\w+", "")
                .lines()
                .toList();
    }

    private List<String> calls(String part) throws IOException {
        try (Stream<String> calls = Files.lines(scratch.resolve("calls"))) {
            return calls.filter(call -> call.contains(part)).toList();
        }
    }

    /** Returns the gcloud commands of a dry run, in the format in which the fake gcloud records its calls. */
    private static List<String> gcloud(String printed) {
        return withoutMarks(printed).stream()
                .filter(line -> line.startsWith("gcloud "))
                .map(line -> line.substring("gcloud ".length()).replace("'", ""))
                .toList();
    }
}
