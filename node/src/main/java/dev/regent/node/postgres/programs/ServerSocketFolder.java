package dev.regent.node.postgres.programs;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.FileModes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The directory of the Unix-domain socket through which this node connects to its server. Other
 * users of this machine have no access to it.
 */
public final class ServerSocketFolder {
  /**
   * The maximum length of a socket path. The kernel allows 108 bytes, including the terminating
   * zero.
   */
  private static final int MAX_PATH_LENGTH = 107;

  public final Path folder;
  public final Path socket;

  /**
   * Chooses a directory next to the data directory, where no cleanup job deletes old files. Falls
   * back to the temporary directory if that path is too long.
   */
  public ServerSocketFolder(Path dataDirectory, int port) {
    String name = ".s.PGSQL." + port;
    Path data = dataDirectory.toAbsolutePath().normalize();
    Path beside = data.resolveSibling(data.getFileName() + ".socket");
    boolean fits =
        beside.resolve(name).toString().getBytes(StandardCharsets.UTF_8).length <= MAX_PATH_LENGTH;
    this.folder =
        fits
            ? beside
            : Path.of(
                System.getProperty("java.io.tmpdir", "/tmp"),
                "regent-" + Integer.toHexString(data.toString().hashCode()));
    this.socket = folder.resolve(name);
  }

  /**
   * Creates the folder again, to remove lock files from before a crash. Must be called while no
   * server runs. Fails if the folder belongs to another user.
   */
  public void renew() throws IOException {
    FileModes.restore(folder, 0);
    Durable.deleteTree(folder);
    Files.createDirectory(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }
}
