package io.tenure.server.cli;

import io.tenure.config.RequiredSecurity;
import io.tenure.config.Settings;
import io.tenure.config.SettingsSecurity;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.replica.backup.EtcdSnapshot;
import io.tenure.replica.backup.Restore;
import io.tenure.server.NodeSecurity;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.StorageException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What {@code tenure restore} does with a snapshot of etcd. */
final class MoveFromEtcd {
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Settings settings;
    private final PrintWriter out;
    private long reportedNanos = System.nanoTime();

    MoveFromEtcd(Settings settings, PrintWriter out) {
        this.settings = settings;
        this.out = out;
    }

    /** It reads the whole file before it creates anything, so a refusal leaves nothing behind. */
    Restore.Created run(String file, Restore restore, MemoryBounds memory, boolean dropsUsers, boolean skipsHashCheck) {
        EtcdSnapshot.Contents contents =
                new EtcdSnapshot(new FileDisk(), file).load(memory, settings.limits(), this::report);
        if (!contents.hasChecksum() && !skipsHashCheck) {
            throw new StorageException(file
                    + " has no checksum, so it is probably a member's own database, which can lack acknowledged writes."
                    + " Use a file of \"etcdctl snapshot save\". If etcd does not run, start it, so that it replays its log."
                    + " To restore this file anyway, add --skip-hash-check");
        }
        boolean hasUsers = contents.needsLogin() && !dropsUsers;
        if (hasUsers) {
            requireLogins();
        }
        out.println("Read the data of etcd up to revision "
                + contents.state().last().index() + ", with all its leases ("
                + contents.state().store().leaseCount() + ").");
        if (contents.detachedKeys() > 0) {
            out.println("The keys of leases that etcd no longer had (" + contents.detachedKeys()
                    + ") have no lease now. As in etcd, they never expire.");
        }
        Restore.Created created = restore.run(restore.timeOfUndatedData(), contents::state, new SecureRandom());
        if (hasUsers) {
            out.println(
                    "Users and roles were not moved. Once the node runs, create them with these commands, and give each client its user's token as the password:");
            contents.users().commands().forEach(line -> out.println("  " + line));
        }
        if (!contents.needsLogin()) {
            adviseDefaultUser();
        }
        if (settings.security()
                .filter(set -> set.etcdCa() != null && set.crl() == null)
                .isPresent()) {
            out.println(
                    "If etcd had --client-crl-file, name that file in security.crl, or its revoked certificates work again.");
        }
        if (settings.etcd().bind().isEmpty()) {
            out.println("These settings have no etcd port. Add \"etcd: {port: 2379}\" for etcd's clients.");
        }
        return created;
    }

    private void adviseDefaultUser() {
        Optional<String> named = settings.security().map(SettingsSecurity::etcdUser);
        String user = named.orElse("etcd");
        out.println(
                named.isPresent()
                        ? "etcd had no users. Once the node runs, create the user of security.etcdUser:"
                        : "etcd had no users, so with TLS it served every certificate of its CA. For the same, the security settings need etcdCa and \"etcdUser: etcd\" (docs/etcd.md). Once the node runs, create that user:");
        out.println("  kv user add " + user + " --admin --no-token");
    }

    /** No user is stored, so the node itself could not tell later that these data need a login. */
    private void requireLogins() {
        RequiredSecurity.checkForUsers(settings);
        if (NodeSecurity.warningAboutUsers(settings).isPresent()) {
            throw new StorageException(
                    "etcd had authentication on, but these settings accept clients without TLS and a login."
                            + " Require certificates with the security setting (docs/security.md), or add --without-users if everyone may read and write every key");
        }
    }

    private void report(String step, double share) {
        if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            out.println(step + ": " + (int) (100 * share) + " %");
            out.flush();
        }
    }
}
