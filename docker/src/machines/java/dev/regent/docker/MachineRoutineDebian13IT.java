package dev.regent.docker;

/** Runs the routine tasks on Debian 13. */
final class MachineRoutineDebian13IT extends RoutineCases {
  MachineRoutineDebian13IT() {
    super(Debian.TRIXIE);
  }
}
