package dev.regent.node.postgres.upgrade;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;

/** The two kinds of what is found before an upgrade. */
final class Remarks {
  private Remarks() {}

  /** What would stop it. */
  static Finding obstacle(ProblemCode code, String problem, String remedy) {
    return Finding.of(code, Tone.BAD, problem, "", remedy);
  }

  /** What does not stop it, and has to be known or done afterwards. */
  static Finding note(ProblemCode code, String problem, String remedy) {
    return Finding.of(code, Tone.WARNING, problem, "", remedy);
  }
}
