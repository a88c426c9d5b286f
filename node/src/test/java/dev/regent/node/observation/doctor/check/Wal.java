package dev.regent.node.observation.doctor.check;

import dev.regent.node.postgres.values.WalUsage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Sample reports of a server's WAL usage. */
final class Wal {
  private static final long MEBI = 1 << 20;

  private Wal() {}

  static Supplier<CompletionStage<WalUsage>> keptFor(String slot, boolean active, int megabytes) {
    return answer(
        new WalUsage(
            List.of(new WalUsage.Slot(slot, active, megabytes * MEBI, Optional.empty())),
            Optional.empty()));
  }

  static WalUsage archived(boolean failing, int waiting, Instant backup, boolean gapless) {
    long ended = backup.getEpochSecond();
    return new WalUsage(
        List.of(),
        Optional.of(new WalUsage.Archive(1.7e9, 12, 3, failing, waiting, ended, gapless)));
  }

  static Supplier<CompletionStage<WalUsage>> answer(WalUsage usage) {
    return () -> CompletableFuture.completedStage(usage);
  }
}
