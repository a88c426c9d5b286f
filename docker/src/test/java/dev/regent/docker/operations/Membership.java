package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_SLAVE_NEW;
import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.ConfigurationFile;
import dev.regent.docker.Member;
import java.time.Duration;

/** Changes of the members and of their disks. */
final class Membership {
  private static final String ERASE = "find . -mindepth 1 -delete";

  private Membership() {}

  static void addStandby(Operator operator) {
    operator.withoutFault(() -> removeThird(operator));
    add(operator, Deployment.Third.LOCAL);
  }

  static void remove(Operator operator) {
    if (operator.deployment.third == Deployment.Third.ABSENT) {
      operator.rejected(ARBITER, "remove " + operator.anyStandby());
      operator.withoutFault(() -> add(operator, Deployment.Third.LOCAL));
    }
    removeThird(operator);
  }

  static void ensureRemoteSite(Operator operator) {
    if (operator.deployment.third != Deployment.Third.REMOTE) {
      removeThird(operator);
      add(operator, Deployment.Third.REMOTE);
      new Doctor(operator).awaitSilence();
    }
  }

  private static void add(Operator operator, Deployment.Third role) {
    operator.cluster.compose("up", "--detach", "--no-deps", PG_SLAVE_NEW.toString());
    String command =
        "add %s --host %s --wait%s"
            .formatted(
                PG_SLAVE_NEW,
                PG_SLAVE_NEW.address(),
                role == Deployment.Third.REMOTE ? " --site b" : "");
    if (!operator.runWithFault(ARBITER, command, Duration.ofSeconds(8))) {
      new Doctor(operator).awaitMembers();
      operator.regent(ARBITER, command);
    }
    operator.deployment.third = role;
  }

  static void removeThird(Operator operator) {
    Deployment deployment = operator.deployment;
    if (deployment.third == Deployment.Third.ABSENT) {
      return;
    }
    Upgrades.finishPending(operator); // The member may have the only copy of the former data.
    if (deployment.primary() == PG_SLAVE_NEW) {
      operator.regent(ARBITER, "switchover");
      new Outcomes(operator).awaitReplication();
    }
    if (!operator.isFaultDue() && operator.random.nextBoolean()) {
      operator.cluster.kill(PG_SLAVE_NEW);
    }
    if (!operator.runWithFault(ARBITER, "remove " + PG_SLAVE_NEW, Duration.ofSeconds(2))) {
      eventually(() -> finishRemoval(operator));
    }
    operator.cluster.stop(PG_SLAVE_NEW);
    deployment.onDisk(PG_SLAVE_NEW, ERASE);
    deployment.third = Deployment.Third.ABSENT;
  }

  private static void finishRemoval(Operator operator) {
    if (operator.deployment.primary() == PG_SLAVE_NEW) {
      operator.regent(ARBITER, "switchover");
    }
    if (operator.regent(ARBITER, "status --json").contains('"' + PG_SLAVE_NEW.toString() + '"')) {
      operator.regent(ARBITER, "remove " + PG_SLAVE_NEW);
    }
  }

  static void rebuildStandby(Operator operator) {
    Member standby = operator.anyStandby();
    operator.task(
        operator.anyMember(),
        "reinit %s --force --yes".formatted(standby),
        Duration.ofSeconds(3),
        () -> operator.deployment.primary() == standby);
  }

  static void replaceDisk(Operator operator) {
    Upgrades.finishPending(operator); // The disk may have the only copy of the former data.
    Member member = operator.anyMember();
    Fault.KILL.during(
        operator,
        member,
        () -> {
          operator.deployment.application.awaitWrite();
          operator.deployment.onDisk(member, ERASE);
        });
  }

  static void moveData(Operator operator) {
    Upgrades.finishPending(operator);
    Deployment deployment = operator.deployment;
    Member standby = operator.anyStandby();
    Fault.STOP.during(
        operator,
        standby,
        () -> {
          String former = deployment.onDisk(standby, "ls -d disk.* 2>/dev/null || true");
          operator.offline(
              standby,
              "move-data /var/lib/regent/" + deployment.onDisk(standby, "mktemp -d disk.XXXX"));
          deployment.onDisk(standby, "rm -rf data.old " + former);
        });
  }

  static void switchSites(Operator operator) {
    operator.withoutFault(() -> ensureRemoteSite(operator));
    Member back = operator.anyDataMember();
    boolean isFaultDue = operator.isFaultDue();
    if (!operator.runWithFault(ARBITER, "switchover --site b", Duration.ofSeconds(8))) {
      switchUntilPrimary(operator, "--site b", PG_SLAVE_NEW);
    }
    assertThat(operator.deployment.application.awaitWrites(40).member()).isEqualTo(PG_SLAVE_NEW);
    if (isFaultDue) {
      switchUntilPrimary(operator, "--to " + back, back);
    } else {
      operator.regent(ARBITER, "switchover --to " + back);
    }
  }

  /** Repeats a switchover, which is rejected while a member recovers from a fault. */
  private static void switchUntilPrimary(Operator operator, String target, Member next) {
    eventually(
        () -> {
          if (operator.deployment.primary() != next) {
            operator.regent(ARBITER, "switchover " + target);
          }
        });
  }

  /** A remote standby that cascades or reads the archive must follow a switchover. */
  static void changeUpstream(Operator operator) {
    ensureRemoteSite(operator);
    Deployment deployment = operator.deployment;
    String setting = "replication.upstream." + PG_SLAVE_NEW;
    String source = operator.random.nextBoolean() ? "archive" : operator.anyDataMember().toString();
    String started = deployment.sql(PG_SLAVE_NEW, "select pg_postmaster_start_time()");
    operator.regent(ARBITER, "config set %s %s".formatted(setting, source));
    operator.regent(ARBITER, "switchover --to " + operator.anyStandby());
    int id = deployment.application.awaitWrite().id();
    deployment.sql(deployment.primary(), "select pg_switch_wal()");
    eventually(
        () ->
            assertThat(deployment.sql(PG_SLAVE_NEW, "select id from ledger where id = " + id))
                .as("a row of the new primary, by way of %s", source)
                .isNotEmpty());
    operator.regent(ARBITER, "config unset " + setting);
    assertThat(deployment.sql(PG_SLAVE_NEW, "select pg_postmaster_start_time()"))
        .as("the standby follows without a rewind")
        .isEqualTo(started);
  }

  /** A delayed standby must keep its delay through a rejected switchover. */
  static void delayStandby(Operator operator) {
    ensureRemoteSite(operator);
    Deployment deployment = operator.deployment;
    String delay = "regent.replication.delay.pg-slave-new = 1h\n";
    ConfigurationFile.add(delay);
    reloadDelay(operator, "1h");
    int id = deployment.application.awaitWrite().id();
    operator.regent(ARBITER, "pause");
    operator.rejected(ARBITER, "switchover --site b");
    operator.regent(ARBITER, "resume");
    assertThat(deployment.sql(PG_SLAVE_NEW, "select id from ledger where id = " + id))
        .as("a recent row on the delayed standby")
        .isEmpty();
    ConfigurationFile.remove(delay);
    reloadDelay(operator, "0");
  }

  private static void reloadDelay(Operator operator, String shown) {
    operator.regent(ARBITER, "reload");
    eventually(
        () ->
            assertThat(operator.deployment.sql(PG_SLAVE_NEW, "show recovery_min_apply_delay"))
                .isEqualTo(shown));
  }
}
