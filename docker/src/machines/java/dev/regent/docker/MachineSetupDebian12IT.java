package dev.regent.docker;

/** Runs the cases of {@code regent setup} on Debian 12. */
final class MachineSetupDebian12IT extends SetupCases {
  MachineSetupDebian12IT() {
    super(Debian.BOOKWORM);
  }
}
