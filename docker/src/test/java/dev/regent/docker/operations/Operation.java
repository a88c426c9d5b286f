package dev.regent.docker.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;

/** What can happen to the cluster. Each operation is valid in any state that another one leaves. */
@SuppressWarnings("ImmutableEnumChecker") // The procedures have no state.
enum Operation implements Mode.Kind {
  INSPECT(Routine::inspect, "status", "history", "events", "url", "explain"),
  SWITCHOVER(Routine::switchOver, "switchover"),
  RESTART(Routine::restart, "restart"),
  PAUSE(Routine::pause, "pause", "resume"),
  BULK_WRITE(Routine::writeInBulk),
  LARGE_TABLE(Routine::createOrDropLargeTable),
  MISTAKES(Routine::makeMistakes),
  PARAMETER(Routine::setParameter, "config"),
  SETTING(Routine::changeSetting, "config"),
  STRICT(Routine::loseStandbysInStrictMode, "config"),
  EDIT_FILE(Routine::editFileAndRestart, "reload", "restart"),
  PASSWORDS(Routine::rotatePasswords, "passwords"),
  CERTIFICATES(Routine::renewCertificates),
  POOLER_FILE(Routine::configurePooler),
  POOLER_STATE(Routine::leaveSessionState),
  ADD(Membership::addStandby, "add"),
  REMOVE(Membership::remove, "remove"),
  REINIT(Membership::rebuildStandby, "reinit"),
  NEW_DISK(Membership::replaceDisk),
  MOVE_DATA(Membership::moveData, "move-data"),
  SWITCH_SITES(Membership::switchSites, "switchover"),
  DELAY(Membership::delayStandby),
  UPSTREAM(Membership::changeUpstream, "config", "switchover"),
  BACKUP(Backups::backUp, "backup"),
  VERIFY(Backups::verify, "backup"),
  RESTORE_TABLE(Backups::restoreTable, "restore"),
  RESTORE(Backups::restoreCluster, "restore"),
  REPOSITORY_OUTAGE(Repositories::strike),
  UPDATE(Upgrades::updateRegent),
  UPGRADE(Upgrades::upgradePostgres, "upgrade"),
  ROLLBACK(Upgrades::rollBack),
  KILL(Fault.KILL::strike),
  STOP(Fault.STOP::strike),
  FREEZE(Fault.FREEZE::strike),
  ISOLATE(Fault.ISOLATE::strike),
  FULL_DISK(Fault.FULL_DISK::strike),
  CRASH(Disasters::crashPostgres),
  POWER_CUT(Disasters::cutPower),
  SNAPSHOT(Disasters::revertSnapshot),
  LOSE_QUORUM(Disasters::loseQuorum, "promote"),
  LOSE_SITE(Disasters::loseSite, "promote");

  private final Consumer<Operator> procedure;
  private final List<String> commands;

  Operation(Consumer<Operator> procedure, String... commands) {
    this.procedure = procedure;
    this.commands = List.of(commands);
  }

  void run(Operator operator) {
    procedure.accept(operator);
    assertThat(commands)
        .as("the commands that %s declares", this)
        .isSubsetOf(operator.typedCommands());
  }

  /** The commands that the operation always types. */
  List<String> commands() {
    return commands;
  }

  @Override
  public boolean isTask() {
    return EnumSet.of(
            SWITCHOVER,
            RESTART,
            PARAMETER,
            EDIT_FILE,
            PASSWORDS,
            ADD,
            REMOVE,
            SWITCH_SITES,
            REINIT,
            BACKUP,
            VERIFY,
            RESTORE,
            UPGRADE,
            ROLLBACK)
        .contains(this);
  }
}
