package dev.regent.docker;

import dev.regent.testing.Area;

/** Runs the routine tasks on Debian 13. */
@Area("systemd")
final class MachineRoutineDebian13IT extends RoutineCases {
  MachineRoutineDebian13IT() {
    super(Debian.TRIXIE);
  }
}
