package dev.regent.docker.operations;

import dev.regent.docker.Client;
import dev.regent.docker.Machine;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A PostgreSQL server without Regent on a member's machine. It is the control for a load. */
final class PlainServer implements AutoCloseable {
  static final int PORT = 5499;

  private static final String PG_CTL =
      "cd /; runuser -u postgres -- /usr/lib/postgresql/17/bin/pg_ctl -s -D /var/tmp/plain";

  /** A login must cost as much as on the member, so the server also uses TLS and SCRAM. */
  private static final String START =
      """
      %1$s init -o --auth=trust
      runuser -u postgres -- psql -XAt >>/var/tmp/plain/postgresql.conf <<'END'
      select format('%%s = %%L', name, setting) from pg_settings
      where name in ('ssl', 'ssl_cert_file', 'ssl_key_file', 'max_connections');
      END
      echo 'host all all all scram-sha-256' >>/var/tmp/plain/pg_hba.conf
      %1$s start -l /var/tmp/plain/log -o '-h 0.0.0.0 -k /tmp -p %2$d' || { cat /var/tmp/plain/log; exit 1; }
      psql -X -h /tmp -p %2$d -U postgres -c "create user app password '$(cat /etc/regent/secrets/app)'" \\
        -c 'create database app owner app'""";

  private static final Duration PACE = Duration.ofMillis(200);

  private final Machine machine;

  PlainServer(Machine machine) {
    this.machine = machine;
    machine.type(START.formatted(PG_CTL, PORT));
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
      try (Client client = writers.connect(machine.address(), PORT)) {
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
    machine.type(PG_CTL + " stop -m immediate; rm -r /var/tmp/plain");
  }
}
