package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.PatroniMachines.CONTROL;
import static dev.regent.docker.PatroniMachines.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Kills setup at each step of a migration and of the return, and then continues or undoes. Patroni
 * has its configuration in the data directory, and a client writes to every server that lets it.
 */
@Area("migration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PatroniInterruptionIT {
  /** Patroni's own layout, in a directory whose parent belongs to root. */
  private static final String PLAIN_LAYOUT =
      "/^  \\(method\\|config_dir\\|create_replica_method\\):\\|^    - pg_clonecluster/d;"
          + " s,data_dir: .*,data_dir: /srv/patroni,;"
          + " s/^      password: *$/      password: super-pass/";

  /** Replaces a program, and kills setup before or after a command that matches $STEP. */
  private static final String TRAP =
      """
      mkdir trap
      cat >trap/systemctl <<'END'
      #!/bin/sh
      case "${0##*/} $*" in $STEP) kill -KILL $SETUP; exit 1 ;; esac
      case "after ${0##*/} $*" in $STEP) PATH=${PATH#*:} "${0##*/}" "$@"; kill -KILL $SETUP; exit 1 ;; esac
      PATH=${PATH#*:} exec "${0##*/}" "$@"
      END
      chmod +x trap/systemctl
      for program in runuser mv nft; do cp trap/systemctl trap/$program; done""";

  private static final String WARMING_UP = "* start regent";
  private static final String STOPPING = "*pg_ctl * stop *";

  /** The commands with which the steps of a join begin, up to the adoption. */
  private static final List<String> STEPS =
      List.of(
          "* adopt --dry-run *",
          WARMING_UP,
          "mv *disabled-by-regent",
          "*/regent.adopt",
          "* stop patroni@*",
          STOPPING,
          "* move-data *",
          "after * move-data *");

  private static final String STARTED = "* enable regent";
  private static final String DROPPING_SLOTS = "* --host=/var/run/postgresql,/tmp *";

  private static final List<String> RETURN_STEPS =
      List.of(
          "* stop --no-block regent",
          "* disable --now regent",
          "nft delete *",
          "*rm -rf \"$0\"/regent.*",
          "mv *.yml",
          "* start patroni@*");

  private static final String BACK = "regent setup --to-patroni --accept-changes";
  private static final MachineCluster CLUSTER = new MachineCluster();
  private static RunningWriter everywhere;
  private static List<String> inodes;

  @BeforeAll
  static void begin() throws IOException {
    PatroniMachines.begin(PLAIN_LAYOUT);
    PatroniMachines.keepPassword();
    DATA.forEach(each -> each.type(TRAP));
    inodes = PatroniMachines.inodes();
    everywhere = PatroniMachines.onEveryServer();
    List<String> commands = PatroniMachines.commands("Migrate", FIRST);
    FIRST.type(commands.getFirst() + " --accept-changes");
    FIRST.type(String.join("\n", commands.subList(1, 3)));
  }

  @AfterAll
  static void end() {
    try {
      everywhere.finish().assertNothingLost();
    } finally {
      Machine.removeAll();
    }
  }

  private static String join(Machine machine) {
    return PatroniMachines.commands("Migrate", machine).getLast() + " --accept-changes";
  }

  /** Only the leader starts its node before it stops Patroni. */
  private static List<String> stepsOf(Machine machine) {
    return STEPS.stream().filter(it -> machine.equals(FIRST) || !it.equals(WARMING_UP)).toList();
  }

  private static void kill(Machine machine, String command, String step) {
    Program.Result result =
        machine.tryToType(
            "(PATH=/root/trap:$PATH STEP='%s' SETUP=$BASHPID exec %s) 2>&1 || echo status $?"
                .formatted(step, command));
    assertThat(result.output()).as("killed at %s", step).endsWith("status 137\n");
  }

  private static void assertUnderPatroni(Machine machine, String check) {
    CLUSTER.await.until(
        "Patroni runs " + machine.name(),
        TIMEOUT,
        () -> PatroniMachines.health(machine, check).equals("200"));
    assertThat(
            machine.type(
                "systemctl is-active patroni@17-main; ls -R /etc/patroni /etc/systemd/system"
                    + " /srv/patroni/*.*"))
        .doesNotContain("disabled-by-regent", "regent.service\n", "/regent.");
  }

  private static void returnAll() {
    PatroniMachines.returnAcceptingChanges(FIRST, SECOND);
    PatroniMachines.awaitReplica(FIRST, SECOND);
    assertUnderPatroni(FIRST, "/primary");
    assertUnderPatroni(SECOND, "/replica");
    assertThat(PatroniMachines.inodes()).isEqualTo(inodes);
  }

  @Test
  @Order(1)
  @Area("interruptions")
  void theReplicasJoinCanBeUndoneAtEachStep() {
    FIRST.type(CONTROL + "pause --wait");
    ARBITER.type(join(ARBITER));
    for (String step : Stream.concat(stepsOf(SECOND).stream(), Stream.of(STARTED)).toList()) {
      kill(SECOND, join(SECOND), step);
      SECOND.type(BACK);
      PatroniMachines.awaitReplica(FIRST, SECOND);
      assertUnderPatroni(SECOND, "/replica");
    }
  }

  @Test
  @Order(2)
  @Area("interruptions")
  void theLeadersJoinCanBeUndoneAtEachStep() {
    SECOND.type(join(SECOND));
    for (String step : STEPS) {
      kill(FIRST, join(FIRST), step);
      FIRST.type(BACK);
      assertUnderPatroni(FIRST, "/primary");
    }

    // Without the arbiter, the node waits before it adopts the database.
    kill(FIRST, join(FIRST), STOPPING);
    ARBITER.type("systemctl stop regent");
    kill(FIRST, join(FIRST), STARTED);
    FIRST.type("regent setup --undo");
    assertUnderPatroni(FIRST, "/primary");
    ARBITER.type("systemctl start regent");

    kill(FIRST, join(FIRST), STARTED);
    CLUSTER.awaitRedundant();
    returnAll();
  }

  @Test
  @Order(3)
  void noJoinBeginsBeforePatroniIsPausedOrOutOfOrder() {
    assertThat(SECOND.tryToType(join(SECOND) + " 2>&1").output()).contains("pause --wait");
    FIRST.type(CONTROL + "pause --wait");
    assertThat(FIRST.tryToType(join(FIRST) + " 2>&1").output()).contains("still runs on pg-2");
    ARBITER.type(join(ARBITER));
  }

  @Test
  @Order(4)
  void bothJoinsContinueAfterEachStepAndAfterAPowerLoss() {
    for (Machine each : List.of(SECOND, FIRST)) {
      for (String step : stepsOf(each)) {
        kill(each, join(each), step);
        if (step.equals(STOPPING)) {
          each.kill();
          each.start();
          CLUSTER.await.until(
              each.name() + " has booted",
              TIMEOUT,
              () ->
                  each.tryToType("systemctl is-system-running")
                      .output()
                      .matches("(running|degraded)\n"));
        }
      }
      kill(each, join(each), STARTED);
      if (each.equals(FIRST)) {
        kill(each, join(each), DROPPING_SLOTS);
      }
      each.type(join(each));
    }

    CLUSTER.awaitRedundant();
    assertThat(
            FIRST.sql(
                "select slot_name from pg_replication_slots where slot_name <> 'regent__rewind'"))
        .isEqualTo("regent_pg_2");
    assertThat(FIRST.type(join(FIRST))).contains("Nothing was changed.");
  }

  @Test
  @Order(5)
  void theReturnContinuesAfterEachStep() {
    CLUSTER.makePrimary(FIRST, SECOND);
    ARBITER.type(BACK);
    for (Machine each : DATA) {
      RETURN_STEPS.forEach(step -> kill(each, BACK, step));
      each.type(BACK);
    }

    returnAll();
  }
}
