package dev.regent.node.postgres.config;

import dev.regent.node.disk.Folders;
import dev.regent.node.disk.VersionFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the logical replication slots in a data directory. If there is one, PostgreSQL before
 * version 19 starts only with {@code wal_level = logical}.
 */
public final class LogicalSlots {
  /**
   * The offset of the database OID in a slot's state file ({@code ReplicationSlotOnDisk}). The OID
   * is 0 for a physical slot.
   */
  private static final int DATABASE_OFFSET = 80;

  /** The offset of the field that is nonzero if PostgreSQL has invalidated the slot. */
  private static final int INVALIDATED_OFFSET = 104;

  /** The first version in which logical slots work at {@code wal_level = replica}. */
  static final int DECODING_ON_DEMAND = 19;

  private LogicalSlots() {}

  /**
   * Returns the names of the slots that prevent the server from starting with a {@code wal_level}
   * below {@code logical}.
   */
  static List<String> needingWalLevel(Path data) throws IOException {
    List<String> names = in(data);
    return names.isEmpty() || VersionFile.major(data) < DECODING_ON_DEMAND ? names : List.of();
  }

  /** The names of the slots, sorted. */
  public static List<String> in(Path data) throws IOException {
    return in(data, state -> true);
  }

  /** The names of the slots that PostgreSQL has not invalidated, sorted. */
  public static List<String> validIn(Path data) throws IOException {
    return in(data, LogicalSlots::isValid);
  }

  /** Whether PostgreSQL has not invalidated the slot that has this state file. */
  public static boolean isValid(byte[] state) {
    return !isSet(state, INVALIDATED_OFFSET);
  }

  private static List<String> in(Path data, Predicate<byte[]> wanted) throws IOException {
    List<String> names = new ArrayList<>();
    Path folder = data.resolve("pg_replslot");
    if (!Files.isDirectory(folder)) {
      return names;
    }
    for (Path slot : Folders.list(folder)) {
      if (isLogical(slot.resolve("state"), wanted)) {
        names.add(slot.getFileName().toString());
      }
    }
    names.sort(null);
    return names;
  }

  private static boolean isLogical(Path state, Predicate<byte[]> wanted) throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(state);
      return isSet(bytes, DATABASE_OFFSET) && wanted.test(bytes);
    } catch (NoSuchFileException e) {
      return false; // The slot is being created or dropped right now.
    }
  }

  private static boolean isSet(byte[] state, int offset) {
    return state.length >= offset + Integer.BYTES
        && ByteBuffer.wrap(state).order(ByteOrder.nativeOrder()).getInt(offset) != 0;
  }
}
