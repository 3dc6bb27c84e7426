package io.tenure.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.bench.harness.process.Shell;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what deploy/release.sh publishes, and when. Stand-ins for docker and gh print their calls. */
@Tag("full")
final class ReleaseScriptTest {
    @TempDir
    Path scratch;

    @BeforeEach
    void createBuiltCheckout() throws Exception {
        assumeTrue(Shell.has("sha256sum"), "no sha256sum on this machine");
        assertThat(Shell.bash(scratch, Map.of(), """
                mkdir -p bin deploy/kubernetes deploy/target/release; cp "$repo/deploy/release.sh" deploy
                echo '  <version>1.2.3</version>' > pom.xml; echo '## 1.2.3' > CHANGELOG.md
                printf '%s: 1.2.3\\n' version appVersion > deploy/kubernetes/Chart.yaml
                cat > bin/gh << 'END'
                #!/bin/sh
                echo "${0##*/} $*" >&2
                case "$1" in "$failing") exit 1 ;; api) echo "$draft" ;; save) touch "$3" ;; esac
                END
                chmod +x bin/gh; cp bin/gh bin/docker
                cd deploy/target/release; touch tenure-1.2.3.tar.gz; sha256sum tenure* > SHA256SUMS
                """)).isEqualTo(new Shell(0, ""));
    }

    @Test
    void aReleaseIsADraftUntilItIsComplete() throws Exception {
        Shell failed = publishAfter("failing=push");
        assertThat(failed.exitCode()).isOne();
        assertThat(failed.output()).contains("gh release create v1.2.3 --draft").doesNotContain("--draft=false");

        Shell repeated = publishAfter("draft=true");
        assertThat(repeated.exitCode()).isZero();
        assertThat(repeated.output())
                .containsSubsequence(
                        "JARS=existing --platform linux/amd64",
                        "docker exec",
                        "JARS=existing --platform linux/arm64",
                        "docker exec",
                        "docker load --input deploy/target/image-amd64.tar",
                        "docker load --input deploy/target/image-arm64.tar",
                        "release upload",
                        "SHA256SUMS",
                        "docker push localhost/me/tenure:1.2.3-amd64",
                        "docker push localhost/me/tenure:1.2.3-arm64",
                        "create --tag localhost/me/tenure:1.2.3 localhost/me/tenure:1.2.3-amd64 localhost/me/tenure:1.2.3-arm64",
                        "--draft=false")
                .doesNotContain("release create", "secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tag=v1.2.4 | needs the tag v1.2.3",
                "echo > deploy/kubernetes/Chart.yaml | set version to 1.2.3",
                "echo '## 1.2.3 (not released yet)' > CHANGELOG.md | CHANGELOG.md needs a heading",
                "IMAGE_REGISTRY= | IMAGE_REGISTRY is not set",
                "echo > deploy/target/release/tenure-1.2.3.tar.gz | FAILED",
                "draft=false | is published already",
                "failing=api | gh api",
                "failing=exec | docker rm",
                "failing=build | image v1.2.3 amd64 first"
            })
    void nothingIsPublishedAfterAProblem(String problem, String message) throws Exception {
        Shell refused = publishAfter(problem);
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains(message).doesNotContain("gh release", "docker push");
    }

    private Shell publishAfter(String script) throws Exception {
        return Shell.bash(scratch, Map.of(), """
                set -a
                PATH="$PWD/bin:$PATH" IMAGE_REGISTRY=localhost GITHUB_REPOSITORY=Me/Tenure GITHUB_ACTOR=me GH_TOKEN=secret tag=v1.2.3
                %s
                for type in amd64 arm64; do deploy/release.sh image "$tag" $type; done
                deploy/release.sh publish "$tag"
                """.formatted(script));
    }
}
