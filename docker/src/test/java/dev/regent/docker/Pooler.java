package dev.regent.docker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Debian's PgBouncer as it usually runs: on a database's own machine, as the user {@code postgres}.
 * Its container shares the member's network and volumes.
 */
final class Pooler implements AutoCloseable {
  private static final Path RECIPE = Path.of("src/test/resources/pooler.Dockerfile");
  private static final Duration DEADLINE = Duration.ofMinutes(5);
  private static final String PORT = "6432";

  private static final String START =
      """
      cat >/tmp/pgbouncer.ini <<-END
      	[databases]
      	app = host=127.0.0.1 user=app password=$PGPASSWORD
      	socket = host=%s dbname=app user=app password=$PGPASSWORD
      	[pgbouncer]
      	listen_addr = 127.0.0.1
      	listen_port = %s
      	unix_socket_dir =
      	auth_type = any
      	pool_mode = transaction
      	server_login_retry = 0
      	query_wait_timeout = 2
      END
      exec pgbouncer -q /tmp/pgbouncer.ini"""
          .formatted(ContainerCluster.SOCKET, PORT);

  private final Member member;
  private final String container;

  private Pooler(Member member, String container) {
    this.member = member;
    this.container = container;
  }

  /** Starts it beside that member. */
  static Pooler beside(Member member, String image, String password) {
    String tag = Compose.PROJECT + "-pooler";
    Program.build(DEADLINE, RECIPE, tag, "--build-arg=image=" + image);
    String neighbour = Compose.PROJECT + "-" + member.service() + "-1";
    String id =
        Program.docker(
            "run",
            "--detach",
            "--rm",
            "--network=container:" + neighbour,
            "--volumes-from=" + neighbour,
            "--env=PGPASSWORD=" + password,
            "--env=PGCONNECT_TIMEOUT=2",
            "--entrypoint=sh",
            tag,
            "-euc",
            START);
    return new Pooler(member, id);
  }

  /** Whether a client on that machine is answered through the pooler. */
  boolean answers(String database) {
    return isAnswered("127.0.0.1", PORT, database);
  }

  /** Whether a client on that machine is answered by PostgreSQL's own port. */
  boolean isBypassed() {
    return Stream.of("127.0.0.1", member.address())
        .anyMatch(address -> isAnswered(address, "5432", "app"));
  }

  private boolean isAnswered(String host, String port, String database) {
    return Program.docker(
            DEADLINE,
            "",
            "exec",
            container,
            "psql",
            "-h",
            host,
            "-p",
            port,
            "-U",
            "app",
            "-d",
            database,
            "-Xqc",
            "select 1")
        .succeeded();
  }

  @Override
  public void close() {
    Program.docker("rm", "--force", container);
  }
}
