package dev.regent.node.instance.directory;

import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a primary records the WAL position that all standbys eligible for promotion
 * have reached (S18). If a later primary has less WAL than that, it has lost data, for example
 * because it was restored from a disk snapshot.
 */
public final class ConfirmedWal {
  private static final Logger LOG = LoggerFactory.getLogger(ConfirmedWal.class);
  private static final String NAME = "regent.confirmed";

  /** The line has a fixed length, so that it can be overwritten in place with one sector write. */
  private static final Pattern LINE = Pattern.compile("(\\w+) ([0-7][0-9A-F]{7}) ([0-9A-F]{16})\n");

  private final CopyFile copyFile;
  private final Path file;
  private final ReentrantLock writing = new ReentrantLock();

  public ConfirmedWal(MemberId me, Path data) {
    this.copyFile = new CopyFile(me, data);
    this.file = data.resolve(NAME);
  }

  /**
   * Records the position, unless an earlier write is still running. A failure is harmless, because
   * the older position in the file remains a valid lower bound.
   */
  public void write(Position confirmed) {
    if (!writing.tryLock()) {
      return;
    }
    try {
      String copy =
          copyFile.read().map(Copy::id).orElseThrow(() -> new NoSuchFileException(CopyFile.NAME));
      String line =
          "%s %08X %016X\n".formatted(copy, confirmed.timeline(), confirmed.lsn().value());
      if (!Files.exists(file)) {
        OwnerOnly.create(file).close();
      }
      Files.writeString(file, line, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    } catch (IOException e) {
      LOG.debug("cannot write {}", file, e);
    } finally {
      writing.unlock();
    }
  }

  /**
   * Returns the recorded position. Returns {@code Position.NONE} if the file is missing, is
   * damaged, or was written under a different copy id.
   */
  public Position read() {
    try {
      Matcher line = LINE.matcher(Files.readString(file));
      return line.matches() && copyFile.read().map(Copy::id).equals(Optional.of(line.group(1)))
          ? new Position(
              Integer.parseInt(line.group(2), 16),
              new Lsn(Long.parseUnsignedLong(line.group(3), 16)))
          : Position.NONE;
    } catch (IOException e) {
      return Position.NONE;
    }
  }
}
