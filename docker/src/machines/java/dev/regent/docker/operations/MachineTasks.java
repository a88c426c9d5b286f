package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Machine;
import dev.regent.docker.MachineCluster;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;

/** The manual's procedures on machines. */
final class MachineTasks {
  private static final String CONFIGURATION = "/etc/regent/application.conf";

  private MachineTasks() {}

  static void switchOver(MachineOperator operator) {
    Machine successor = operator.standby();
    operator.explainPromotion();
    operator.type(operator.anyMember(), "regent switchover");
    assertThat(operator.primary()).isEqualTo(successor);
  }

  static void changeParameterAndRestart(MachineOperator operator) {
    String parameter = "show max_files_per_process";
    int value = Integer.parseInt(FIRST.sql(parameter)) + 1;
    operator.type(operator.anyMember(), "regent config set max_files_per_process " + value);
    operator.awaitFirstProblem(Servers.MEMBERS, List.of(), ProblemCode.RESTART_PENDING);
    operator.explainPromotion();
    operator.type(operator.anyMember(), "regent restart --pending");
    operator.awaitRedundancy();
    assertThat(Servers.DATA).map(each -> each.sql(parameter)).containsOnly("" + value);
  }

  static void backUp(MachineOperator operator) {
    operator.type(operator.anyDataMember(), "regent backup --type incr");
    operator.type(operator.anyDataMember(), "regent backup verify");
  }

  static void rebuildStandby(MachineOperator operator) {
    operator.type(
        operator.anyMember(),
        "regent reinit --force --yes --timeout 150 " + operator.standby().name());
  }

  static void failOverManually(MachineOperator operator) {
    Machine primary = operator.primary();
    operator.type(ARBITER, "regent config set failover manual");
    operator.during(
        () -> {
          operator.withoutPrimary(
              () -> {
                primary.kill();
                operator.awaitFirstProblem(
                    Servers.membersExcept(primary),
                    List.of(primary),
                    ProblemCode.MEMBER_UNREACHABLE);
                operator.eventually(
                    () ->
                        assertThat(operator.problems(ARBITER))
                            .map(MachineOperator.Problem::code)
                            .contains("FAILOVER_AWAITS_COMMAND"));
              });
          operator.type(ARBITER, "regent failover");
          assertThat(operator.primary()).isNotEqualTo(primary);
        },
        () -> {
          primary.start();
          operator.type(ARBITER, "regent config set failover automatic");
        });
  }

  /** A switchover loses no commit at any commit level. */
  static void switchOverWithAsynchronousCommits(MachineOperator operator) {
    operator.type(ARBITER, "regent config set replication.synchronous-commit local");
    operator.during(
        () -> {
          operator.awaitFirstProblem(Servers.MEMBERS, List.of(), ProblemCode.ASYNCHRONOUS_COMMIT);
          switchOver(operator);
        },
        () -> operator.type(ARBITER, "regent config unset replication.synchronous-commit"));
  }

  /** The ledger lives in the tablespace until the next such step. */
  static void createOrDropTablespace(MachineOperator operator) {
    Machine primary = operator.primary();
    if (primary.sql("select spcname from pg_tablespace").contains("fast")) {
      Servers.query(primary, "alter table ledger set tablespace pg_default; drop tablespace fast");
      return;
    }
    List<String> backups = fullBackups();
    List<String> commands =
        MachineCluster.page("administration/tablespaces.md").blocks("Create a tablespace");
    // The manual asks for an empty directory, but clones and set-aside data leave folders there.
    Servers.DATA.forEach(each -> operator.type(each, "rm -rf /ssd/fast; " + commands.getFirst()));
    operator.type(
        primary, commands.getLast().replace("sudo -u postgres", "runuser -u postgres --"));
    Servers.query(primary, "alter table ledger set tablespace fast");
    // Regent warns until it has replaced the backup, and that warning belongs to this step.
    if (!backups.isEmpty()) {
      operator.within(
          MachineOperator.PATIENCE,
          () ->
              assertThat(fullBackups())
                  .as("a full backup that has the new tablespace")
                  .anyMatch(it -> !backups.contains(it)));
    }
  }

  /** Lists the complete full backups. A cluster that was migrated from Patroni has none. */
  private static List<String> fullBackups() {
    String manifests = Servers.REPOSITORY + "/backup/*/*F/backup.manifest";
    return ARBITER.tryToType("ls " + manifests).output().lines().toList();
  }

  static boolean hasVirtualAddress() {
    return ARBITER
        .tryToType("grep -q '^regent.fence.virtual-address' " + CONFIGURATION)
        .succeeded();
  }

  static void addOrRemoveVirtualAddress(MachineOperator operator) {
    String edit =
        hasVirtualAddress()
            ? "sed -i '/^regent.fence.virtual-address/d' " + CONFIGURATION
            : "echo 'regent.fence.virtual-address = \"%s\"' >>%s"
                .formatted(Servers.VIRTUAL_ADDRESS, CONFIGURATION);
    Servers.MEMBERS.forEach(each -> operator.type(each, edit));
    operator.explainPromotion();
    for (Machine each : List.of(operator.standby(), ARBITER, operator.primary())) {
      operator.type(each, "systemctl restart regent");
      operator.awaitRedundancy();
    }
  }

  /** The standby returns under its name at another address, and then at its former one. */
  static void moveStandby(MachineOperator operator) {
    Machine standby = operator.standby();
    operator.during(
        () -> move(operator, standby, "10.0.7.2" + standby.number()),
        () -> move(operator, standby, standby.address()));
  }

  private static void move(MachineOperator operator, Machine standby, String address) {
    operator.type(standby, "systemctl stop regent");
    operator.type(
        standby,
        """
        ip -4 address flush dev eth0
        ip address add %s/24 dev eth0
        ip route add default via %s"""
            .formatted(address, Machine.GATEWAY));
    Servers.publish(standby, address);
    operator.type(standby, "systemctl start regent");
    operator.awaitRedundancy();
    assertThat(operator.primary().sql("select client_addr from pg_stat_replication"))
        .isEqualTo(address);
  }

  /** Adds a second arbiter, switches over, and removes that arbiter again. */
  static void addAndRemoveSharedArbiter(MachineOperator operator) {
    WEB.type("command -v regent || apt-get install --no-install-recommends ./regent.deb");
    operator.type(WEB, "systemctl start regent-arbiter");
    operator.type(FIRST, "regent setup --add arbiter-2=%s --role arbiter".formatted(WEB.address()));
    operator.type(FIRST, "scp regent/arbiter-2.bundle web:");
    operator.type(WEB, "regent arbiter add arbiter-2.bundle");
    operator.eventually(() -> WEB.type("regent status --all | grep ' pg-.*safe'"));
    operator.awaitRedundancy();
    switchOver(operator);
    operator.awaitRedundancy();
    operator.type(FIRST, "regent remove arbiter-2");
    operator.type(WEB, "regent arbiter remove $(basename /var/lib/regent/clusters/*.conf .conf)");
    operator.type(WEB, "systemctl stop regent-arbiter");
  }
}
