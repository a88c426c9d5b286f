package dev.regent.node.instance.health;

import dev.regent.node.disk.FileModes;
import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Checks that {@code pg_xact} has the pages that the last checkpoint has written and that recovery
 * changes. Recovery replaces a missing page with zeros, so PostgreSQL would take committed
 * transactions for aborted. The loss of an older segment causes errors instead.
 */
public record CommitLog(Path data) {
  static final String FOLDER = "pg_xact/";

  private static final int PAGES_IN_A_SEGMENT = 32;
  private static final int TRANSACTIONS_IN_A_BYTE = 4;

  /** The ids 0 to 2 are skipped at a wraparound, so the id at this distance was certainly used. */
  private static final int LAST_USED = 4;

  /** A segment that begins with this many zeros has lost the status of its first transactions. */
  private static final int BLANK_BYTES = 16;

  /** A segment that is shorter than the length that holds this transaction. */
  record Gap(String file, long length, long transaction) {}

  /**
   * Records the lost segments in the {@link LossMark} before recovery can hide the loss. It then
   * fills them with zeros, so that the server can be promoted if an operator accepts the loss.
   */
  public void checkBeforeStart() throws IOException, InterruptedException {
    for (String file : LossMark.unverifiedIn(data).files()) {
      if (file.startsWith(FOLDER)) {
        if (file.matches(FOLDER + "\\p{XDigit}{4}") && beginsWithZeros(data.resolve(file))) {
          LossMark.in(data).add(file);
        }
        LossMark.unverifiedIn(data).remove(file);
      }
    }
    for (Gap gap : gaps()) {
      LossMark.in(data).add(gap.file());
      Files.createDirectories(data.resolve(FOLDER));
      try (RandomAccessFile file = new RandomAccessFile(data.resolve(gap.file()).toFile(), "rw")) {
        file.setLength(gap.length());
      }
    }
  }

  private static boolean beginsWithZeros(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(BLANK_BYTES), new byte[BLANK_BYTES]);
    } catch (NoSuchFileException e) {
      return false; // The check for gaps shows whether the segment should exist.
    }
  }

  /** Records the segments that a running server has lost, unless vacuum has just removed them. */
  void check(Session session) throws IOException, InterruptedException, SQLException {
    List<Gap> gaps;
    try {
      gaps = gaps();
    } catch (PostgresException e) {
      return; // The inspection of the data directory reports a damaged pg_control.
    }
    for (Gap gap : gaps) {
      if (session.isTrue(
          "select max(age(datfrozenxid)) >= age('%d'::xid) from pg_database"
              .formatted(gap.transaction()))) {
        LossMark.in(data).add(gap.file());
      }
    }
  }

  private List<Gap> gaps() throws IOException, InterruptedException {
    if (BackupLabel.isIn(data)) {
      return List.of(); // The pg_control of a base backup is newer than its other files.
    }
    return gaps(ControlFile.Transactions.of(data));
  }

  List<Gap> gaps(ControlFile.Transactions checkpoint) throws IOException {
    int inPage = checkpoint.pageSize() * TRANSACTIONS_IN_A_BYTE;
    int inSegment = inPage * PAGES_IN_A_SEGMENT;
    int last = checkpoint.next() - LAST_USED;
    int first = checkpoint.oldestActive() == 0 ? last : checkpoint.oldestActive();
    List<Gap> gaps = new ArrayList<>();
    // The subtraction of transaction ids is correct across a wraparound.
    for (int id = last; id - first >= 0 || id == last; id = (id & -inSegment) - 1) {
      String file = FOLDER + "%04X".formatted(Integer.divideUnsigned(id, inSegment));
      long length = (long) ((id & (inSegment - 1)) / inPage + 1) * checkpoint.pageSize();
      if (size(file) < length && !wasTruncated(id, inSegment)) {
        gaps.add(new Gap(file, length, Integer.toUnsignedLong(id)));
      }
    }
    return gaps;
  }

  private long size(String file) throws IOException {
    try {
      return Files.size(data.resolve(file));
    } catch (NoSuchFileException e) {
      return 0;
    } catch (AccessDeniedException e) {
      FileModes.restorePath(data, Path.of(file));
      return Files.size(data.resolve(file));
    }
  }

  /**
   * Vacuum may have removed a segment since the checkpoint, but only one that precedes all others.
   */
  private boolean wasTruncated(int id, int inSegment) {
    List<Integer> distances =
        Folders.names(data.resolve(FOLDER))
            .filter(name -> name.matches("\\p{XDigit}{4}"))
            .map(name -> Integer.parseInt(name, 16) * inSegment - id)
            .toList();
    return !distances.isEmpty() && distances.stream().allMatch(it -> it > 0);
  }
}
