package io.tenure.transport.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenure.protocol.proto.HelloReply;
import io.tenure.transport.client.SteppedEntrance.End;
import io.tenure.transport.client.SteppedEntrance.Ends;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that each phase of a tunnel ends at its time limit, and not a millisecond sooner. */
@Timeout(120)
final class TunnelTimeoutsTest {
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
    void aTunnelWaitsInTheQueueForFiveSeconds() throws IOException {
        entrance.takeAllPlaces();
        End near = entrance.ask(entrance.member.hello());
        assertThat(refusalAfter(5_000, near)).isEqualTo("too many tunnels are being opened; try again");
    }

    @Test
    void aLookupMayTakeASecond() throws IOException {
        End near = entrance.ask(entrance.namedMember.hello());
        assertThat(refusalAfter(1_000, near))
                .isEqualTo("node 1 cannot connect to that member: the DNS lookup of its name timed out");
    }

    @Test
    void aLookupThatEndsJustInTimeOpensTheTunnel() throws IOException {
        End near = entrance.ask(entrance.namedMember.hello());
        entrance.advance(999);
        entrance.finishLookups();
        Ends tunnel = entrance.awaitOpen(near, entrance.namedMember);
        entrance.advance(10_000);
        near.pass(0, tunnel.far());
    }

    @Test
    void connectingMayTakeASecond() throws IOException {
        assumeTrue(fillBacklog(entrance.member.port()), "this system does not ignore connections to a full backlog");
        End near = entrance.ask(entrance.member.hello());
        assertThat(refusalAfter(1_000, near))
                .startsWith("node 1 cannot connect to that member: ")
                .contains("timed out");
    }

    @Test
    void aMemberHasThirtySecondsForItsFirstResponse() throws IOException {
        Ends silent = entrance.open(entrance.member);
        Ends responsive = entrance.open(entrance.member);
        entrance.advance(29_999);
        silent.near().pass(0, silent.far());
        responsive.far().pass(0, responsive.near());

        entrance.advance(1);
        assertThat(silent.near().frames().isClosedByOtherSide()).isTrue();
        assertThat(silent.far().frames().isClosedByOtherSide()).isTrue();
        entrance.advance(3_600_000);
        responsive.near().pass(0, responsive.far());
    }

    @Test
    void aClientHasFiveSecondsToReadWhatTheMemberSentBeforeItClosed() throws IOException {
        // The kernel's buffers hold less than this, and the entrance takes the rest without pausing the member.
        byte[] lastWords = new byte[48 << 10];
        Ends late = entrance.open(entrance.member);
        Ends stuck = entrance.open(entrance.member);
        for (Ends tunnel : new Ends[] {late, stuck}) {
            tunnel.far().frames().bytes(lastWords);
            tunnel.far().socket().close();
        }
        entrance.awaitOutgoing(0);
        entrance.advance(4_999);
        assertThat(late.near().socket().getInputStream().readAllBytes()).hasSameSizeAs(lastWords);
        assumeTrue(entrance.isOpen(stuck.near()), "the buffers of this system have taken all bytes");

        entrance.advance(1);
        assertThat(entrance.isOpen(stuck.near())).isFalse();
    }

    private String refusalAfter(long millis, End near) throws IOException {
        entrance.advance(millis - 1);
        assertThat(entrance.isQuiet(near)).as("no reply before the limit").isTrue();
        entrance.advance(1);
        HelloReply reply = near.reply();
        assertThat(reply.getAccepted()).isFalse();
        assertThat(near.frames().isClosedByOtherSide()).isTrue();
        return reply.getReason();
    }

    /** Returns whether further attempts to connect get no answer. */
    private boolean fillBacklog(ServerSocket port) {
        for (int waiting = 0; waiting < 50; waiting++) {
            try {
                entrance.closedLater(new Socket()).connect(port.getLocalSocketAddress(), 200);
            } catch (IOException e) {
                return e instanceof SocketTimeoutException;
            }
        }
        return false;
    }
}
