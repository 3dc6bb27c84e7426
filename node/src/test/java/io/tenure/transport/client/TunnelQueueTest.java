package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.Hello;
import io.tenure.transport.TlsDetector;
import io.tenure.transport.client.SteppedEntrance.End;
import io.tenure.transport.client.SteppedEntrance.Ends;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how long a login takes a place at a member, and which tunnel gets the place next. */
@Timeout(120)
final class TunnelQueueTest {
    private SteppedEntrance entrance;

    @BeforeEach
    void open() throws IOException {
        entrance = new SteppedEntrance(Optional.empty());
    }

    @AfterEach
    void close() throws IOException {
        entrance.close();
    }

    @Test
    void eachFreePlaceStartsTheOldestTunnelThatStillWaits() throws IOException {
        List<Ends> logins = entrance.takeAllPlaces();
        List<End> queue = new ArrayList<>();
        while (queue.size() < 6) {
            queue.add(entrance.ask(entrance.member.hello()));
        }
        entrance.leave(queue.remove(0));
        assertAllWait(queue);

        logins.get(0).far().pass(0, logins.get(0).near());
        assertOnlyTheFirstStarts(queue);
        entrance.leave(logins.get(1).near());
        assertOnlyTheFirstStarts(queue);
        logins.get(2).far().socket().close();
        assertOnlyTheFirstStarts(queue);

        // This tunnel has already given up its place.
        entrance.leave(logins.get(0).near());
        assertAllWait(queue);
    }

    @Test
    void operatorsHaveSixteenPlacesThatNobodyElseGets() throws IOException {
        List<Ends> logins = entrance.takeAllPlaces();
        List<End> queue = new ArrayList<>(List.of(entrance.ask(entrance.member.hello())));
        Hello.Builder operator = entrance.member.hello().setPurpose(ConnectionPurpose.ADMINISTRATION);
        List<Ends> operators = new ArrayList<>();
        while (operators.size() < 16) {
            operators.add(entrance.awaitOpen(entrance.ask(operator), entrance.member));
        }
        queue.add(entrance.ask(operator));
        assertAllWait(queue);

        entrance.leave(queue.remove(1));
        for (Ends tunnel : operators) {
            entrance.leave(tunnel.near());
        }
        assertAllWait(queue);
        entrance.leave(logins.get(0).near());
        assertOnlyTheFirstStarts(queue);
    }

    @Test
    void theQueueOfOneMemberDelaysNoTunnelToAnother() throws IOException {
        entrance.takeAllPlaces();
        End waiting = entrance.ask(entrance.member.hello());
        Ends other = entrance.open(entrance.otherMember);
        other.far().pass(0, other.near());
        assertAllWait(List.of(waiting));
    }

    @Test
    void aPlaintextLoginCountsOnlyUntilTheResponse() throws IOException {
        Ends login = entrance.takeAllPlaces().get(0);
        End waiting = entrance.ask(entrance.member.hello());
        login.near().pass(0, login.far());
        assertAllWait(List.of(waiting));

        login.far().pass(0, login.near());
        entrance.awaitOpen(waiting, entrance.member);
    }

    @Test
    void aTlsLoginCountsUntilThreeSecondsAfterTheFirstResponse() throws IOException {
        Ends login = entrance.takeAllPlaces().get(0);
        End waiting = entrance.ask(entrance.member.hello());
        login.near().pass(TlsDetector.TLS_FIRST_BYTE, login.far());
        entrance.advance(1_000);
        login.far().pass(TlsDetector.TLS_FIRST_BYTE, login.near());
        entrance.advance(2_999);
        login.far().pass(0, login.near());
        assertAllWait(List.of(waiting));

        entrance.advance(1);
        Ends next = entrance.awaitOpen(waiting, entrance.member);
        // Neither the end of a login nor the time limit of the queue closes a tunnel that stands.
        entrance.advance(5_000);
        login.near().pass(0, login.far());
        next.far().pass(0, next.near());
    }

    private void assertOnlyTheFirstStarts(List<End> queue) throws IOException {
        entrance.awaitOpen(queue.remove(0), entrance.member);
        assertAllWait(queue);
    }

    private void assertAllWait(List<End> queue) throws IOException {
        for (End near : queue) {
            assertThat(entrance.isQuiet(near))
                    .as("tunnel %d of the queue waits", queue.indexOf(near))
                    .isTrue();
        }
    }
}
