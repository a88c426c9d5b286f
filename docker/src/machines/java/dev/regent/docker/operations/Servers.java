package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Debian;
import dev.regent.docker.Machine;
import dev.regent.docker.MachineCluster;
import dev.regent.docker.PatroniMachines;
import dev.regent.docker.Release;
import dev.regent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Machines with systemd on which the package is installed as the manual says. */
final class Servers {
  static final List<Machine> DATA = List.of(FIRST, SECOND);
  static final List<Machine> MEMBERS = List.of(FIRST, SECOND, ARBITER);
  static final String VIRTUAL_ADDRESS = "10.0.7.100";
  static final String REPOSITORY = "/var/lib/pgbackrest";

  private static final String DOMAIN = ".db.test";

  /** The hosts file serves the shared arbiter, which runs on the name server's machine. */
  private static final String NAME_SERVER =
      """
      printf '%s\\n' bind-interfaces listen-address=10.0.7.5 domain-needed bogus-priv no-hosts \\
        addn-hosts=/etc/zone local=/db.test/ >/etc/dnsmasq.d/zone.conf
      systemctl restart dnsmasq
      cat /etc/zone >>/etc/hosts""";

  /** Unlike a real disk, a container's file system cannot rename a directory of its image. */
  private static final String EXISTING_DATABASE =
      """
      pg_dropcluster --stop 17 main
      pg_createcluster 17 main --port 5432
      echo 'host all all 10.0.7.0/24 scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
      echo "listen_addresses = '*'" >/etc/postgresql/17/main/conf.d/clients.conf
      systemctl start postgresql@17-main
      cd /; runuser -u postgres -- psql -c 'create table kept as select 1'""";

  /** How the cluster comes into being. */
  enum Origin {
    ADOPTION,
    NEW,

    /** Such a cluster has Patroni's IP addresses instead of host names, and no backups. */
    PATRONI
  }

  private Servers() {}

  /** Installs the package of this release, or else of the checkout, and creates the cluster. */
  static void create(Origin origin, Optional<Release> release) {
    try {
      if (origin == Origin.PATRONI) {
        assertThat(release).as("only the checkout can migrate from Patroni").isEmpty();
        migrate();
      } else {
        Path file =
            release.isPresent()
                ? MachineCluster.find(release.get().packages(), "*.deb")
                : MachineCluster.built("*_a??64.deb");
        setUp(origin, file, release.isEmpty());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void setUp(Origin origin, Path file, boolean hasClassCache) throws IOException {
    Machine.createNetwork();
    WEB.make(Debian.TRIXIE.withNameServer());
    MachineCluster.awaitBoot(WEB);
    for (Machine each : List.of(FIRST, SECOND, ARBITER, WEB)) {
      WEB.type("echo '%s %s %s' >>/etc/zone".formatted(each.address(), host(each), each.name()));
    }
    WEB.type(NAME_SERVER);
    WEB.put(file, "/root/regent.deb");
    for (Machine each : MEMBERS) {
      String image = each.equals(ARBITER) ? Debian.TRIXIE.plain() : Debian.TRIXIE.withPostgres();
      each.makeWithNameServer(
          hasClassCache ? MachineCluster.withClassCache(image, file) : image, WEB);
      each.put(file, "/root/regent.deb");
    }
    MEMBERS.forEach(MachineCluster::awaitBoot);
    ARBITER.type("apt-get install --no-install-recommends pgbackrest >/dev/null");
    FIRST.type(origin == Origin.ADOPTION ? EXISTING_DATABASE : "pg_dropcluster --stop 17 main");
    MachineCluster.page("install/debian.md")
        .type(
            "Create the cluster",
            (machine, lines) ->
                MachineCluster.named(machine)
                    .type(
                        lines
                            .replaceAll("([\\w-]+)=10\\.0\\.7\\.\\d", "$1=$1" + DOMAIN)
                            .replace(
                                "setup --data",
                                "setup --backup arbiter:%s --data".formatted(REPOSITORY))));
    if (origin == Origin.ADOPTION) {
      retry(() -> assertThat(FIRST.sql("table kept")).as("the adopted table").isEqualTo("1"));
    }
  }

  private static void migrate() throws IOException {
    PatroniMachines.begin("");
    PatroniMachines.keepPassword();
    new MachineCluster().type(PatroniMachines.PAGE, "Migrate");
    retry(() -> ARBITER.type("regent config set failover automatic"));
  }

  /** Repeats a command that needs the new cluster's first primary. */
  static void retry(Runnable command) {
    new Await(Duration.ofSeconds(1)).untilAsserted(MachineOperator.PATIENCE, command);
  }

  /** Acts on all machines at the same time, whereas a parallel stream has one thread per core. */
  static void atOnce(List<Machine> machines, Consumer<Machine> action) {
    try {
      CompletableFuture.allOf(
              machines.stream()
                  .map(each -> inBackground(() -> action.accept(each)))
                  .toArray(CompletableFuture[]::new))
          .join();
    } catch (CompletionException e) {
      throw new AssertionError(e.getMessage(), e);
    }
  }

  static CompletableFuture<?> inBackground(Runnable action) {
    return CompletableFuture.runAsync(action, Thread::startVirtualThread);
  }

  /** Cuts the power of all members, and restores it. */
  static void powerCycle() {
    atOnce(Machine.running(MEMBERS).toList(), Machine::kill);
    atOnce(MEMBERS, Machine::start);
  }

  static String host(Machine machine) {
    return machine.name() + DOMAIN;
  }

  /** Changes the address that the name server gives for a machine. */
  static void publish(Machine machine, String address) {
    WEB.type(
        "sed -i '/ %s /s/^[^ ]*/%s/' /etc/zone; systemctl reload dnsmasq"
            .formatted(host(machine), address));
  }

  static Machine partnerOf(Machine member) {
    return member.equals(FIRST) ? SECOND : FIRST;
  }

  static List<Machine> membersExcept(Machine member) {
    return MEMBERS.stream().filter(other -> !other.equals(member)).toList();
  }

  /** Runs statements in the application's database as the superuser. */
  static String query(Machine member, String statements) {
    return member
        .type(
            "cd /; runuser -u postgres -- psql -XAtq -vON_ERROR_STOP=1 app <<'END'\n%s\nEND"
                .formatted(statements))
        .strip();
  }
}
