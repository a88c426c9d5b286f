package dev.regent.docker;

import dev.regent.testing.Area;

/** Runs the cases of {@code regent setup} on Debian 13. */
@Area("install")
final class MachineSetupDebian13IT extends SetupCases {
  MachineSetupDebian13IT() {
    super(Debian.TRIXIE);
  }
}
