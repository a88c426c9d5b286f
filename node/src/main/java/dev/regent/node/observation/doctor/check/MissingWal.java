package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reports deleted WAL without which the running PostgreSQL would not survive a power cut. */
public record MissingWal(Supplier<CompletionStage<Optional<String>>> missing) implements Check {
  @Override
  public List<Finding> findings() {
    return missing.get().toCompletableFuture().join().stream()
        .map(
            reason ->
                Finding.warning(
                    ProblemCode.POSTGRES_WOULD_NOT_START,
                    "PostgreSQL would not start after a crash: " + reason,
                    "wait for the checkpoint that Regent runs. If the problem remains, run on the"
                        + " primary: SELECT pg_switch_wal(); CHECKPOINT;"))
        .toList();
  }
}
