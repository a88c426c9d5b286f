package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The failover slots of a former primary (PostgreSQL 17 and later). {@code pg_rewind} deletes all
 * slots, including those that the new primary lacks because they were created too late to be
 * synchronized. This class restores such slots after the rewind, so that their consumers can
 * continue when this member is the primary again.
 */
final class FormerSlots {
  private static final Logger LOG = LoggerFactory.getLogger(FormerSlots.class);
  private static final String FOLDER = "pg_replslot";
  private static final String FILE = "state";
  private static final Pattern DIVERGED = Pattern.compile("diverged at WAL location (\\S+) on");

  /** The content of each slot's state file, by slot name. */
  private final Map<String, byte[]> slots;

  private FormerSlots(Map<String, byte[]> slots) {
    this.slots = slots;
  }

  static FormerSlots of(Path data) throws IOException {
    Map<String, byte[]> slots = new TreeMap<>();
    for (String name : LogicalSlots.in(data)) {
      slots.put(name, Files.readAllBytes(data.resolve(FOLDER).resolve(name).resolve(FILE)));
    }
    return new FormerSlots(slots);
  }

  /**
   * Restores the slots that the primary lacks, unless their consumers have already received changes
   * that the rewind has undone.
   *
   * @param output the output of {@code pg_rewind}
   */
  void restore(Path data, Session primary, String output) throws IOException, SQLException {
    Matcher diverged = DIVERGED.matcher(output);
    if (!diverged.find()) {
      return;
    }
    Lsn undone = Lsn.parse(diverged.group(1));
    for (Map.Entry<String, byte[]> slot : slots.entrySet()) {
      String name = slot.getKey();
      if (!hasKnownFormat(slot.getValue())) {
        LOG.warn(
            "the state file of the replication slot {} has an unknown format, so the slot was not"
                + " restored after the rewind. Create the slot again if the primary lacks it",
            name);
      } else if (survives(slot.getValue(), undone)
          && primary.isTrue(
              "select count(*) = 0 from pg_replication_slots where slot_name = '%s'"
                  .formatted(name))) {
        Path folder = Files.createDirectories(data.resolve(FOLDER).resolve(name));
        Durable.write(folder.resolve(FILE), slot.getValue());
      }
    }
  }

  /** Whether a slot can be restored. */
  static boolean survives(byte[] file, Lsn undone) {
    ByteBuffer state = ByteBuffer.wrap(file).order(ByteOrder.nativeOrder());
    return hasKnownFormat(file)
        && LogicalSlots.isValid(file)
        && state.get(Layout.SYNCED) == 0
        && state.get(Layout.FAILOVER) == 1
        && !new Lsn(state.getLong(Layout.CONFIRMED_LSN_OFFSET)).isAfter(undone);
  }

  private static boolean hasKnownFormat(byte[] file) {
    return file.length == Layout.LENGTH
        && ByteBuffer.wrap(file).order(ByteOrder.nativeOrder()).getInt(Layout.VERSION)
            == Layout.KNOWN_VERSION;
  }

  /** Offsets in the state file of PostgreSQL 17 to 19. */
  private static final class Layout {
    static final int KNOWN_VERSION = 5;
    static final int VERSION = 8;
    static final int CONFIRMED_LSN_OFFSET = 112;
    static final int SYNCED = 193;
    static final int FAILOVER = 194;
    static final int LENGTH = 200;
  }
}
