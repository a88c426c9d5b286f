package dev.regent.docker;

/** Runs the cases of {@code regent setup} on Debian 13. */
final class MachineSetupDebian13IT extends SetupCases {
  MachineSetupDebian13IT() {
    super(Debian.TRIXIE);
  }
}
