package dev.regent.node.instance.copy;

import dev.regent.node.postgres.values.Upstream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Copies the data directory of a running primary or standby, with the WAL that makes the copy
 * consistent.
 */
public interface BaseBackup {

  /**
   * The directories that a base backup uses.
   *
   * @param side the directory that receives the backup. If the source has no tablespaces, the
   *     directory may still contain files from an interrupted backup
   * @param old an older data directory whose files may be reused; it need not exist
   * @param tablespaces the local directory of each tablespace, by its path on the source
   * @param wal the directory for the WAL, if the WAL is kept outside the data directory
   */
  record Place(Path side, Path old, Map<Path, Path> tablespaces, Optional<Path> wal) {
    /** All folders that contain parts of the copy. */
    List<Path> folders() {
      return Stream.of(Stream.of(side), tablespaces.values().stream(), wal.stream())
          .flatMap(Function.identity())
          .toList();
    }
  }

  /**
   * Makes the source keep WAL for this member. Returns the name of the replication slot; empty if
   * the slot could not be created.
   */
  @FunctionalInterface
  interface Reservation {
    Optional<String> on(Upstream source);
  }

  /**
   * Takes the base backup.
   *
   * @param to the target directories; everything is on disk when this returns
   * @param name the application name on the source
   * @param wanted returns false once the backup is cancelled, even if {@link #cancel} has not been
   *     called yet
   */
  void fetch(Upstream source, Place to, String name, BooleanSupplier wanted) throws Exception;

  /** How many bytes of the current copy have arrived. */
  long done(Place to) throws IOException;

  /**
   * Cancels the current backup, so that {@link #fetch} throws an exception. May be called from any
   * thread.
   */
  void cancel();
}
