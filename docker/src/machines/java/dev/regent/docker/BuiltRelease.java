package dev.regent.docker;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import dev.regent.docker.Program.Result;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The release of this checkout, signed and published on the machines' network with the commands of
 * docs/development/releases.md. With {@code -Drelease.built=true}, the tests use the existing
 * {@code target/release} instead of building it.
 */
final class BuiltRelease {
  static final Path FOLDER = Path.of("../target/release").toAbsolutePath().normalize();

  private static final String KEY =
      """
      export GNUPGHOME=$(mktemp --directory)
      trap 'gpgconf --kill all; rm -r $GNUPGHOME' EXIT
      gpg --batch --passphrase '' --quick-generate-key 'Regent test' ed25519
      """;

  private static boolean isBuilt = Boolean.getBoolean("release.built");

  private BuiltRelease() {}

  /** Builds the release, unless an earlier test has done so. */
  static void require() {
    if (!isBuilt) {
      build();
    }
  }

  static void build() {
    shell("machines/release --dirty --no-image").orFail();
    isBuilt = true;
  }

  /** Runs a script in the checkout's top directory. */
  static Result shell(String script) {
    return Program.run(
        List.of("bash", "-euc", "cd ..\n" + script), Map.of(), "", Duration.ofMinutes(20));
  }

  /** Adds the repository to these machines as the manual says, and runs the installation. */
  static void install(List<Machine> machines, Runnable installation) throws IOException {
    for (String signature : List.of("InRelease", "SHA256SUMS.asc")) {
      Files.deleteIfExists(FOLDER.resolve(signature));
    }
    shell(KEY + MachineCluster.page("development/releases.md").lines("Build a release")).orFail();
    HttpServer server =
        SimpleFileServer.createFileServer(
            new InetSocketAddress(Machine.GATEWAY, 0), FOLDER, SimpleFileServer.OutputLevel.NONE);
    server.start();
    try {
      for (Machine each : machines) {
        each.type(
            "apt-get install --no-install-recommends curl >/dev/null\nurl=http://%s:%d\n%s"
                .formatted(
                    Machine.GATEWAY,
                    server.getAddress().getPort(),
                    MachineCluster.page("install/debian.md").lines("Add the repository")));
      }
      installation.run();
    } finally {
      server.stop(0);
    }
  }
}
