package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.disk.Folders;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives a hint for each fallback that Regent uses because the kernel, nft or systemd is old.
 *
 * @param isFenceRemovable whether other programs can remove the fence; empty on an arbiter
 * @param kernel the kernel's release
 * @param systemdFolders where systemd's library may be; empty if systemd did not start the node
 */
public record HostFeatures(
    Optional<BooleanSupplier> isFenceRemovable, String kernel, List<Path> systemdFolders)
    implements Check {
  private static final Pattern WITHOUT_SYNCFS = Pattern.compile("([1-4]|5\\.[0-7])\\.");
  private static final Pattern SYSTEMD = Pattern.compile("libsystemd-shared-(\\d{3})");

  /** The first version that knows every restriction in Regent's units. */
  private static final int FULL_SANDBOX_SINCE = 247;

  public static HostFeatures ofThisMachine(Optional<BooleanSupplier> isFenceRemovable) {
    return new HostFeatures(
        isFenceRemovable,
        System.getProperty("os.version", ""),
        // The versions that lack a restriction have their library in one of these directories.
        System.getenv("NOTIFY_SOCKET") == null
            ? List.of()
            : List.of(Path.of("/usr/lib/systemd"), Path.of("/lib/systemd")));
  }

  @Override
  public List<Finding> findings() throws IOException {
    List<Finding> hints = new ArrayList<>();
    if (isFenceRemovable.filter(BooleanSupplier::getAsBoolean).isPresent()) {
      hints.add(
          hint(
              "the firewall table is not protected from other programs, because that needs Linux"
                  + " 6.9 and nft 1.1.0",
              "avoid nft flush ruleset and restarts of nftables.service, after which clients can"
                  + " bypass the fence for up to a second"));
    }
    if (isFenceRemovable.isPresent() && WITHOUT_SYNCFS.matcher(kernel).lookingAt()) {
      hints.add(
          hint(
              "PostgreSQL flushes each file separately after a crash, which is slow, because"
                  + " syncfs needs Linux 5.8",
              "upgrade the kernel if the database has many tables"));
    }
    if (hasOldSystemd()) {
      hints.add(
          hint(
              "systemd ignores some restrictions of the unit regent, because they need systemd "
                  + FULL_SANDBOX_SINCE,
              "upgrade the operating system to get the full sandbox"));
    }
    return hints;
  }

  private boolean hasOldSystemd() throws IOException {
    for (Path folder : systemdFolders.stream().filter(Files::isDirectory).toList()) {
      if (Folders.list(folder).stream()
          .map(file -> SYSTEMD.matcher(file.toString()))
          .filter(Matcher::find)
          .anyMatch(version -> Integer.parseInt(version.group(1)) < FULL_SANDBOX_SINCE)) {
        return true;
      }
    }
    return false;
  }

  private static Finding hint(String observation, String advice) {
    return Finding.hint(ProblemCode.HOST_FEATURE_MISSING, observation, advice);
  }
}
