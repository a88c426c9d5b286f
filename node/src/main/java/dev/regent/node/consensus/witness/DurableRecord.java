package dev.regent.node.consensus.witness;

import dev.regent.core.voter.WitnessRecord;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Stores a witness record durably (S2). Operations run one at a time, in call order. */
public interface DurableRecord {
  /** The directory of the record, for error messages. */
  Path folder();

  /**
   * Reads the record without changing it. Returns empty only if there is none. Blocks.
   *
   * @throws IllegalStateException if the record cannot be used
   */
  Optional<WitnessRecord> read();

  /** Prepares for later writes, after the witness has accepted the record that it read. */
  default void resume(WitnessRecord found) {}

  /**
   * Writes a record. The result completes when it is on disk. After a failure the disk has this
   * record or an earlier one, but never one older than the last successful write.
   */
  CompletableFuture<Void> write(WitnessRecord record);
}
