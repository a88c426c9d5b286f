package dev.regent.node.consensus.witness;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Explains a permission error: who owns the path, and which command fixes the error. */
final class PermissionHint {
  private PermissionHint() {}

  static String explain(AccessDeniedException denied) {
    Path path = Path.of(denied.getFile()).toAbsolutePath();
    try {
      return explain(path);
    } catch (IOException e) { // The path's attributes are unreadable too, so describe its parent.
      try {
        return explain(path.resolveSibling("").toAbsolutePath());
      } catch (IOException above) {
        return path + " is not accessible to this process";
      }
    }
  }

  private static String explain(Path path) throws IOException {
    String me = System.getProperty("user.name");
    String owner = Files.getOwner(path).getName();
    return "%s (%s, owner %s) is not accessible to %s, the user of this node: %s"
        .formatted(
            path,
            PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
            owner,
            me,
            owner.equals(me)
                ? "chmod -R u+rwX %s, unless its file system is mounted read-only".formatted(path)
                : "chown -R %s %s, or run the node as %s".formatted(me, path, owner));
  }
}
