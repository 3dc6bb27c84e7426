package io.tenure.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

final class StorageExceptionTest {
    @Test
    void onlyAMissingPermissionGetsAdviceAboutTheOwner() {
        assertThat(StorageException.unusable("data", new AccessDeniedException("data/lock")))
                .hasMessageStartingWith("Can't use data: permission denied for data/lock. ")
                .hasMessageContaining("chown");
        assertThat(StorageException.unusable("data", new IOException("I/O error")))
                .hasMessage("Can't use data: I/O error");
    }
}
