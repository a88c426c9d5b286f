package dev.regent.node.instance.copy;

import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Knows how far an interrupted {@code pg_rewind} has progressed. The program first runs crash
 * recovery, which ends with a shutdown. It then changes the files, and finally writes {@code
 * backup_label} and {@code pg_control}. PostgreSQL's manual does not allow another run after some
 * files have changed.
 */
record UnfinishedRewind(SideFolder side) {
  private static final Pattern STATE =
      Pattern.compile(
          "(\\S+) ([a-z][a-z0-9-]*) (\\S+) (\\d{1,5}) (\\d{1,9}) ([0-9A-F]{1,8}/[0-9A-F]{1,8})");

  /** The primary of a rewind, and its position before {@code pg_rewind} began. */
  record Start(Upstream primary, Position position) {}

  /** Notes the primary's position. The program flushes nothing before its last step. */
  void begin(Upstream primary, Position start) throws IOException {
    if (!isRewound()) { // An older label would later be taken for the program's.
      side.rewindState.set(
          "%s %s %s %d %d %s"
              .formatted(
                  CopyFile.boot(),
                  primary.member(),
                  primary.host(),
                  primary.port(),
                  start.timeline(),
                  start.lsn()));
    }
  }

  void abandon() throws IOException {
    side.rewindState.remove();
  }

  /** Whether the program has changed none of the files, or all of them. */
  private boolean isBetweenChanges() throws InterruptedException {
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
   * Returns how the rewind began; empty if it cannot continue.
   *
   * @param source the source of the requested clone, which may be a standby
   */
  Optional<Start> resumable(Upstream source) throws IOException, InterruptedException {
    Matcher state = STATE.matcher(side.rewindState.text().orElse(""));
    if (!state.matches() || !state.group(1).equals(CopyFile.boot()) || !isBetweenChanges()) {
      return Optional.empty();
    }
    MemberId member = new MemberId(state.group(2));
    return Optional.of(
        new Start(
            source.member().equals(member)
                ? source
                : new Upstream(member, state.group(3), Integer.parseInt(state.group(4))),
            new Position(Integer.parseInt(state.group(5)), Lsn.parse(state.group(6)))));
  }
}
