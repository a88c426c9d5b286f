package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.machine.Account;
import dev.regent.playground.machine.Signals;
import dev.regent.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A database in a member's data directory that was run without Regent, for adoption tests. */
final class UnmanagedServer {
  private static final String OWNER = "owner";
  private static final long TIMEOUT_SECONDS = 180;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Member member;
  private final Path data;
  private final Path binaries;
  private final Account account;
  private @Nullable Process process;

  UnmanagedServer(Cluster cluster, Member member) {
    this.member = member;
    this.data = cluster.folder().resolve(member.name()).resolve("data");
    this.binaries = cluster.plan().postgres().folder();
    this.account = cluster.plan().account();
  }

  void make() throws Exception {
    String initdb = binaries.resolve("initdb").toString();
    run(initdb, "--pgdata=" + data, "--username=" + OWNER, "--auth=trust", "--no-sync");
    run("sh", "-c", "echo \"work_mem = '7MB'\" >>" + data.resolve("postgresql.conf"));
  }

  /** Makes this server a standby by copying the stopped primary. */
  void becomeStandbyOf(UnmanagedServer primary) throws Exception {
    copyFrom(primary);
    touch("standby.signal");
    start();
    stop();
  }

  /** Deletes the server's files, regardless of their owner. */
  void remove() throws Exception {
    run("rm", "-r", data.toString());
  }

  /** Moves its data aside, for {@link #putBack}. */
  void putAside() throws Exception {
    run("mv", data.toString(), data + ".aside");
  }

  void putBack() throws Exception {
    remove();
    run("mv", data + ".aside", data.toString());
  }

  /** Copies the stopped member's data directory and witness record, like a disk snapshot. */
  void takeSnapshot() throws Exception {
    for (Path folder : disks()) {
      run("cp", "-a", folder.toString(), folder + ".snapshot");
    }
  }

  void restoreSnapshot() throws Exception {
    for (Path folder : disks()) {
      run("rm", "-r", folder.toString());
      run("mv", folder + ".snapshot", folder.toString());
    }
  }

  private List<Path> disks() {
    return List.of(data, data.resolveSibling("witness"));
  }

  /** Copies the data of another one that does not run, as an administrator does to save a clone. */
  void copyFrom(UnmanagedServer other) throws Exception {
    run("cp", "-a", other.data.toString(), data.toString());
  }

  /** Makes a file that no clone of another member has. */
  void touch(String file) throws Exception {
    run("touch", data.resolve(file).toString());
  }

  boolean has(String file) throws Exception {
    return finish(List.of("test", "-e", data.resolve(file).toString())) == 0;
  }

  void start() throws Exception {
    String[] address = member.postgresAddress().split(":", -1);
    Process started =
        begin(
            List.of(
                binaries.resolve("postgres").toString(),
                "-D",
                data.toString(),
                "-p",
                address[1],
                "-c",
                "unix_socket_directories="));
    process = started;
    new Await(POLL_INTERVAL)
        .until(
            "the server answers",
            Duration.ofSeconds(TIMEOUT_SECONDS),
            () -> !started.isAlive() || answers());
  }

  void stop() throws Exception {
    Process running = running();
    Signals.send("INT", running.pid());
    assertThat(running.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  boolean runs() {
    return running().isAlive();
  }

  private Process running() {
    return Objects.requireNonNull(process);
  }

  /** Opens a session as the owner, who needs no password on this machine. */
  SqlSession session() throws SQLException {
    return SqlSession.of(member, "postgres", OWNER, "");
  }

  private boolean answers() {
    try {
      session().close();
      return true;
    } catch (SQLException e) {
      return false;
    }
  }

  private void run(String... command) throws Exception {
    assertThat(finish(List.of(command))).as("%s", List.of(command)).isZero();
  }

  private int finish(List<String> command) throws Exception {
    Process program = begin(command);
    assertThat(program.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    return program.exitValue();
  }

  private Process begin(List<String> command) throws IOException {
    return new ProcessBuilder(account.command(command))
        .directory(Path.of("/").toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }
}
