package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Applies the comparison of {@link LayoutCases} to a server of Debian that has no Patroni. */
@Area("patroni-layouts")
final class PlainAdoptionIT {
  private static final String SERVER =
      """
      cat >>/etc/postgresql/17/main/postgresql.conf <<END
      listen_addresses = '*'
      logging_collector = on
      log_line_prefix = '%t [%p] '
      tcp_keepalives_idle = 300
      archive_mode = on
      archive_command = 'ARCHIVE'
      END
      echo 'host shop shop 10.0.7.0/24 scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
      systemctl restart postgresql@17-main""";

  @AfterAll
  static void end() {
    Machine.removeAll();
  }

  @Test
  void theAdoptionChangesOnlyWhatSetupHasNamedBeforeTheJoin() throws IOException {
    MachineCluster.bootMembers(Debian.TRIXIE);
    for (Machine each : new Machine[] {FIRST, SECOND, ARBITER}) {
      each.type("apt install --no-install-recommends ./regent.deb");
    }
    FIRST.type(SERVER.replace("ARCHIVE", OwnBackups.ARCHIVE));
    FIRST.sql("create role shop login password 'one'");
    FIRST.sql("create database shop owner shop");
    OwnBackups.configure(FIRST);
    FIRST.type(Observations.BACKREST + "stanza-create");
    Observations original = Observations.of(FIRST);

    String announced =
        FIRST.type(
            "regent setup --data pg-1=10.0.7.1 --data pg-2=10.0.7.2 --arbiter arbiter=10.0.7.3");
    FIRST.type("scp regent/pg-2.bundle pg-2:; scp regent/arbiter.bundle arbiter:");
    SECOND.type("regent setup --join pg-2.bundle");
    ARBITER.type("regent setup --join arbiter.bundle");
    FIRST.type(MachineCluster.JOIN_FIRST);
    new MachineCluster().awaitRedundant();

    assertThat(Observations.of(FIRST).unannouncedSince(original, announced)).isEmpty();
    OwnBackups.assertRestorable(FIRST);
  }
}
