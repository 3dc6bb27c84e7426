package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the image's files and entry point without Docker. deploy/docker/test/check.sh runs the image itself. */
final class ImageTest {
    /** Performs the COPY instructions, with an empty jar and a java that prints its arguments and piped settings. */
    private static final String IMAGE = """
            set -e
            grep '^COPY deploy/.* /opt/' "$repo/deploy/docker/Dockerfile" | while read -r _ from to; do
              case "$from" in */) from="$from." ;; esac
              mkdir -p ".$to"; cp -R "$repo/$from" ".$to"
            done
            put() { mkdir -p "$(dirname "$1")"; printf '%s\\n' "${@:2}" > "$1"; }
            put opt/tenure/lib/node.jar; put release 'JAVA_VERSION="25"'
            put bin/java '#!/bin/sh' 'echo "$@"; case "$*" in */dev/stdin*) cat ;; esac'; chmod +x bin/java
            sed 's,=/,=./,g' opt/tenure/docker/entrypoint.sh > entrypoint
            export JAVA_HOME="$PWD" TENURE_NODES_PER_HOST=auto TENURE_STANDALONE=true
            data=var/lib/tenure
            set -- --conf ./etc/tenure/node.yaml
            """;

    @TempDir
    Path scratch;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true | 0 | no authentication.*node.jar --conf ./opt/tenure/docker/standalone.yaml$",
                "set -- --check | 0 | standalone.yaml --check$",
                "put $data/logs_node_0/metadata.txt 'cluster standalone\\s(needs' | 0 | standalone.yaml$",
                "put etc/tenure/node.yaml; set -- join --conf a | 0 | node.jar join --conf a$",
                "put etc/tenure/node.yaml; TENURE_STANDALONE= | 0 | node.jar --conf ./etc/tenure/node.yaml$",
                "TENURE_STANDALONE=false; set -- --conf a | 0 | node.jar --conf a$",
                "export TENURE_ETCD=true | 0 | /dev/stdin.*clusterId: standalone.*etcd: .port: 2379, .*127.0.0.1:2379",
                "export TENURE_ETCD=true TENURE_ETCD_ADDRESS=db:1; set -- --check | 0 | stdin --check.*Address: .db:1",
                "export TENURE_ETCD=true TENURE_ETCD_ADDRESS=http://db:1 | 1 | must be HOST:PORT",
                "export TENURE_ETCD_ADDRESS=db:1 | 0 | /dev/stdin(?!.*optional).*Address: .db:1",
                "export TENURE_ETCD=false | 0 | /dev/stdin(?!.*etcd:).*clusterId: standalone",
                "export TENURE_ETCD=false TENURE_ETCD_ADDRESS=db:1 | 1 | cannot be combined with TENURE_ETCD=false",
                "export TENURE_ETCD=yes | 1 | TENURE_ETCD must be true or false",
                "put etc/tenure/node.yaml; export TENURE_STANDALONE= TENURE_ETCD=true | 1 | Add this line.*etcd: .port",
                "unset TENURE_STANDALONE | 1 | -e TENURE_STANDALONE=true.*-v .*/etc/tenure/node.yaml",
                "TENURE_STANDALONE=yes | 1 | must be true or false",
                "put etc/tenure/node.yaml | 1 | would ignore the settings",
                "set -- --conf=a | 1 | cannot be combined with --conf",
                "put $data/logs_node_0/metadata.txt 'cluster standalone-2' | 1 | logs_node_0 belongs to a member",
                "put $data/logs_node_0/configuration.txt 'members id=0, id=1,' | 1 | logs_node_0 belongs to a member",
                "put $data/logs_node_2/logs.txt | 1 | logs_node_2 belongs to a member",
                "put $data/assignment/logs_node_0/logs.txt | 1 | logs_node_0 belongs to a member",
                "put $data/metadata.txt | 1 | belongs to a member",
                "put $data/joining.txt | 1 | belongs to a member"
            })
    void theEntryPointChoosesTheSettingsOrRefuses(String setup, int exitCode, String output) throws Exception {
        Shell ran = Shell.bash(scratch, Map.of(), IMAGE + setup + "\nsh entrypoint \"$@\"");
        assertThat(ran.output()).containsPattern("(?s)" + output);
        assertThat(ran.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void theImageRunsTheEntryPointAndNotAsRoot() throws Exception {
        assertThat(read("deploy/docker/Dockerfile").lines())
                .contains("USER 10001:10001", "VOLUME /var/lib/tenure", "CMD [\"--conf\", \"/etc/tenure/node.yaml\"]")
                .contains("ENV TENURE_NODES_PER_HOST=auto", "ENTRYPOINT [\"/opt/tenure/docker/entrypoint.sh\"]")
                .anyMatch(line -> line.startsWith("HEALTHCHECK ") && line.contains("/opt/tenure/docker/health.sh"));
    }

    @Test
    void theBuilderGetsWhatItCopiesAndThePomOfEveryModule() throws Exception {
        List<Path> copied = paths(
                "(?m)^COPY ([^-].*) \\S+$", read("deploy/docker/Dockerfile").replace("*", ""));
        List<Path> sent = paths("(?m)^!(.*)$", read(".dockerignore"));
        assertThat(read(".dockerignore").lines()).contains("*");
        assertThat(copied).allMatch(source -> sent.stream().anyMatch(path -> path.startsWith(source)));
        assertThat(sent).allMatch(path -> copied.stream().anyMatch(path::startsWith));
        assertThat(paths("(?m)^ {4}<module>(.*)</module>", read("pom.xml")))
                .isNotEmpty()
                .allMatch(module -> sent.contains(module.resolve("pom.xml")));
    }

    private static List<Path> paths(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .flatMap(found -> Pattern.compile(" ").splitAsStream(found.group(1)))
                .map(Path::of)
                .toList();
    }

    private static String read(String file) throws IOException {
        return Files.readString(Repository.ROOT.resolve(file));
    }
}
