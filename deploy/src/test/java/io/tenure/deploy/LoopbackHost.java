package io.tenure.deploy;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.Shell;
import io.tenure.manual.Repository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fake host with its own sshd and keys on a loopback port, run by the current user. Its system directories are below
 * {@link #root}, and commands that would change this machine are replaced by scripts.
 */
final class LoopbackHost implements AutoCloseable {

    /** The usual locations of sshd, which is rarely in a user's PATH. */
    private static final List<String> SSHD = List.of("/usr/sbin/sshd", "/usr/local/sbin/sshd", "/sbin/sshd");

    private final Path folder;
    private final int port;
    private Process sshd;

    /** Creates the host's files in {@code folder}, but does not start sshd. */
    LoopbackHost(Path folder, int port) throws IOException {
        this.folder = Files.createDirectories(folder).toRealPath(); // the scripts resolve symbolic links
        this.port = port;
        Files.createDirectories(root());
        Files.createDirectories(folder.resolve("bin"));
        Files.createDirectories(home());
        Files.writeString(folder.resolve("port"), port + "\n");
        Files.writeString(folder.resolve("address"), "127.0.0.1\n");
        Files.writeString(authorizedKeys(), "");
        provide("modprobe", "exit 0");
        provide("apt-get", "exit 100");
        // Turn off the optimizing compiler: the hosts share this machine's cores, and their JVMs exit before it pays
        // off.
        provide(
                "java",
                "exec " + Shell.quoted(Path.of(System.getProperty("java.home"), "bin", "java"))
                        + " -XX:TieredStopAtLevel=1 \"$@\"");
    }

    /** Returns whether sshd is installed. */
    static boolean isPossible() {
        return SSHD.stream().anyMatch(path -> Files.isExecutable(Path.of(path)));
    }

    int port() {
        return port;
    }

    /** Returns the working directory of ssh commands, which replaces the user's real home directory. */
    Path home() {
        return folder.resolve("home");
    }

    /** Returns the directory that the scripts on this host treat as the file system root. */
    Path root() {
        return folder.resolve("root");
    }

    Path authorizedKeys() {
        return folder.resolve("authorized_keys");
    }

    /** Installs a bash script as a command of this host. */
    void provide(String name, String body) throws IOException {
        Path file = folder.resolve("bin").resolve(name);
        Files.writeString(file, "#!/usr/bin/env bash\nset -euo pipefail\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Installs a fake systemd, whose systemctl runs the commands of the unit files. */
    void provideSystemd() throws IOException {
        Files.createDirectories(root().resolve("run/systemd/system"));
        provide("systemctl", "exec " + Shell.quoted(Repository.ROOT.resolve("deploy/ssh/test/systemctl")) + " \"$@\"");
        provide("journalctl", "cat \"$TENURE_PREFIX/run/systemd/system/$2.journal\"");
        provide("useradd", "printf '%s\\n' \"$*\" >> \"$TENURE_PREFIX/users\"");
        provide("chown", "printf '%s\\n' \"$*\" >> \"$TENURE_PREFIX/owners\"");
        provide("sudo", "[ \"$1\" = -n ]\nshift\nexec \"$@\"");
    }

    /** Starts its sshd and waits until it listens. */
    LoopbackHost start() throws IOException, InterruptedException {
        if (Files.notExists(Path.of("/run/sshd"))
                && System.getProperty("user.name").equals("root")) {
            Files.createDirectories(Path.of("/run/sshd")); // sshd needs this directory when it runs as root.
        }
        Path key = folder.resolve("host_key");
        Shell made = Shell.run(
                folder,
                folder.resolve("out"),
                List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()));
        if (made.exitCode() != 0) {
            throw new IOException(made.output());
        }
        String path = folder.resolve("bin") + ":" + System.getenv("PATH");
        Path config = Files.writeString(
                folder.resolve("sshd_config"),
                String.join(
                        "\n",
                        "Port " + port,
                        "ListenAddress 127.0.0.1",
                        "HostKey " + key,
                        "PidFile none",
                        "AuthorizedKeysFile " + authorizedKeys(),
                        "StrictModes no",
                        "UsePAM no",
                        "PasswordAuthentication no",
                        "KbdInteractiveAuthentication no",
                        "PermitRootLogin prohibit-password",
                        // The default key exchange costs ten times as much, and a test connects hundreds of times.
                        "KexAlgorithms curve25519-sha256",
                        "ForceCommand cd " + home() + " && exec bash -c \"$SSH_ORIGINAL_COMMAND\"",
                        // Otherwise each login would run the current user's .bashrc.
                        "SetEnv HOME=" + home() + " PATH=" + path + " TENURE_PREFIX=" + root(),
                        ""));
        String program = SSHD.stream()
                .filter(each -> Files.isExecutable(Path.of(each)))
                .findFirst()
                .orElseThrow();
        sshd = new ProcessBuilder(program, "-D", "-e", "-f", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("sshd.out").toFile())
                .start();
        Await.until(() -> !sshd.isAlive() || isTaken(port), () -> "no sshd on port " + port);
        if (!sshd.isAlive()) {
            throw new IOException("sshd ended: " + Files.readString(folder.resolve("sshd.out")));
        }
        return this;
    }

    static boolean isTaken(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false; // The connection was refused.
        }
    }

    @Override
    public void close() {
        if (sshd != null) {
            sshd.destroy();
            sshd.onExit()
                    .orTimeout(Await.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }
}
