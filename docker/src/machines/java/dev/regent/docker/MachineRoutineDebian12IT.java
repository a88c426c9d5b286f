package dev.regent.docker;

import dev.regent.testing.Area;

/** Runs the routine tasks on Debian 12. */
@Area("debian12")
final class MachineRoutineDebian12IT extends RoutineCases {
  MachineRoutineDebian12IT() {
    super(Debian.BOOKWORM);
  }
}
