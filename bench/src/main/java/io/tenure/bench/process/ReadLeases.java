package io.tenure.bench.process;

import io.tenure.client.ClientOptions;
import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/** Switches the read leases of a {@link ProcessCluster}. Each method throws {@link IllegalStateException} if the cluster fails it. */
public final class ReadLeases {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private ReadLeases() {}

    /** Switches these members on or off, and waits until that is committed. */
    public static void set(ProcessCluster cluster, Collection<Integer> ids, boolean isOn) {
        try (TenureClient client = connect(cluster)) {
            for (Member member : client.members()) {
                if (ids.contains(member.id()) && member.readLease() != isOn) {
                    client.changeMembers(MemberChange.update(member.id()).withReadLease(isOn));
                }
            }
        } catch (TenureException e) {
            throw new IllegalStateException(e.getMessage() + ". " + cluster.describe(), e);
        }
    }

    /** Gives these members read leases for exactly these prefixes, or for all keys if there are none. */
    public static void setPrefixes(ProcessCluster cluster, Collection<Integer> ids, List<String> prefixes) {
        try (TenureClient client = connect(cluster)) {
            for (int id : ids) {
                client.changeMembers(
                        prefixes.isEmpty()
                                ? MemberChange.update(id).withReadLease(true)
                                : MemberChange.update(id).withReadLeasePrefixes(prefixes));
            }
        } catch (TenureException e) {
            throw new IllegalStateException(e.getMessage() + ". " + cluster.describe(), e);
        }
    }

    /** Waits until each follower that is switched on has a valid read lease. */
    public static void awaitGranted(ProcessCluster cluster) throws InterruptedException {
        try (TenureClient client = connect(cluster)) {
            Await.await(
                    PATIENCE,
                    () -> client.members().stream().anyMatch(ReadLeases::lacksLease) ? null : Boolean.TRUE,
                    () -> "a read lease for each holder. " + cluster.describe());
        } catch (TenureException e) {
            throw new IllegalStateException(e.getMessage() + ". " + cluster.describe(), e);
        }
    }

    /** Does the same for a cluster on other hosts. */
    public static void awaitGranted(TenureClient client) throws InterruptedException {
        Await.await(
                PATIENCE,
                () -> client.members().stream().anyMatch(ReadLeases::lacksLease) ? null : Boolean.TRUE,
                () -> "a read lease for each holder");
    }

    private static boolean lacksLease(Member member) {
        return member.readLease()
                && !member.isLeader()
                && member.readLeaseLeft().isEmpty();
    }

    private static TenureClient connect(ProcessCluster cluster) {
        return TenureClient.connect(ClientOptions.of(cluster.addresses()).withTimeout(PATIENCE));
    }
}
