package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.postgres.supervisors.SupervisorKind;
import dev.regent.node.postgres.supervisors.SupervisorSearch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps Patroni, repmgr and pg_auto_failover from starting on any copy of the cluster's database. A
 * drop-in blocks the unit, and renaming the configuration blocks a start by hand.
 */
public record SupervisorGuard(Host host) {
  /** The file in the configuration directory that lists the commands that revert the changes. */
  private static final String RECORD = "disabled-supervisors";

  private static final String SUFFIX = ".disabled-by-regent";

  public List<Supervisor> find() {
    return new SupervisorSearch(host.root()).find();
  }

  public List<Supervisor> runningPatronis() {
    return find().stream()
        .filter(it -> it.kind() == SupervisorKind.PATRONI && it.process().isPresent())
        .toList();
  }

  /** Keeps a supervisor from starting, but does not stop it. This method is idempotent. */
  public void block(Supervisor other) throws IOException {
    Set<String> lines = recorded();
    lines.addAll(reverts(other));
    record(lines);
    if (other.unit().isPresent() && !host.isContainer()) {
      Path file = dropIn(other.unit().get());
      Path folder = file.resolve("..").normalize();
      Files.createDirectories(folder);
      Durable.write(file, dropInText(file));
      // The node's doctor reads the file as the user postgres.
      host.programs().run("chmod", "-R", "a+rX", folder.toString()).orFail();
      Durable.syncFolder(folder.resolve(".."));
      new Units(host).control("daemon-reload");
    }
    if (other.configuration().isPresent()) {
      rename(other.configuration().get(), disabled(other.configuration().get()));
    }
  }

  /** With KillMode, stopping the unit does not end the server that the supervisor has started. */
  private static String dropInText(Path file) {
    return """
        # Regent supervises this database. Starting this unit could create a second primary.
        [Unit]
        ConditionPathExists=
        AssertPathExists=!%s
        [Service]
        KillMode=process
        """
        .formatted(file);
  }

  /** Reverts {@link #block}. This method is idempotent. */
  public void release(Supervisor other) throws IOException {
    Path configuration = other.configuration().orElse(null);
    if (configuration != null && !Files.exists(configuration)) {
      rename(disabled(configuration), configuration);
    }
    if (other.unit().isPresent() && Files.exists(dropIn(other.unit().get()))) {
      Path file = dropIn(other.unit().get());
      Durable.delete(file);
      host.programs().run("rmdir", file.resolve("..").normalize().toString());
      new Units(host).control("daemon-reload");
    }
    Set<String> lines = recorded();
    lines.removeAll(reverts(other));
    record(lines);
  }

  /** Tells the operator of a former member which supervisors are still blocked, and why. */
  public void explain() throws IOException {
    if (!recorded().isEmpty()) {
      host.say(
          "The former supervisor stays disabled, because it could promote an outdated copy of the"
              + " database. Once no member runs, you can enable it, on the machine with the"
              + " current database first:\n  %s\n  systemctl daemon-reload",
          String.join("\n  ", recorded()));
    }
  }

  /** Returns the path that a configuration has while its supervisor is blocked. */
  public static Path disabled(Path configuration) {
    return configuration.resolveSibling(configuration.getFileName() + SUFFIX);
  }

  private List<String> reverts(Supervisor other) {
    List<String> commands = new ArrayList<>();
    other.unit().ifPresent(unit -> commands.add("rm " + dropIn(unit)));
    other.configuration().ifPresent(it -> commands.add("mv %s %s".formatted(disabled(it), it)));
    return commands;
  }

  /** Root renames nothing below a directory in which postgres could plant a symbolic link. */
  private void rename(Path from, Path to) throws IOException {
    if (!Files.exists(from, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    PostgresUser postgres = new PostgresUser(host);
    String[] move = {"mv", "-T", "--backup=numbered", from.toString(), to.toString()};
    boolean isWritable = false;
    for (Path folder = from.getParent(); folder != null; folder = folder.getParent()) {
      isWritable |= postgres.run("test", "-w", folder).succeeded();
    }
    (isWritable ? postgres.run((Object[]) move) : host.programs().run(move)).orFail();
    Durable.syncFolder(to.resolveSibling("."));
  }

  private Path dropIn(String unit) {
    return host.path("/etc/systemd/system/%s.service.d/%s".formatted(unit, Supervisor.DROP_IN));
  }

  private Set<String> recorded() throws IOException {
    Path file = host.configuration(RECORD);
    return new LinkedHashSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
  }

  private void record(Set<String> lines) throws IOException {
    if (lines.isEmpty()) {
      Files.deleteIfExists(host.configuration(RECORD));
    } else {
      Durable.write(host.configuration(RECORD), String.join("\n", lines) + "\n");
    }
  }
}
