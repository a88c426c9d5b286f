package dev.regent.node.addon.setup.unlisted;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.supervisors.MachineProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A running server of the user postgres, as its postmaster describes it. This works for every
 * layout of files, and for every way to start the server.
 *
 * @param process the postmaster
 * @param programs the directory of the postmaster's program
 */
public record UnlistedServer(
    MachineProcess process,
    String version,
    Path data,
    Path programs,
    List<String> psql,
    Optional<String> unit)
    implements LocalServer {
  /** Returns the server that runs on this port. */
  public static Optional<UnlistedServer> onPort(Host host, int port) throws IOException {
    for (MachineProcess process : MachineProcess.all(host.root())) {
      if (isPostgres(process) && !isPostgres(process.parent())) {
        Optional<UnlistedServer> found = of(host, process, String.valueOf(port));
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<UnlistedServer> of(Host host, MachineProcess process, String port)
      throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    // This fails for another user's process, whose program setup must not run.
    Programs.Result links = postgres.run("readlink", process.file("cwd"), process.file("exe"));
    List<Path> paths = links.text().lines().map(Path::of).toList();
    if (paths.size() != 2) {
      return Optional.empty();
    }
    Path data = paths.getFirst();
    List<String> lock = postgres.run("cat", data.resolve("postmaster.pid")).text().lines().toList();
    // A server in a container has another process ID in its lock file.
    if (lock.size() < 5 || !process.id().equals(lock.getFirst()) || !lock.get(3).equals(port)) {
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
  private static Optional<String> unitOf(Host host, MachineProcess process) throws IOException {
    Optional<String> unit = process.systemUnit();
    if (unit.isEmpty()) {
      return unit;
    }
    boolean isOwn =
        unit.get().matches(".*(postgres|pgsql).*")
            || process.id().equals(new Units(host).property(unit.get(), "MainPID"));
    return isOwn ? unit : Optional.empty();
  }

  /** Throws if a program other than systemd would start the server again after setup stops it. */
  public void requireNoOtherSupervisor() {
    MachineProcess parent = process.parent();
    if (unit.isEmpty() && !parent.id().equals("1")) {
      throw new SetupException(
          "%s is run by %s (process %s), which could start it again: remove the server from that"
              + " program, start it with pg_ctl, then run this command again",
          title(), parent.read("comm").strip(), parent.id());
    }
  }

  private static boolean isPostgres(MachineProcess process) {
    return process.read("comm").matches("(postgres|postmaster)\n");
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
