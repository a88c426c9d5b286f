package dev.regent.node.consensus.witness;

import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.runtime.Timings;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.MemberId;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes this member's witness record. It rejects a record that belongs to another
 * member, and reports when writes start failing and when they succeed again.
 */
final class RecordStore {
  private static final Logger LOG = LoggerFactory.getLogger(RecordStore.class);

  private final ClusterHash cluster;
  private final MemberId me;
  private final DurableRecord kept;
  private final Consumer<String> trouble;
  private final ClusterLog log = ClusterLog.current();
  private String lastError = "";

  /**
   * Opens this member's store.
   *
   * @param trouble receives the error when the record cannot be written, and an empty string when
   *     it can be written again
   */
  RecordStore(DurableRecord kept, ClusterHash cluster, MemberId me, Consumer<String> trouble) {
    this.cluster = cluster;
    this.me = me;
    this.kept = kept;
    this.trouble = trouble;
  }

  /**
   * Reads the record; empty if there is none.
   *
   * @throws IllegalStateException if it belongs to another member or cannot be used
   */
  Optional<WitnessRecord> find() {
    Optional<WitnessRecord> record = kept.read();
    record.ifPresent(this::check);
    return record;
  }

  /** Reads the record and prepares the storage for later writes. */
  Optional<WitnessRecord> resume() {
    Optional<WitnessRecord> record = find();
    record.ifPresent(kept::resume);
    return record;
  }

  /**
   * Writes the record, and returns whether that succeeded. The witness may send an answer based on
   * the record only after a successful write (S2).
   */
  CompletableFuture<Boolean> keep(WitnessRecord record) {
    long begin = System.nanoTime();
    return kept.write(record)
        .handle(
            (done, failure) -> {
              Timings.syncedSince(begin);
              log.wrap(() -> reportError(failure == null ? "" : reason(failure))).run();
              return failure == null;
            });
  }

  /** Returns the message of an I/O error. Any other failure is a bug and is rethrown. */
  private static String reason(Throwable failure) {
    if (failure.getCause() instanceof UncheckedIOException refusal) {
      return String.valueOf(refusal.getMessage());
    }
    throw new CompletionException(failure);
  }

  private void reportError(String reason) {
    if (reason.equals(lastError)) {
      return;
    }
    lastError = reason;
    if (reason.isEmpty()) {
      LOG.info("this member can vote again: the witness's record is writable");
    } else {
      LOG.error("this member cannot vote until this is fixed: {}", reason);
    }
    trouble.accept(reason);
  }

  private void check(WitnessRecord record) {
    if (!record.cluster().equals(cluster)) {
      throw new IllegalStateException(
          ("the witness's record in %s belongs to another cluster (%s, here %s):"
                  + " correct the cluster name or witness.directory in the configuration")
              .formatted(kept.folder(), record.cluster(), cluster));
    }
    if (!record.member().equals(me)) {
      throw new IllegalStateException(
          ("the witness's record in %s belongs to member %s, but this member is %s:"
                  + " give each member its own witness.directory")
              .formatted(kept.folder(), record.member(), me));
    }
  }
}
