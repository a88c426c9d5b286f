package dev.regent.node.postgres.supervisors;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A process as {@code /proc} describes it. The files of a process that has exited are empty. */
public record MachineProcess(Path root, Path folder) {
  /** Lists the processes of the machine whose file system has this root. */
  public static List<MachineProcess> all(Path root) {
    return new MachineFiles(root)
        .matching("/proc/[0-9]*").stream().map(it -> new MachineProcess(root, it)).toList();
  }

  public String id() {
    return String.valueOf(folder.getFileName());
  }

  public Path file(String name) {
    return folder.resolve(name);
  }

  public String read(String name) {
    return new MachineFiles(root).read(file(name));
  }

  public MachineProcess parent() {
    return new MachineProcess(
        root, folder.resolveSibling(find("status", "^PPid:\\s*(\\d+)").orElse("0")));
  }

  /** A process in a container has several IDs. */
  boolean isInContainer() {
    return find("status", "^NSpid:\\h+\\d+\\h+(\\d)").isPresent();
  }

  /** Returns the service that contains the process, without the suffix {@code .service}. */
  Optional<String> service() {
    return find("cgroup", "/([^/\n]+)\\.service$");
  }

  /** Returns the unit of the service that contains the process, unless it is a user's service. */
  public Optional<String> systemUnit() {
    return find("cgroup", "^(?:0:|\\d+:name=systemd):(?!.*/user@).*/([^/\n]+\\.service)$");
  }

  private Optional<String> find(String name, String pattern) {
    return SupervisorKind.values(pattern, read(name)).stream().findFirst();
  }
}
