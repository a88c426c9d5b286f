package dev.regent.docker;

/** Runs the routine tasks on Debian 12. */
final class MachineRoutineDebian12IT extends RoutineCases {
  MachineRoutineDebian12IT() {
    super(Debian.BOOKWORM);
  }
}
