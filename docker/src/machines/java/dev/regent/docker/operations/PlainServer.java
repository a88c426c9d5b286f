package dev.regent.docker.operations;

import dev.regent.docker.Client;
import dev.regent.docker.Debian;
import dev.regent.docker.Machine;
import dev.regent.docker.MachineCluster;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A PostgreSQL server without Regent on a machine of its own. It is the control for a load. */
final class PlainServer implements AutoCloseable {
  static final Machine MACHINE = new Machine("plain", 99);

  /** Debian's server uses TLS and SCRAM, as a member does. */
  private static final String CREATE =
      """
      pg_dropcluster --stop 17 main
      pg_createcluster 17 main --port 5432 -o max_connections=1100 -o 'listen_addresses=*'
      echo 'host all all 10.0.7.0/24 scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
      systemctl start postgresql@17-main""";

  private static final Duration PACE = Duration.ofMillis(200);

  PlainServer(String password) {
    MACHINE.make(Debian.TRIXIE.withPostgres());
    MachineCluster.awaitBoot(MACHINE);
    MACHINE.type(CREATE);
    MACHINE.sql("create user app password '%s'".formatted(password));
    MACHINE.sql("create database app owner app");
  }

  /** Runs the load, and returns the longest time in which no new session could commit. */
  Duration longestOutageDuring(Runnable load, Writers writers) {
    CompletableFuture<?> running = Servers.inBackground(load);
    long longest = 0;
    boolean hasEnded;
    do {
      hasEnded = running.isDone();
      long begin = System.nanoTime();
      Await.elapse(PACE);
      try (Client client = writers.connect(MACHINE.address())) {
        new Await(PACE)
            .present(
                "the plain server commits",
                MachineOperator.PATIENCE,
                () -> client.answer("select pg_logical_emit_message(true, 'control', '')"));
      }
      longest = Math.max(longest, System.nanoTime() - begin);
    } while (!hasEnded);
    running.join();
    return Duration.ofNanos(longest);
  }

  @Override
  public void close() {
    MACHINE.remove();
  }
}
