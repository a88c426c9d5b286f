package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.machine.Account;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A PostgreSQL server outside the cluster, which subscribes to it and publishes to it. */
final class PartnerServer implements AutoCloseable {
  private final Account account;
  private final Path programs;
  private final String data;
  private final Path password;
  private final int port;

  /** Creates and starts the server. */
  PartnerServer(Cluster cluster, Path programs) throws IOException {
    Path folder = cluster.folder().resolve("partner");
    this.account = cluster.plan().account();
    this.programs = programs;
    this.data = folder.resolve("data").toString();
    this.password = cluster.passwordFile();
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    account.makeFolder(folder);
    run("initdb", "-D", data, "--username=app", "--auth=trust", "--encoding=UTF8", "--no-sync");
    String options =
        "-p %d -k '' -c wal_level=logical -c wal_retrieve_retry_interval=500".formatted(port);
    run("pg_ctl", "start", "-D", data, "-l", folder.resolve("log").toString(), "-o", options);
  }

  String conninfo() {
    return "host=127.0.0.1 port=%d dbname=postgres user=app".formatted(port);
  }

  SqlSession session() throws SQLException {
    return SqlSession.by("jdbc:postgresql://127.0.0.1:%d/postgres".formatted(port), password);
  }

  String log() {
    try {
      return Files.readString(Path.of(data).resolveSibling("log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs one of this server's programs, and returns its output. */
  String run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(programs.resolve(program).toString()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(account.command(command))
            .directory(Path.of("/").toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.onExit().join().exitValue()).as(output).isZero();
    return output;
  }

  @Override
  public void close() throws IOException {
    run("pg_ctl", "stop", "-D", data, "--mode=immediate");
  }
}
