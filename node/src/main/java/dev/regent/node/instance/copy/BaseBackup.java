package dev.regent.node.instance.copy;

import dev.regent.node.instance.wal.WalStream;
import dev.regent.node.postgres.values.Upstream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Copies the data directory of a running primary or standby, with the WAL that makes the copy
 * consistent.
 */
public interface BaseBackup {

  /**
   * The directories that a base backup uses.
   *
   * @param side the directory that receives the backup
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
   * What to copy.
   *
   * @param name the application name on the source
   * @param copying the step that begins with the first file
   * @param done receives how many bytes of the copy exist
   */
  record Request(
      Upstream source, String name, Attempt attempt, Runnable copying, LongConsumer done) {}

  /**
   * Takes the base backup, without flushing it to disk.
   *
   * @return the stream that goes on delivering WAL to the copy, which the caller must close
   */
  WalStream fetch(Request request, Place to, UnfinishedClone state) throws Exception;
}
