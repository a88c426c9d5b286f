package dev.regent.docker;

import dev.regent.testing.Area;

/** Runs the cases of {@code regent setup} on Debian 12. */
@Area("debian12")
final class MachineSetupDebian12IT extends SetupCases {
  MachineSetupDebian12IT() {
    super(Debian.BOOKWORM);
  }
}
