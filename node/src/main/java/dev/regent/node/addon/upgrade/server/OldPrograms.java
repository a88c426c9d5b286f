package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A restricted copy of the old version's {@code bin} directory for {@code pg_upgrade --check}, in
 * which {@code pg_ctl} cannot start a server. To find out whether the server is running, {@code
 * pg_upgrade} tries to start a second server in the same data directory. If the node had just
 * stopped its server, that attempt would succeed and leave an unfenced server running.
 */
record OldPrograms(Commands commands) {
  private static final List<String> HARMLESS = List.of("postgres", "pg_controldata");
  private static final List<String> REFUSED = List.of("pg_ctl", "pg_resetwal");

  /** Creates the restricted directory at this path, and returns the path. */
  Path in(Path folder) throws IOException {
    Files.createDirectory(folder);
    for (String program : HARMLESS) {
      Files.createSymbolicLink(folder.resolve(program), commands.folder().resolve(program));
    }
    for (String program : REFUSED) {
      Path script = folder.resolve(program);
      String real = commands.folder().resolve(program).toString();
      Files.writeString(
          script, // The script supports only --version.
          """
          #!/bin/sh
          [ "$1" = --version ] || [ "$1" = -V ] || exit 1
          exec '%s' --version
          """
              .formatted(real.replace("'", "'\\''")));
      if (!script.toFile().setExecutable(true)) {
        throw new IOException("cannot make %s executable".formatted(script));
      }
    }
    return folder;
  }
}
