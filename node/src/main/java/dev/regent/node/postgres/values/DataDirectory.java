package dev.regent.node.postgres.values;

import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Lsn;
import java.util.Map;
import java.util.Optional;

/** The content of the data directory. */
public sealed interface DataDirectory {

  /**
   * There is no usable data directory. An unfinished initdb, rewind or clone may have left files.
   */
  record Absent() implements DataDirectory {}

  /**
   * A data directory that contains a database system.
   *
   * @param majorVersion the content of {@code PG_VERSION}
   * @param copy the member and the copy id of the directory; empty if Regent did not create it
   * @param timeline the timeline of the latest checkpoint
   * @param promotion the last promotion that was begun in this directory (S8, S13)
   * @param past the LSN at which each timeline after the first began
   */
  record Present(
      String systemId,
      int majorVersion,
      Optional<Copy> copy,
      int timeline,
      Optional<BegunPromotion> promotion,
      Map<Integer, Lsn> past)
      implements DataDirectory {}

  /**
   * A database that Regent did not create, marked for adoption.
   *
   * @param standbys true for the directory of a standby or a base backup; false for that of a
   *     primary
   * @param past the LSN at which each timeline after the first began
   */
  record Adoptable(String systemId, boolean standbys, Map<Integer, Lsn> past)
      implements DataDirectory {}

  /**
   * A directory that Regent cannot use, such as a database of a major version that is not
   * installed. Regent never changes it (S13).
   */
  record Alien(String reason) implements DataDirectory {}

  /**
   * A directory that Regent created, in which a file that identifies the data cannot be read.
   *
   * @param systemId the system identifier, if {@code pg_control} is intact
   */
  record Damaged(String reason, Optional<String> systemId) implements DataDirectory {}
}
