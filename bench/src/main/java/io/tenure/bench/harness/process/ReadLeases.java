package io.tenure.bench.harness.process;

import io.tenure.client.TenureClient;
import io.tenure.client.TenureException;
import io.tenure.client.members.Member;
import io.tenure.client.members.MemberChange;
import java.util.Collection;
import java.util.List;

/** Turns the read leases of a {@link ProcessCluster} on and off. A failure throws {@link IllegalStateException}. */
public final class ReadLeases {

    private ReadLeases() {}

    /** Turns the read leases of these members on or off, and waits until the change is committed. */
    public static void set(ProcessCluster cluster, Collection<Integer> ids, boolean isOn) {
        try (TenureClient client = cluster.connect()) {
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
        try (TenureClient client = cluster.connect()) {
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

    /** Waits until each follower whose read lease is enabled holds a valid one. */
    public static void awaitGranted(ProcessCluster cluster) throws InterruptedException {
        try (TenureClient client = cluster.connect()) {
            cluster.await("a read lease for each holder", () -> areGranted(client));
        } catch (TenureException e) {
            throw new IllegalStateException(e.getMessage() + ". " + cluster.describe(), e);
        }
    }

    /** Waits for the read leases of a cluster that may run on other hosts. */
    public static void awaitGranted(TenureClient client) throws InterruptedException {
        Await.until(() -> areGranted(client), () -> "a read lease for each holder");
    }

    private static boolean areGranted(TenureClient client) {
        return client.members().stream().noneMatch(ReadLeases::lacksLease);
    }

    private static boolean lacksLease(Member member) {
        return member.readLease()
                && !member.isLeader()
                && member.readLeaseLeft().isEmpty();
    }
}
