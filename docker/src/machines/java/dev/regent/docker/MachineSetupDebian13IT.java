package dev.regent.docker;

import dev.regent.testing.Area;

/** Runs the cases of {@code regent setup} on Debian 13. */
@Area("debian13")
final class MachineSetupDebian13IT extends SetupCases {
  MachineSetupDebian13IT() {
    super(Debian.TRIXIE);
  }
}
