package dev.regent.node.addon.setup.unlisted;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.VersionFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A running server of the user postgres, as its postmaster describes it. This works for every
 * layout of files, and for every way to start the server.
 *
 * @param process the postmaster's directory in {@code /proc}
 * @param programs the directory of the postmaster's program
 */
public record UnlistedServer(
    Path process,
    String version,
    Path data,
    Path programs,
    List<String> psql,
    Optional<String> unit)
    implements LocalServer {
  private static final Pattern PARENT = Pattern.compile("(?m)^PPid:\\s*(\\d+)");
  private static final Pattern SERVICE =
      Pattern.compile("(?m)^(?:0:|\\d+:name=systemd):(?!.*/user@).*/([^/\n]+\\.service)$");

  /** Returns the server that runs on this port. */
  public static Optional<UnlistedServer> onPort(Host host, int port) throws IOException {
    for (Path process : Folders.list(host.path("/proc"), "[0-9]*")) {
      if (isPostgres(process) && !isPostgres(parent(process))) {
        Optional<UnlistedServer> found = of(host, process, String.valueOf(port));
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<UnlistedServer> of(Host host, Path process, String port)
      throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    // This fails for another user's process, whose program setup must not run.
    Programs.Result links =
        postgres.run("readlink", process.resolve("cwd"), process.resolve("exe"));
    List<Path> paths = links.text().lines().map(Path::of).toList();
    if (paths.size() != 2) {
      return Optional.empty();
    }
    Path data = paths.getFirst();
    List<String> lock = postgres.run("cat", data.resolve("postmaster.pid")).text().lines().toList();
    // A server in a container has another process ID in its lock file.
    if (lock.size() < 5 || !process.endsWith(lock.getFirst()) || !lock.get(3).equals(port)) {
      return Optional.empty();
    }
    Path programs = paths.getLast().resolveSibling("");
    String socket = lock.get(4).startsWith(".") ? data + "/" + lock.get(4) : lock.get(4);
    Path psql = programs.resolve("psql");
    return Optional.of(
        new UnlistedServer(
            process,
            postgres.run("cat", data.resolve(VersionFile.NAME)).orFail().text(),
            data,
            programs,
            List.of(
                Files.isExecutable(psql) ? psql.toString() : "psql",
                "--host=" + (socket.isEmpty() ? "localhost" : socket),
                "--port=" + port),
            unitOf(host, process)));
  }

  /**
   * A server that was started by hand is in the control group of an unrelated service, such as ssh
   * or cron, which setup must never stop.
   */
  private static Optional<String> unitOf(Host host, Path process) throws IOException {
    Matcher service = SERVICE.matcher(read(process.resolve("cgroup")));
    if (!service.find()) {
      return Optional.empty();
    }
    String unit = service.group(1);
    boolean isOwn =
        unit.matches(".*(postgres|pgsql).*")
            || process.endsWith(new Units(host).property(unit, "MainPID"));
    return isOwn ? Optional.of(unit) : Optional.empty();
  }

  /** Throws if a program other than systemd would start the server again after setup stops it. */
  public void requireNoOtherSupervisor() {
    Path parent = parent(process);
    if (unit.isEmpty() && !parent.endsWith("1")) {
      throw new SetupException(
          "%s is run by %s (process %s), which could start it again: remove the server from that"
              + " program, start it with pg_ctl, then run this command again",
          title(), read(parent.resolve("comm")).strip(), parent.getFileName());
    }
  }

  private static boolean isPostgres(Path process) {
    return read(process.resolve("comm")).matches("(postgres|postmaster)\n");
  }

  private static Path parent(Path process) {
    Matcher parent = PARENT.matcher(read(process.resolve("status")));
    return process.resolveSibling(parent.find() ? parent.group(1) : "0");
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return ""; // The process has exited.
    }
  }

  @Override
  public String title() {
    return data.toString();
  }

  @Override
  public Path program(Host host, String program) {
    return programs.resolve(program);
  }
}
