package dev.regent.docker;

import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A plain PostgreSQL server in the members' network that no node manages.
 *
 * @param container the name of its container and host
 */
public record Beside(String container) implements AutoCloseable {
  private static final String START =
      """
      initdb --auth=trust --username=postgres --pgdata=/tmp/data >/tmp/initdb
      echo 'host all all all trust' >>/tmp/data/pg_hba.conf
      exec postgres -D /tmp/data -c listen_addresses=* -c unix_socket_directories=/tmp -c wal_level=logical""";

  /** Starts a server from the members' image, and waits until it answers. */
  public static Beside start(ContainerCluster cluster, String name) {
    Beside beside = new Beside(Compose.PROJECT + "-" + name);
    beside.close();
    Program.docker(
        "run",
        "--detach",
        "--name",
        beside.container,
        "--network",
        Compose.NETWORK,
        "--entrypoint",
        "sh",
        cluster.image(),
        "-ec",
        START);
    new Await()
        .until(name + " answers", TestCluster.TIMEOUT, () -> beside.tried("select 1").succeeded());
    return beside;
  }

  /** Runs these statements, and returns the result of the last one. */
  public String ask(String... statements) {
    return tried(statements).orFail().output().strip();
  }

  private Program.Result tried(String... statements) {
    List<String> command =
        new ArrayList<>(
            List.of("exec", container, "psql", "-h", "/tmp", "-U", "postgres", "-XAtq"));
    for (String statement : statements) {
      command.addAll(List.of("-c", statement));
    }
    return Program.docker(Duration.ofMinutes(1), "", command.toArray(String[]::new));
  }

  /** Starts a script in the background. */
  void begin(String script) {
    Program.docker("exec", "--detach", container, "sh", "-c", script);
  }

  String run(String script) {
    return Program.docker("exec", container, "sh", "-c", script);
  }

  @Override
  public void close() {
    Program.docker(Duration.ofMinutes(1), "", "rm", "--force", container);
  }
}
