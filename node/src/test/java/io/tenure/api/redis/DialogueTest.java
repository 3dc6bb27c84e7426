package io.tenure.api.redis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DialogueTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            :1             | :1         | :10
            :1             | :1         | :-1
            [:1]           | [:1]       | [:1], [:1]
            -ERR a.c       | -ERR a.c   | -ERR abc
            -ERR <text>    | -ERR why   | -ERROR why
            ["<text>"]     | ["a"]      | ["a", "b"]
            :<2900..2999>  | :2900      | :29
            :<2900..2999>  | :2999      | :3000
            [:<1..2>, nil] | [:2, nil]  | [:2, :0]
            """)
    void onlyTheWholeReplyMatches(String expected, String right, String wrong) {
        Dialogue.expect(right, expected, "GET");
        assertThatThrownBy(() -> Dialogue.expect(wrong, expected, "GET")).hasMessageStartingWith("GET: " + wrong);
    }
}
