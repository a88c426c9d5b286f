package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A database in a member's data directory that was run without Regent, for adoption tests. */
public final class FormerServer {
  public static final String OWNER = "owner";

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final TestMember member;
  private final Path data;

  private FormerServer(TestMember member) {
    this.member = member;
    this.data = member.settings.dataDirectory();
  }

  /** Creates a database with these lines in its postgresql.conf. */
  public static FormerServer make(TestMember member, String... lines) throws Exception {
    FormerServer server = new FormerServer(member);
    Commands commands = new Commands(member.settings.binaries());
    commands.run(
        TIMEOUT,
        List.of("initdb", "-D", server.data.toString(), "-U", OWNER, "--auth=trust", "--no-sync"));
    server.append("postgresql.conf", lines);
    server.append("pg_hba.conf", "# Whose owner likes Latin-1, and clients of this machine.");
    return server;
  }

  /** Copies the stopped database to another member, and runs the copy as a standby. */
  public FormerServer standby(TestMember of) throws Exception {
    FormerServer copy = new FormerServer(of);
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(
            file, copy.data.resolve(data.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    Files.createFile(copy.data.resolve("standby.signal"));
    copy.start();
    copy.stop();
    return copy;
  }

  /** Puts the stopped database on this timeline, as many promotions or restores would. */
  public void moveToTimeline(int timeline) throws Exception {
    String firstSegment = "%08X%016X".formatted(timeline, 5);
    new Commands(member.settings.binaries())
        .run(TIMEOUT, List.of("pg_resetwal", "-l", firstSegment, data.toString()));
    Files.writeString(
        data.resolve("pg_wal").resolve("%08X.history".formatted(timeline)),
        "1\t0/5000000\tno recovery target specified\n");
  }

  public void append(String file, String... lines) throws IOException {
    Files.write(data.resolve(file), List.of(lines), StandardOpenOption.APPEND);
  }

  public FormerServer start() throws Exception {
    Process process =
        new ProcessBuilder(
                member.settings.binaries().resolve("postgres").toString(),
                "-D",
                data.toString(),
                "-p",
                Integer.toString(member.settings.port()),
                "-c",
                "unix_socket_directories=")
            .redirectErrorStream(true)
            .redirectOutput(data.resolveSibling("former.log").toFile())
            .start();
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> !process.isAlive() || answers());
    assertThat(process.isAlive()).as(Files.readString(data.resolveSibling("former.log"))).isTrue();
    return this;
  }

  public void stop() throws Exception {
    Processes.signal("INT", Processes.server(data).orElseThrow());
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> !Processes.any(data));
  }

  private boolean answers() {
    try {
      return !text("template1", "select 1").isEmpty();
    } catch (SQLException e) {
      return false;
    }
  }

  public void run(String database, String... statements) throws SQLException {
    try (Connection connection = connect(database);
        Statement statement = connection.createStatement()) {
      for (String each : statements) {
        statement.execute(each);
      }
    }
  }

  public String text(String database, String query) throws SQLException {
    return text(connect(database), query);
  }

  public static String text(Connection connection, String query) throws SQLException {
    try (connection;
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() ? String.valueOf(rows.getString(1)) : "";
    }
  }

  private Connection connect(String database) throws SQLException {
    return member.session(database, OWNER, "");
  }

  public void kill() throws Exception {
    Processes.kill(data);
  }
}
