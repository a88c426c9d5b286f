package dev.regent.node.postgres.supervisors;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the other supervisors on a machine by their units, their processes and their usual
 * configuration files. It only reads files, and skips those that it cannot read.
 */
public final class SupervisorSearch {
  /** Matches the words that may precede the program on a command line. */
  private static final String LAUNCHER = "(.*/)?(python[\\d.]*|sh|bash|env|exec)|-\\w+|\\w+=.*";

  private static final List<String> HOMES = List.of("/var/lib/postgresql", "/var/lib/pgsql");

  private final MachineFiles files;

  /** Searches the file system below this root, which is a temporary directory in tests. */
  public SupervisorSearch(Path root) {
    this.files = new MachineFiles(root);
  }

  public static List<Supervisor> ofThisMachine() {
    return new SupervisorSearch(Path.of("/")).find();
  }

  /** Returns each instance once. */
  public List<Supervisor> find() {
    List<Supervisor> found = new ArrayList<>();
    for (Launch unit : new ServiceUnits(files).all()) {
      // Packages enable units that do nothing, because their configuration does not exist.
      of(unit)
          .filter(it -> it.configuration().map(Files::exists).orElse(true))
          .ifPresent(found::add);
    }
    for (MachineProcess process : MachineProcess.all(files.root())) {
      ofProcess(process).ifPresent(running -> addRunning(found, running));
    }
    for (SupervisorKind kind : SupervisorKind.values()) {
      kind.usualFiles().stream()
          .flatMap(pattern -> files.matching(pattern).stream())
          .filter(file -> found.stream().noneMatch(known -> hasConfiguration(known, file)))
          .map(file -> supervisor(kind, Launch.NONE, Optional.of(file), List.of()))
          .forEach(found::add);
    }
    // Other files lie next to the configurations, such as Debian's dcs.yml.
    return found.stream().filter(it -> it.isActive() || !it.directories().isEmpty()).toList();
  }

  private static boolean hasConfiguration(Supervisor known, Path file) {
    return known
        .configuration()
        .filter(it -> Supervisor.real(file).startsWith(Supervisor.real(it)))
        .isPresent();
  }

  /** A process's unit counts only if it is the supervisor's own, and not that of cron or sshd. */
  private static void addRunning(List<Supervisor> found, Supervisor running) {
    Optional<Supervisor> known =
        found.stream()
            .filter(it -> it.kind() == running.kind() && it.unit().isPresent())
            .filter(it -> it.unit().equals(running.unit()))
            .findFirst();
    known.ifPresent(found::remove);
    Supervisor read = known.filter(it -> !it.directories().isEmpty()).orElse(running);
    found.add(
        new Supervisor(
            running.kind(),
            known.flatMap(Supervisor::unit),
            known.filter(Supervisor::enabled).isPresent(),
            running.process(),
            read.configuration(),
            read.directories(),
            read.ports()));
  }

  private Optional<Supervisor> ofProcess(MachineProcess process) {
    List<String> words = List.of(process.read("cmdline").split("\0", -1));
    // The paths of a process in a container mean nothing here.
    if (kindOf(words).isEmpty() || process.isInContainer()) {
      return Optional.empty();
    }
    Map<String, String> environment = new HashMap<>();
    Launch.addVariables(environment, process.read("environ").split("\0", -1));
    Optional<Long> id = Optional.of(Long.valueOf(process.id()));
    return of(new Launch(words, environment, process.file("cwd"), process.service(), false, id));
  }

  private static Optional<SupervisorKind> kindOf(List<String> words) {
    String program = words.stream().filter(it -> !it.matches(LAUNCHER)).findFirst().orElse("");
    return Stream.of(SupervisorKind.values())
        .filter(kind -> program.matches("(.*/)?" + kind.program))
        .findFirst();
  }

  private Optional<Supervisor> of(Launch launch) {
    return kindOf(launch.words())
        .map(
            kind ->
                switch (kind) {
                  case PATRONI -> patroni(launch);
                  case REPMGR -> repmgr(launch);
                  case PG_AUTO_FAILOVER -> autoFailover(launch);
                });
  }

  private Supervisor patroni(Launch launch) {
    Optional<Path> configuration =
        launch.words().stream()
            .filter(word -> !word.isEmpty() && !word.matches(LAUNCHER))
            .skip(1)
            .findFirst()
            .map(word -> locate(launch, word));
    List<Path> data =
        launch.variable("PATRONI_POSTGRESQL_DATA_DIR").map(it -> locate(launch, it)).stream()
            .toList();
    return supervisor(SupervisorKind.PATRONI, launch, configuration, data);
  }

  private Supervisor repmgr(Launch launch) {
    String file = launch.option("-f", "--config-file").orElse("/etc/repmgr.conf");
    return supervisor(SupervisorKind.REPMGR, launch, Optional.of(locate(launch, file)), List.of());
  }

  private Supervisor autoFailover(Launch launch) {
    Optional<String> data = launch.option("-D", "--pgdata").or(() -> launch.variable("PGDATA"));
    Optional<Path> configuration =
        data.stream()
            .flatMap(it -> HOMES.stream().map(home -> home + "/.config/pg_autoctl/" + it))
            .map(folder -> files.path(folder).resolve("pg_autoctl.cfg"))
            .filter(Files::exists)
            .findFirst();
    return supervisor(
        SupervisorKind.PG_AUTO_FAILOVER,
        launch,
        configuration,
        data.map(it -> locate(launch, it)).stream().toList());
  }

  private Path locate(Launch launch, String path) {
    return path.startsWith("/")
        ? files.path(path)
        : Supervisor.real(launch.directory()).resolve(path).normalize();
  }

  private Supervisor supervisor(
      SupervisorKind kind, Launch launch, Optional<Path> configuration, List<Path> data) {
    String text =
        configuration.stream()
            .flatMap(
                it -> Files.isDirectory(it) ? files.list(it, "*.y*ml").stream() : Stream.of(it))
            .map(files::read)
            .collect(Collectors.joining("\n"));
    List<Path> directories =
        data.isEmpty()
            ? SupervisorKind.values(kind.dataSetting, text).stream().map(files::path).toList()
            : data;
    List<Integer> ports =
        Stream.concat(
                SupervisorKind.values(kind.portSetting, text).stream(),
                directories.stream().flatMap(this::runningPort))
            .map(Integer::valueOf)
            .toList();
    return new Supervisor(
        kind, launch.unit(), launch.enabled(), launch.process(), configuration, directories, ports);
  }

  private Stream<String> runningPort(Path data) {
    Stream<String> lines = files.read(data.resolve("postmaster.pid")).lines();
    return lines.skip(3).limit(1).filter(port -> port.matches("\\d{1,5}"));
  }
}
