package io.tenure.api.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the bytes of a response, which must not depend on the defaults of Jackson. */
final class JsonTest {
    @Test
    void surrogatesAreEscapedButSlashesAndOtherCharactersAreNot() {
        assertThat(Json.object(json -> json.writeStringProperty("a", "/é😀\uD83Dx"))
                        .toStringUtf8())
                .isEqualTo("{\"a\":\"/é\\uD83D\\uDE00\\uD83Dx\"}\n");
    }
}
