package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.config.KeptFiles;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves files of another owner, such as an editor's backup, and stale sockets out of the top of the
 * data directory. {@code pg_basebackup} and {@code pg_rewind} cannot skip them.
 */
public record ForeignFiles(Path data, KeptFiles kept) {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignFiles.class);

  /**
   * A server may start without one of these, and then behave differently. The doctor reports them.
   */
  private static final Pattern MAY_BE_USED =
      Pattern.compile(
          "regent\\.[a-z]+|PG_VERSION|backup_label|tablespace_map|postmaster\\.[a-z]+|.*\\.(conf|signal|crt|key|pem|crl)");

  /** Prepares the directory as the source of a rewind or a clone, which reads every file. */
  public void moveUnreadable() {
    move(file -> !Files.isReadable(file));
  }

  /** Prepares the directory as the target of a rewind, which overwrites every such file. */
  public void moveUnwritable() {
    move(file -> !Files.isReadable(file) || !Files.isWritable(file));
  }

  private void move(Predicate<Path> isObstacle) {
    try {
      for (Path file : Folders.list(data)) {
        boolean isForeign =
            Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && isObstacle.test(file)
                && !Files.getOwner(file).equals(Files.getOwner(data))
                && !MAY_BE_USED.matcher(file.toFile().getName()).matches();
        if (isForeign || isStaleSocket(file)) {
          kept.moveForeign(file);
        }
      }
    } catch (IOException e) { // The rewind or the clone then names the file.
      LOG.warn("cannot move a file of another user out of {}: {}", data, Failures.describe(e));
    }
  }

  private static boolean isStaleSocket(Path file) {
    if (!file.toFile().getName().matches("\\.s\\.PGSQL\\.\\d+")) {
      return false;
    }
    try {
      SocketChannel.open(UnixDomainSocketAddress.of(file)).close();
      return false;
    } catch (IOException e) {
      return e instanceof ConnectException;
    }
  }
}
