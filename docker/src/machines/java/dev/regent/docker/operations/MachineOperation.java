package dev.regent.docker.operations;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What can happen to the machines. Each operation is valid in any state that another one leaves.
 */
@SuppressWarnings("ImmutableEnumChecker") // The procedures have no state.
enum MachineOperation implements Mode.Kind {
  SWITCHOVER(MachineTasks::switchOver),
  PARAMETER(MachineTasks::changeParameterAndRestart),
  BACKUP(MachineTasks::backUp),
  REINIT(MachineTasks::rebuildStandby),
  MANUAL_FAILOVER(MachineTasks::failOverManually),
  ASYNCHRONOUS(MachineTasks::switchOverWithAsynchronousCommits),
  TABLESPACE(MachineTasks::createOrDropTablespace),
  VIRTUAL_IP(MachineTasks::addOrRemoveVirtualAddress),
  NEW_ADDRESS(MachineTasks::moveStandby),
  SHARED_ARBITER(MachineTasks::addAndRemoveSharedArbiter),
  REBOOT(MachineFaults::reboot),
  POWER_CUT(MachineFaults::cutPower),
  SITE_POWER_CUT(MachineFaults::cutPowerOfAll),
  HEAVY_LOAD(LoadFaults::saturateProcessors),
  OVERLOAD(LoadFaults::overload),
  BULK_WRITE(MachineFaults::cutPowerDuringBulkWrite),
  DAMAGED_FILE(MachineFaults::damageFile),
  FAILING_LOGINS(MachineFaults::deleteSharedMemory),
  LOST_REPOSITORY(MachineFaults::loseRepository),
  FORGOTTEN_CONNECTIONS(NetworkFaults::forgetConnections),
  ISOLATE(NetworkFaults::isolate),
  NETWORK_OUTAGE(NetworkFaults::cutAllLinks),
  DEAD_NAME_SERVER(NetworkFaults::failOverWithoutNameServer);

  private final Consumer<MachineOperator> procedure;

  MachineOperation(Consumer<MachineOperator> procedure) {
    this.procedure = procedure;
  }

  /** Returns the operations that a cluster of this origin allows. */
  static Set<MachineOperation> possibleAfter(Servers.Origin origin) {
    return origin == Servers.Origin.PATRONI
        ? EnumSet.complementOf(EnumSet.of(BACKUP, LOST_REPOSITORY, NEW_ADDRESS, DEAD_NAME_SERVER))
        : EnumSet.allOf(MachineOperation.class);
  }

  void run(MachineOperator operator) {
    procedure.accept(operator);
  }
}
