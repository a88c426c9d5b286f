package dev.regent.node.instance.copy;

import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Knows how far an interrupted {@code pg_rewind} has come. The program first runs crash recovery,
 * which ends with a shutdown. It then changes the files, and at last writes {@code backup_label}
 * and {@code pg_control}. PostgreSQL's manual does not allow another run after some files have
 * changed.
 */
record UnfinishedRewind(SideFolder side) {
  private static final Pattern STATE =
      Pattern.compile("(\\S+) (\\S+) (\\d{1,9}) ([0-9A-F]{1,8}/[0-9A-F]{1,8})");

  /** Notes the primary's position. The program flushes nothing before its last step. */
  void begin(Upstream primary, Position start) throws IOException {
    if (!isRewound()) { // An older label would later be taken for the program's.
      side.rewindState.set(
          "%s %s %d %s"
              .formatted(primary.member(), CopyFile.boot(), start.timeline(), start.lsn()));
    }
  }

  void abandon() throws IOException {
    side.rewindState.remove();
  }

  /** Whether the program has changed none of the files, or all of them. */
  boolean isResumable() throws InterruptedException {
    if (!side.rewindState.isSet()) {
      return false;
    }
    try {
      ControlFile control = ControlFile.of(side.rewind);
      // With a label, this state means that the program has written pg_control too.
      return isRewound()
          ? control.state() == ControlFile.State.IN_ARCHIVE_RECOVERY
          : !control.shutDown() && !control.shutDownInRecovery();
    } catch (PostgresException missingOrDamaged) {
      return false;
    }
  }

  /** Whether a resumable rewind has changed all files. */
  boolean isRewound() {
    return BackupLabel.isIn(side.rewind);
  }

  /**
   * Returns the primary's position when the rewind began; empty after a reboot, and if the primary
   * or its timeline has changed.
   */
  Optional<Position> start(Upstream primary, Position now) throws IOException {
    Matcher state = STATE.matcher(side.rewindState.text().orElse(""));
    return state.matches()
            && state.group(1).equals(primary.member().name())
            && state.group(2).equals(CopyFile.boot())
            && Integer.parseInt(state.group(3)) == now.timeline()
        ? Optional.of(new Position(now.timeline(), Lsn.parse(state.group(4))))
        : Optional.empty();
  }
}
