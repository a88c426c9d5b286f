package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Durable;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that stores a data directory's copy id (S4). If the standby acknowledges WAL before
 * flushing it ({@code remote_write}), the file also stores the machine's boot id. A different boot
 * id later shows that the machine has rebooted, so that acknowledged WAL may be lost.
 */
public final class CopyFile {
  public static final String NAME = "regent.copy";

  private static final Logger LOG = LoggerFactory.getLogger(CopyFile.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

  /** Stored instead of the boot id if all acknowledged WAL is on disk. */
  private static final String ANY_BOOT = "-";

  private final MemberId me;
  private final Path file;

  public CopyFile(MemberId me, Path directory) {
    this.me = me;
    this.file = directory.resolve(NAME);
  }

  public static Copy fresh(MemberId me) {
    byte[] id = new byte[8];
    RANDOM.nextBytes(id);
    return new Copy(me, HexFormat.of().formatHex(id));
  }

  /** The machine's boot id. It changes when the machine restarts, but not when a container does. */
  public static String boot() throws IOException {
    return Files.readString(BOOT).strip();
  }

  /** Reads the copy id; empty if Regent did not create the directory. */
  public Optional<Copy> read() throws IOException {
    List<String> lines = lines();
    try {
      return lines.isEmpty() ? Optional.empty() : Optional.of(new Copy(me, lines.getFirst()));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  public void write(Copy copy) throws IOException {
    write(copy, ANY_BOOT);
  }

  /**
   * Deletes the copy id. A clone or a restored backup inherits the id of its source, and must not
   * keep it.
   */
  public void forget() throws IOException {
    Durable.delete(file);
  }

  /**
   * Gives the copy a new id if the machine has rebooted since the standby acknowledged unflushed
   * WAL, because that WAL may be lost (S4). Must be called before each start of PostgreSQL.
   */
  public void settle(String boot) throws IOException {
    if (mayHaveLostWal(boot)) {
      LOG.info(
          "the machine has rebooted, and this standby may have lost WAL that it"
              + " acknowledged but had not flushed (synchronous_commit = remote_write): it"
              + " cannot be promoted until it is in sync again");
      write(fresh(me));
    }
  }

  /** Whether this copy acknowledged unflushed WAL before the machine's last reboot. */
  public boolean mayHaveLostWal(String boot) throws IOException {
    List<String> lines = lines();
    return read().isPresent()
        && lines.size() >= 2
        && !lines.get(1).equals(ANY_BOOT)
        && !lines.get(1).equals(boot);
  }

  /**
   * Records the boot id if the standby acknowledges unflushed WAL. Must be called each time before
   * the standby begins to stream. Must not be called before PostgreSQL has started, because WAL
   * that was received earlier is certain to be on disk only after the start has flushed it.
   *
   * @param fromMemory whether the standby acknowledges WAL that is not on disk yet
   */
  public void follows(Copy copy, boolean fromMemory, String boot) throws IOException {
    note(copy, fromMemory ? boot : ANY_BOOT);
  }

  /**
   * Removes the recorded boot id, so that the copy id stays valid after a reboot. A primary cannot
   * lose acknowledged WAL in a reboot: the promotion flushes all received WAL, and each commit is
   * flushed.
   */
  public void recordPrimary() throws IOException {
    Optional<Copy> copy = read();
    if (copy.isPresent()) {
      note(copy.get(), ANY_BOOT);
    }
  }

  private void note(Copy copy, String boot) throws IOException {
    if (!lines().equals(List.of(copy.id(), boot))) {
      write(copy, boot);
    }
  }

  private void write(Copy copy, String boot) throws IOException {
    Durable.write(file, copy.id() + "\n" + boot + "\n");
  }

  private List<String> lines() throws IOException {
    return Files.isRegularFile(file)
        ? Files.readString(file, StandardCharsets.ISO_8859_1).lines().map(String::strip).toList()
        : List.of();
  }
}
