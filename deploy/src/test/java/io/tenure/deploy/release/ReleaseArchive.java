package io.tenure.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import io.tenure.protocol.TenureVersion;
import java.nio.file.Path;

/** The archive that this build has produced. */
final class ReleaseArchive {
    /** The directory that the archive unpacks to. */
    static final String NAME = "tenure-" + TenureVersion.current();

    private ReleaseArchive() {}

    static Path file() {
        Path file = Repository.ROOT.resolve("deploy/target/" + NAME + ".tar.gz");
        assertThat(file).as("built by: mvn package -DskipTests").exists();
        return file;
    }

    static Path checksum() {
        return Path.of(file() + ".sha256");
    }
}
