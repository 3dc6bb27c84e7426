package io.tenure.replica.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.raft.Configuration;
import io.tenure.raft.EntryId;
import io.tenure.raft.Member;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.storage.entry.PrefixText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which configuration a request leads to, and why it is refused. The cluster has voters 0, 2 and 3 and learner 4; node
 * 1 was removed.
 */
final class ChangePlanTest {
    private static final Configuration CURRENT = new Configuration(
                    7,
                    5,
                    List.of(0, 1, 2),
                    List.of(
                            member(0, Member.Role.VOTER),
                            member(2, Member.Role.VOTER),
                            member(3, Member.Role.VOTER),
                            member(4, Member.Role.LEARNER)))
            .at(new EntryId(9, 1));

    private static final String JOIN =
            "incarnation: 99 format_allowed: 6 peer_address: 'new:1' client_address: 'new:2'";

    private static Member member(int id, Member.Role role) {
        return new Member(id, role, "h" + id + ":1", "h" + id + ":2", "", 0, 10 + id, false);
    }

    private static Optional<Configuration> plan(String request) throws Exception {
        MembersRequest.Builder parsed = MembersRequest.newBuilder();
        TextFormat.merge(request.replace("JOIN", JOIN), parsed);
        return ChangePlan.next(CURRENT, parsed.build(), (member, address) -> false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            add: 4                                      | voters [0, 2, 3], incoming [4]
            add: 4 remove: 0                            | voters [2, 3], incoming [4], outgoing [0]
            remove: 4                                   | voters [0, 2, 3]
            remove: 0 allow_few_voters: true            | voters [2, 3], learners [4], outgoing [0]
            join {JOIN}                                 | voters [0, 2, 3], learners [4, 5]
            join {JOIN node_id: 40}                     | voters [0, 2, 3], learners [4, 40]
            join {JOIN peer_address: 'h0:1'} remove: 0  | voters [0, 2, 3], learners [4, 5]
            """)
    void aRequestProducesTheExpectedNextConfiguration(String request, String next) throws Exception {
        assertThat(plan(request).orElseThrow()).hasToString(next);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "add: 3",
                "remove: 1",
                "add: 3 remove: 1",
                "join {JOIN incarnation: 14}",
                "update {node_id: 0 priority: 0}"
            })
    void anAlreadyAppliedRequestChangesNothing(String request) throws Exception {
        assertThat(plan(request)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aReplacementMemberInheritsTheReadLease(int replaced) throws Exception {
        KeyPrefixes prefixes = PrefixText.parse(List.of("config/"));
        Configuration withHolder = ChangePlan.withHolders(CURRENT, Map.of(0, prefixes));
        MembersRequest request =
                MembersRequest.newBuilder().addAdd(4).addRemove(replaced).build();

        Configuration next = ChangePlan.next(withHolder, request, (member, address) -> false)
                .orElseThrow()
                .leaveJoint();

        assertThat(next.idsOf(Member::holdsReadLease)).containsExactly(replaced == 0 ? 4 : 0);
        assertThat(next.member(replaced == 0 ? 4 : 0).readLeasePrefixes()).isEqualTo(prefixes);
    }

    /** The first members are voters, except for node 1. Those from 4 on are the learners that replace others. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            :0 :0     | add: 4 remove: 2               | eu:2 :0
            us:0 :0   | add: 4 remove: 2               | us:2 :0
            :9 :0     | add: 4 remove: 2               | eu:9 :0
            :0 :0     | add: 4 remove: [1, 2]          | eu:2 :0
            :0 :0     | add: [4, 5] remove: 2          | eu:2 :0
            :0 us:0   | add: [4, 5] remove: [0, 2]     | eu:2 us:7
            :0 :0     | add: 4                         | :0 :0
            """)
    void aReplacementInheritsTheRegionAndThePriorityThatItLacks(String learners, String request, String heirs)
            throws Exception {
        List<Member> members = new ArrayList<>();
        for (String placement : ("us:7 :0 eu:2 asia:0 " + learners).split(" ", -1)) {
            int id = members.size();
            String[] parts = placement.split(":", -1);
            members.add(member(id, id == 1 || id >= 4 ? Member.Role.LEARNER : Member.Role.VOTER)
                    .withPlacement(parts[0], Integer.parseInt(parts[1])));
        }
        Configuration current = Configuration.founding(members.subList(0, 1)).withMembers(members);

        Configuration next = ChangePlan.next(current, TextFormat.parse(request, MembersRequest.class), (_, _) -> false)
                .orElseThrow();

        assertThat(Stream.of(next.member(4), next.member(5)).map(heir -> heir.region() + ":" + heir.priority()))
                .containsExactly(heirs.split(" ", -1));
    }

    @Test
    void theIdOfARemovedLearnerIsNotReused() throws Exception {
        assertThat(plan("remove: 4").orElseThrow().nextId()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            add: 1                                          | node 1 has been removed
            add: 5                                          | must first be started with
            remove: 5                                       | node 5 is not a member; the members are [0, 2, 3, 4]
            remove: -1                                      | node -1 is not a member
            add: 0 remove: 4                                | node 0 is a voter already, so it cannot replace node 4
            add: 4 remove: 4                                | cannot be both added and removed
            remove: 0                                       | confirm with --yes
            remove: [0, 2, 3] allow_few_voters: true        | the last voter cannot be removed
            join {JOIN node_id: 1}                          | IDs are never reused. Set nodeId to 5 or higher
            join {JOIN node_id: 10000}                      | above the limit of 9999
            join {JOIN format_allowed: 5}                   | runs an older version
            join {JOIN incarnation: 0}                      | incarnation
            join {JOIN client_address: 'h2:2'}              | node 2 already has the address h2:2; to take its place, pass --replaces 2
            join {JOIN peer_address: '0.0.0.0:1'}           | not a valid address
            join {JOIN peer_address: 'a b:1'}               | not a valid address
            join {JOIN} add: 4                              | only one of these
            update {node_id: 0 region: 'a,b'}               | not a valid region
            update {node_id: 0 priority: 101}               | priority 101 is not in 0..100
            update {node_id: 0 peer_address: 'h0:2'}        | must differ
            update {node_id: 0 read_lease_prefixes: ''}     | must have 1 to 64 bytes, not 0
            update {node_id: 0 read_lease_prefixes: '\\377'} | must be UTF-8 text
            update {read_lease_prefixes: 'a' read_lease: false} | but not both
            update {node_id: 1 priority: 1}                 | node 1 has been removed
            """)
    void aRefusedMembershipChangeReportsItsReason(String request, String reason) {
        assertThatThrownBy(() -> plan(request))
                .isInstanceOf(ChangePlan.RefusedException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void readLeasePrefixesThatWouldNotFitIntoOneEntryAreRefused() {
        Configuration largest = CURRENT.withMembers(IntStream.range(0, Configuration.MEMBERS_MAX)
                .mapToObj(id -> member(id, Member.Role.VOTER))
                .toList());
        KeyPrefixes longest = PrefixText.parse(IntStream.range(0, KeyPrefixes.COUNT_MAX)
                .mapToObj(digit -> Integer.toString(digit).repeat(KeyPrefixes.BYTES_MAX))
                .toList());
        Map<Integer, KeyPrefixes> holders = largest.ids().stream().collect(Collectors.toMap(id -> id, id -> longest));
        assertThatThrownBy(() -> ChangePlan.withHolders(largest, holders))
                .hasMessageContaining("fewer or shorter prefixes");
    }
}
