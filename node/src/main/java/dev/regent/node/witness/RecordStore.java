package dev.regent.node.witness;

import dev.regent.node.runtime.ClusterLog;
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
 * Reads and writes this member's record. Rejects the record of another member, and reports when
 * writing begins to fail and when it works again.
 */
final class RecordStore {
  private static final Logger LOG = LoggerFactory.getLogger(RecordStore.class);

  private final ClusterHash cluster;
  private final MemberId me;
  private final KeptRecord kept;
  private final Consumer<String> trouble;
  private final ClusterLog log = ClusterLog.current();
  private String troubled = "";

  /**
   * Opens the store of this member.
   *
   * @param trouble receives the error when the record cannot be written, and an empty text when it
   *     can be written again
   */
  RecordStore(KeptRecord kept, ClusterHash cluster, MemberId me, Consumer<String> trouble) {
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

  /** Finds the record, in order to go on with it. */
  Optional<WitnessRecord> resume() {
    Optional<WitnessRecord> record = find();
    record.ifPresent(kept::resume);
    return record;
  }

  /**
   * Writes the record. Tells whether that succeeded, so that the witness may answer from it (S2).
   */
  CompletableFuture<Boolean> keep(WitnessRecord record) {
    return kept.write(record)
        .handle(
            (done, failure) -> {
              log.wrap(() -> reportTrouble(failure == null ? "" : reason(failure))).run();
              return failure == null;
            });
  }

  /** Anything but a disk's refusal is a fault of the program, and is thrown on. */
  private static String reason(Throwable failure) {
    if (failure.getCause() instanceof UncheckedIOException refusal) {
      return String.valueOf(refusal.getMessage());
    }
    throw new CompletionException(failure);
  }

  private void reportTrouble(String reason) {
    if (reason.equals(troubled)) {
      return;
    }
    troubled = reason;
    if (reason.isEmpty()) {
      LOG.info("this member can vote again: its vote file is writable");
    } else {
      LOG.error("this member cannot vote until this is fixed: {}", reason);
    }
    trouble.accept(reason);
  }

  private void check(WitnessRecord record) {
    if (!record.cluster().equals(cluster)) {
      throw new IllegalStateException(
          ("the witness's record in %s belongs to another cluster (%s, here %s): correct"
                  + " the cluster or the folder in the configuration")
              .formatted(kept.folder(), record.cluster(), cluster));
    }
    if (!record.member().equals(me)) {
      throw new IllegalStateException(
          ("the witness's record in %s belongs to member %s, and this is %s: give each"
                  + " member its own folder")
              .formatted(kept.folder(), record.member(), me));
    }
  }
}
