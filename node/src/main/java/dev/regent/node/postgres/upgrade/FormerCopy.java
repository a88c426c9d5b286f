package dev.regent.node.postgres.upgrade;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.process.InstalledVersions;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks whether this member could take over with its copy from before a major upgrade. */
public final class FormerCopy {
  private final Path data;
  private final Path former;
  private final InstalledVersions versions;

  public FormerCopy(PostgresSettings settings) {
    data = settings.dataDirectory().toAbsolutePath().normalize();
    former = new SideFolder(data).former;
    versions = new InstalledVersions(settings.binaries(), data);
  }

  /**
   * Returns why this member could not take over; empty if it could. Reads files and may run {@code
   * postgres --version}.
   *
   * @param recorded the copy that the cluster state lists as in sync in the former system
   */
  public Optional<String> obstacle(String systemId, Copy recorded)
      throws IOException, InterruptedException {
    // Until the upgraded primary has been cloned, the old copy is still the data directory.
    Path copy = belongsTo(data, systemId) ? data : former;
    if (!belongsTo(copy, systemId)) {
      return Optional.of("%s does not contain the data from before the upgrade".formatted(former));
    }
    CopyFile id = new CopyFile(recorded.member(), copy);
    if (!id.read().equals(Optional.of(recorded)) || id.mayHaveLostWal(CopyFile.boot())) {
      return Optional.of(
          "%s may lack commits from before the upgrade, because it was replaced or the machine"
                  .formatted(copy)
              + " rebooted with unflushed WAL");
    }
    int major = Integer.parseInt(Files.readString(copy.resolve("PG_VERSION")).strip());
    if (versions.folder(major).isEmpty()) {
      return Optional.of("PostgreSQL %d is no longer installed: install it again".formatted(major));
    }
    return Optional.empty();
  }

  private static boolean belongsTo(Path directory, String systemId) throws InterruptedException {
    try {
      return ControlFile.of(directory).systemId().equals(systemId);
    } catch (PostgresException missingOrDamaged) {
      return false;
    }
  }
}
