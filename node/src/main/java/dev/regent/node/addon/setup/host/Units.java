package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Controls systemd units, and writes the drop-ins that let the member write to more places. */
public record Units(Host host) {
  public static final String MEMBER = "regent";

  private static final String DROP_INS = "/etc/systemd/system/regent.service.d";
  private static final String DATABASE = "database.conf";
  private static final String BACKUP = "backup.conf";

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

  /** Gives the member access to the directories of an adopted database. */
  public void allowDatabase(List<Path> folders) throws IOException {
    String list = folders.stream().map(each -> quoted("", each)).collect(Collectors.joining(" "));
    write(
        DATABASE,
        "[Unit]\nRequiresMountsFor=%1$s\n[Service]\nReadWritePaths=%1$s\n".formatted(list)
            // ReadWritePaths cannot reopen a directory that one of these options hides.
            + (isAnyBelow(folders, "/home", "/root") ? "ProtectHome=no\n" : "")
            + (isAnyBelow(folders, "/tmp", "/var/tmp") ? "PrivateTmp=no\n" : ""));
  }

  private boolean isAnyBelow(List<Path> folders, String... parents) {
    return Stream.of(parents)
        .map(host::path)
        .anyMatch(parent -> folders.stream().anyMatch(folder -> folder.startsWith(parent)));
  }

  /** Lets the member write to the backup repository. */
  public void allowRepository(Path folder) throws IOException {
    // With the dash, a repository that is not mounted stops only the backups and not the member.
    write(BACKUP, "[Service]\nReadWritePaths=%s\n".formatted(quoted("-", folder)));
  }

  /** Removes the drop-ins that this class writes. */
  public void removeDropIns() throws IOException {
    for (String name : List.of(DATABASE, BACKUP)) {
      Files.deleteIfExists(host.path(DROP_INS).resolve(name));
    }
  }

  private void write(String name, String text) throws IOException {
    Durable.write(Files.createDirectories(host.path(DROP_INS)).resolve(name), text);
    control("daemon-reload");
  }

  private static String quoted(String prefix, Path folder) {
    String text = prefix + folder.toString().replace("%", "%%");
    return text.contains(" ") || text.contains("'") ? '"' + text + '"' : text;
  }
}
