package dev.regent.node.postgres.supervisors;

import dev.regent.node.postgres.directory.ControlFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An instance of another supervisor, which may be running, enabled or only configured.
 *
 * @param enabled whether its unit starts at the next boot
 * @param configuration its configuration file or directory
 * @param directories the data directories that its configuration names
 * @param ports the ports of its PostgreSQL server
 */
public record Supervisor(
    SupervisorKind kind,
    Optional<String> unit,
    boolean enabled,
    Optional<Long> process,
    Optional<Path> configuration,
    List<Path> directories,
    List<Integer> ports) {
  /** The name of the drop-in with which setup keeps a supervisor's unit from starting. */
  public static final String DROP_IN = "disabled-by-regent.conf";

  /** Copies the lists. */
  public Supervisor {
    directories = List.copyOf(directories);
    ports = List.copyOf(ports);
  }

  /**
   * A member's database, as far as it is known.
   *
   * @param directories its data directories on this machine; empty on an arbiter
   * @param systemIds its system identifiers, besides those in the directories
   * @param port its port on this machine; empty on an arbiter
   */
  public record Database(List<Path> directories, Set<String> systemIds, Optional<Integer> port) {}

  /** What a supervisor manages. */
  public enum Subject {
    /** The member's data directory or port, or another copy of its database. */
    THIS_DATABASE,
    OTHER_DATABASE,
    UNKNOWN
  }

  /** Compares the supervisor's database with a member's. */
  public Subject subject(Database member) {
    Set<String> own = systemIds(directories);
    if (member.directories().stream().anyMatch(this::uses)
        || member.port().filter(ports::contains).isPresent()
        || Stream.concat(member.systemIds().stream(), systemIds(member.directories()).stream())
            .anyMatch(own::contains)) {
      return Subject.THIS_DATABASE;
    }
    if (!own.isEmpty()) {
      return Subject.OTHER_DATABASE;
    }
    boolean hasLeftTrace =
        !kind.trace.isEmpty()
            && member.directories().stream().anyMatch(it -> Files.exists(it.resolve(kind.trace)));
    return directories.isEmpty() && hasLeftTrace ? Subject.THIS_DATABASE : Subject.UNKNOWN;
  }

  /** Whether its configuration names this directory, possibly through a symbolic link. */
  public boolean uses(Path directory) {
    return directories.stream().map(Supervisor::real).anyMatch(real(directory)::equals);
  }

  /** Whether it runs, or starts without an operator's command. */
  public boolean isActive() {
    return process.isPresent() || enabled;
  }

  /** Describes the instance and its state, such as "Patroni is running (process 492)". */
  public String describe() {
    List<String> details = new ArrayList<>();
    unit.ifPresent(name -> details.add("unit " + name));
    process.ifPresent(id -> details.add("process " + id));
    configuration.ifPresent(file -> details.add(file.toString()));
    String state = process.isPresent() ? "running" : enabled ? "enabled" : "configured";
    return "%s is %s (%s)".formatted(kind.title(), state, String.join(", ", details));
  }

  /** Explains why Regent cannot take over its database yet, and what to do. */
  public String conflict() {
    return "%s for this database or its port, and two supervisors would create two primaries: %s"
        .formatted(describe(), kind.remedy());
  }

  /** Returns the system identifier of a data directory; empty if it cannot be read. */
  public static Optional<String> systemId(Path directory) {
    Path file = directory.resolve(ControlFile.PATH);
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    // The file begins with the identifier in every version, including unsupported ones.
    try (InputStream in = Files.newInputStream(file)) {
      ByteBuffer start = ByteBuffer.wrap(in.readNBytes(Long.BYTES)).order(ByteOrder.nativeOrder());
      return Optional.of(Long.toUnsignedString(start.getLong()));
    } catch (IOException | BufferUnderflowException e) {
      return Optional.empty();
    }
  }

  private static Set<String> systemIds(List<Path> directories) {
    return directories.stream().flatMap(it -> systemId(it).stream()).collect(Collectors.toSet());
  }

  /** Resolves the symbolic links of a path that may not exist. */
  public static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path.normalize();
    }
  }
}
