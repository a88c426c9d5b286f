package dev.regent.node.postgres.directory;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.KeptFiles;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the operator's files at the top of the data directory, such as a certificate or a dump,
 * which a rewind or a clone would delete or replace with the source's. A failure is only logged,
 * because it must not keep a member from rejoining.
 */
public record OperatorFiles(Path data, KeptFiles kept) {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorFiles.class);

  /** Matches the files that PostgreSQL or Regent writes. */
  private static final Pattern GENERATED =
      Pattern.compile(
          "\\.?(regent|postmaster)\\..*|pg_(hba|ident)\\.conf|postgresql\\.auto\\.conf|.*\\.(signal|tmp|lock)"
              + "|(backup_label|tablespace_map)(\\.old)?|backup_manifest|current_logfiles|promote"
              + "|autoprewarm\\.blocks");

  private static final String VERSION = "PG_VERSION";

  /** The file that says from which data directory the files were saved. */
  private static final String ORIGIN = "regent.origin";

  /** A larger file gets a hard link, which protects it unless the source has it too. */
  private static final long MAX_COPIED_BYTES = 16 << 20;

  /**
   * Saves the files before a rewind or a clone, and updates the copies of an earlier call. If the
   * data directory was replaced since then, it has the source's files, which overwrite no copy.
   */
  public void save() {
    if (!VersionFile.existsIn(data)) {
      return;
    }
    try {
      byte[] origin = contentOf(data.resolve(CopyFile.NAME));
      if (!isSavedFrom(origin)) {
        keepReplaced();
      }
      if (!Files.exists(saved())) {
        OwnerOnly.makeFolder(saved());
        Durable.write(saved().resolve(ORIGIN), origin);
      }
      boolean mayUpdate = isSavedFrom(origin);
      for (Path file : Folders.list(data)) {
        Path copy = saved().resolve(file.getFileName());
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
            && !GENERATED.matcher(file.toFile().getName()).matches()
            && (mayUpdate || Files.notExists(copy))) {
          save(file, copy);
        }
      }
      Durable.syncFolder(saved());
    } catch (IOException | RuntimeException e) { // The directory may be damaged in any way.
      LOG.warn("cannot save your files in {}: {}", data, Failures.describe(e));
    }
  }

  private boolean isSavedFrom(byte[] origin) {
    Path file = saved().resolve(ORIGIN);
    return Files.exists(file) && Arrays.equals(contentOf(file), origin);
  }

  private static byte[] contentOf(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException missingOrDamaged) {
      return new byte[0];
    }
  }

  private static void save(Path file, Path copy) {
    try {
      if (Files.exists(copy) && Files.mismatch(file, copy) < 0) {
        return;
      }
      if (Files.size(file) > MAX_COPIED_BYTES) {
        Files.deleteIfExists(copy);
        Files.createLink(copy, file);
      } else {
        Durable.write(copy, Files.readAllBytes(file));
      }
    } catch (IOException e) {
      LOG.warn("cannot save {} before it is replaced: {}", file, Failures.describe(e));
    }
  }

  /** Keeps the saved files that the data directory no longer has. Call this after a start. */
  public void keepReplaced() {
    try {
      if (!Files.isDirectory(saved())) {
        return;
      }
      if (isReplaced(saved().resolve(VERSION))) { // Each major version has its own template.
        Durable.delete(saved().resolve("postgresql.conf"));
      }
      Durable.delete(saved().resolve(VERSION));
      Durable.delete(saved().resolve(ORIGIN));
      for (Path copy : Folders.list(saved())) {
        if (isReplaced(copy)) {
          kept.moveReplaced(copy, data.resolve(copy.getFileName()));
        }
      }
      Durable.deleteTree(saved());
    } catch (IOException e) {
      LOG.warn("cannot sort out the files in {}: {}", saved(), Failures.describe(e));
    }
  }

  private boolean isReplaced(Path copy) throws IOException {
    Path file = data.resolve(copy.getFileName());
    return Files.exists(copy) && (!Files.isRegularFile(file) || Files.mismatch(file, copy) >= 0);
  }

  private Path saved() {
    Path target = DataLocation.target(data);
    return target.resolveSibling(target.getFileName() + ".files");
  }
}
