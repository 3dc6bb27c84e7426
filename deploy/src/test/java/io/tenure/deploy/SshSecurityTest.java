package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which security settings deploy/ssh/security.sh chooses, and what it refuses, for two simulated hosts. */
final class SshSecurityTest {
    /** {@code install} takes the TLS migration stage of each node, or a dash for one that is not installed. */
    private static final String HOSTS = """
            set -euo pipefail
            me=test command=deploy secure=no insecure=no yes=yes inventory=hosts certs="" settings=extra.yaml further="" dir=.
            . "$repo/deploy/ssh/common.sh"
            . "$repo/deploy/ssh/security.sh"
            nodes="0 1" running="0 1" addresses=(a b) cluster_id=test
            index_of() { echo "$1"; }
            ask_host() { "${@:2}"; }
            issue_certificates() { mkdir -p "$certs"; touch "$certs"/{root,a,b}.{pem,key}; authority ours > "$certs/ca.pem"; }
            authority() { printf -- '-----BEGIN CERTIFICATE-----\\n%s\\n' "$@"; }
            install() {
              local id=0 stage further_security="" declines_tls=no
              for stage in "$@"; do
                if [ "$stage" != - ]; then echo nohup > node$id.runner; security_settings $id > node$id.yaml; fi
                if [ "$stage" != - ] && [ "$stage" != none ]; then
                  mkdir node$id.tls; authority ours > node$id.tls/ca.pem; certs=hosts.certs issue_certificates
                fi
                id=$((id + 1))
              done
            }
            deploy() {
              read_security_options; find_stage; choose_stage "$running"; confirm_last_stage
              prepare_certificates "$nodes" "$running"
              warn_of_open_ports; security_settings 0
            }
            """;

    @TempDir
    Path scratch;

    @ParameterizedTest
    @CsvSource({
        "- -, running=, require",
        "- -, secure=yes running=, require",
        "none none, secure=yes running=, require",
        "none none, secure=yes, accept",
        "accept none, secure=yes, accept",
        "accept accept, secure=yes, connect",
        "accept connect, secure=yes, connect",
        "connect connect, secure=yes, require",
        "require require, secure=yes, require",
        "connect connect, secure=no, connect",
        "require require, secure=no running=, require",
        "- require, secure=no running=1, require",
        "- -, running=; certs=hosts.certs issue_certificates, require",
        "require require, authority new ours > hosts.certs/ca.pem, require",
    })
    void aRunningClusterAdvancesOneSecurityStageAndNeverGoesBack(String stages, String setup, String stage)
            throws Exception {
        assertThat(deploy(stages, setup).output()).startsWith("security: {stage: " + stage + ",");
    }

    @ParameterizedTest
    @CsvSource({
        "connect connect, secure=yes yes=no, cuts off all clients that do not use TLS",
        "require require, insecure=yes, --insecure cannot change that",
        "require none, secure=yes, more than one security stage behind",
        "none none, secure=yes command=upgrade, docs/security.md#secure-a-running-cluster",
        "require require, rm -r hosts.certs, cannot read hosts.certs/ca.pem",
        "require require, secure=yes; rm -r hosts.certs, To replace a lost CA",
        "require require, secure=yes yes=no running=; rm -r hosts.certs, To keep the CA",
        "require require, yes=no running=; authority other > hosts.certs/ca.pem, To keep the CA",
        "require require, rm hosts.certs/b.key, cannot read hosts.certs/b.key",
        "require require, authority other > hosts.certs/ca.pem, node 0 trusts another CA",
        "require require, further=\"security: none\", this cluster is secured",
        "require require, further=\"security: {stage: accept}\", this script sets the files and the stage",
        "none none, further=\"security: {openMetrics: true}\", need --secure",
    })
    void aDeploymentThatWouldBreakOrExposeTheClusterIsRefused(String stages, String setup, String message)
            throws Exception {
        Shell refused = deploy(stages, setup);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains(message);
    }

    @Test
    void anUnsecuredClusterGetsAWarningUnlessTheSettingsDisableTls() throws Exception {
        assertThat(deploy("none none", "").output())
                .contains("warning: ", "--secure")
                .endsWith("\nsecurity: none\n");
        assertThat(deploy("none none", "further='security: none'")).isEqualTo(new Shell(0, ""));
    }

    @Test
    void aNewClusterHasNoTlsOnlyOnRequest() throws Exception {
        assertThat(deploy("- -", "insecure=yes running=").output()).endsWith("\nsecurity: none\n");
        assertThat(deploy("- -", "further='security: none' running=")).isEqualTo(new Shell(0, ""));
    }

    @Test
    void theUsersSecuritySettingsAreAdded() throws Exception {
        assertThat(deploy("require require", "further='security: {openMetrics: true} # for Prometheus'")
                        .output())
                .endsWith("key: node0.tls/node.key, openMetrics: true}\n");
    }

    @ParameterizedTest
    @CsvSource({"yes=yes", "yes=no; exec <<< yes"})
    void aLostCaIsReplacedAfterConfirmation(String consent) throws Exception {
        assertThat(deploy("require require", "secure=yes running=; rm -r hosts.certs; " + consent)
                        .output())
                .containsSubsequence("cuts off all clients", "security: {stage: require,");
    }

    private Shell deploy(String stages, String setup) throws Exception {
        return Shell.bash(scratch, Map.of(), HOSTS + "install " + stages + "\n" + setup + "\ndeploy");
    }
}
