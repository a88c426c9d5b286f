package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Controls systemd units, and writes their drop-ins. */
public record Units(Host host) {
  public static final String MEMBER = "regent";
  public static final String SERVICE = MEMBER + ".service";

  private static final String DATABASE = "database.conf";

  public boolean isEnabled(String unit) throws IOException {
    return !host.isContainer() && run("is-enabled", unit).succeeded();
  }

  public boolean isActive(String unit) throws IOException {
    return !host.isContainer() && run("is-active", unit).succeeded();
  }

  /** Runs {@code systemctl}, and throws if it fails. */
  public void control(String... arguments) throws IOException {
    run(arguments).orFail();
  }

  /** Runs {@code systemctl}. */
  public Programs.Result run(String... arguments) throws IOException {
    return host.programs()
        .run(Stream.concat(Stream.of("systemctl", "--quiet"), Stream.of(arguments)).toList(), "");
  }

  /** Starts PostgreSQL's own unit after Regent has released it, and reports the result. */
  public void startAgain(String unit) throws IOException {
    control("daemon-reload");
    host.say(
        run("start", unit).succeeded()
            ? "PostgreSQL's unit %s is running again."
            : "PostgreSQL's unit %1$s failed to start: see systemctl status %1$s and PostgreSQL's"
                + " log.",
        unit);
  }

  /** Returns a property of a unit, such as MainPID. */
  public String property(String unit, String name) throws IOException {
    return run("show", "--value", "--property=" + name, unit).text();
  }

  /** Makes the member wait for the disks of an adopted database. */
  public void requireMounts(List<Path> folders) throws IOException {
    String list = folders.stream().map(Units::quoted).collect(Collectors.joining(" "));
    writeDropIn(SERVICE, DATABASE, "[Unit]\nRequiresMountsFor=%s\n".formatted(list));
  }

  /**
   * Adds settings to a unit.
   *
   * @param unit the unit's name with its suffix
   */
  public void writeDropIn(String unit, String name, String text) throws IOException {
    Path file = dropIns(unit).resolve(name);
    Durable.write(Files.createDirectories(dropIns(unit)).resolve(name), text);
    // Setup runs with a strict umask, but systemctl cat must work for every user.
    host.programs().run("chmod", "a+rX", dropIns(unit).toString(), file.toString()).orFail();
    control("daemon-reload");
  }

  /** Returns the directory with the drop-ins of a unit. */
  public Path dropIns(String unit) {
    return host.path("/etc/systemd/system/%s.d".formatted(unit));
  }

  /** Removes the member's drop-ins. Versions before 0.5.0 also wrote one for backups. */
  public void removeDropIns() throws IOException {
    for (String name : List.of(DATABASE, "backup.conf")) {
      Files.deleteIfExists(dropIns(SERVICE).resolve(name));
    }
    if (Files.isDirectory(dropIns(SERVICE)) && Folders.list(dropIns(SERVICE)).isEmpty()) {
      Files.delete(dropIns(SERVICE));
    }
  }

  private static String quoted(Path folder) {
    String text = folder.toString().replace("%", "%%");
    return text.contains(" ") || text.contains("'") ? '"' + text + '"' : text;
  }
}
