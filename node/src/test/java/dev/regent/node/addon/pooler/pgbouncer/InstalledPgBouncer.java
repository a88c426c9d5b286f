package dev.regent.node.addon.pooler.pgbouncer;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the PgBouncer that the tests run. */
final class InstalledPgBouncer {
  private InstalledPgBouncer() {}

  /** Returns the program, or skips the test if it is missing or too old. */
  static Path orSkip() throws IOException, InterruptedException {
    Optional<Path> found =
        Optional.of(Path.of("../target/tools/bin/pgbouncer").toAbsolutePath())
            .filter(path -> path.toFile().exists())
            .or(Follower::findProgram);
    assumeTrue(found.isPresent(), "pgbouncer is neither in target/tools/bin nor on the PATH");
    assumeTrue(
        PgBouncerProgram.at(found.get()).version().limitation().isEmpty(),
        "this test needs PgBouncer 1.24 or later");
    return found.get();
  }
}
