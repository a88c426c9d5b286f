package dev.regent.node.addon.fleet.cli;

import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.addon.fleet.clusters.Destination;
import dev.regent.node.addon.fleet.clusters.MoveReceiver;
import dev.regent.node.addon.fleet.clusters.MoveSender;
import dev.regent.node.addon.fleet.clusters.RemoteDestination;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.MoveRequest;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.SettingsException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Moves clusters from this shared arbiter to another one. */
@Command(
    name = "move",
    description = {
      "Moves clusters from this host's shared arbiter to another one. Clusters"
          + " move one at a time, and each is without its arbiter for a second or two,"
          + " which does not affect clients.",
      "A cluster is skipped if it currently depends on its arbiter's vote, or if"
          + " the destination cannot accept it."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "If the command is interrupted, run it again to resume. A cluster's"
          + " arbiter never runs in two places, but it may be down until you resume;"
          + " regent status --all reports that.",
      "The member list, timeouts, certificates and witness record are moved."
          + " Other settings in the cluster's file are specific to this host and are"
          + " not moved.",
      "Exit status: 0 all clusters were moved, 1 some were not, 2 wrong usage."
    })
final class ArbiterMoveCommand implements Callable<Integer> {
  /**
   * Matches an SSH destination of the form {@code [USER@]HOST[:/DIRECTORY]}, and captures the host.
   */
  private static final Pattern MACHINE = Pattern.compile("(?:[^@/]+@)?([^/@]+?)(?::/.*)?");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "CLUSTER",
      arity = "0..*",
      description = "The clusters' names on this arbiter.")
  private List<String> clusters = List.of();

  @Option(names = "--all", description = "Move all clusters of this arbiter.")
  private boolean all;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "MACHINE",
      description =
          "The destination: root@HOST or root@HOST:/FOLDER, reached through ssh, or"
              + " /FOLDER for another arbiter on this host.")
  private String to = "";

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Address at which the clusters' members reach the other arbiter. Default:"
              + " the HOST in --to; for a move within this host, the current address")
  private @Nullable String host;

  @Option(
      names = "--folder",
      paramLabel = "FOLDER",
      description = "This arbiter's cluster directory. Default: ${DEFAULT-VALUE}")
  private Path folder = Path.of(ArbiterCommand.FOLDER);

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  /** A directory with two named pipes that the {@code regent} script has connected to SSH. */
  @Option(names = "--pipes", hidden = true)
  private @Nullable Path pipes;

  private final List<String> moved = new ArrayList<>();
  private final List<Failure> failed = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
    if (all != clusters.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "specify either cluster names or --all");
    }
    ClusterFiles here = new ClusterFiles(folder.toAbsolutePath().normalize());
    try {
      if (to.startsWith("/")) {
        ClusterFiles there = new ClusterFiles(Path.of(to).normalize());
        if (!Files.isDirectory(there.path()) || Files.isSameFile(here.path(), there.path())) {
          return ExitStatus.notDone(
              spec, "--to %s: not the directory of another arbiter".formatted(to));
        }
        return move(
            here,
            new MoveReceiver(there, new LocalArbiter(there, false)),
            Optional.ofNullable(host));
      }
      var machine = MACHINE.matcher(to);
      if (!machine.matches() || pipes == null) {
        throw new ParameterException(
            spec.commandLine(), "--to %s: expected root@HOST or /FOLDER".formatted(to));
      }
      // Opening a named pipe blocks until its other end is opened. The pipes must therefore be
      // opened in the same order as in the regent script.
      try (Writer out = Files.newBufferedWriter(pipes.resolve("out"));
          BufferedReader in = Files.newBufferedReader(pipes.resolve("in"))) {
        String address = host == null ? machine.group(1) : host;
        return move(here, new RemoteDestination(in, out), Optional.of(address));
      }
    } catch (IOException e) {
      return ExitStatus.notDone(
          spec, "%s. Run the same command again to resume".formatted(Failures.describe(e)));
    }
  }

  private int move(ClusterFiles here, Destination destination, Optional<String> address)
      throws IOException, InterruptedException {
    SortedSet<String> known = new TreeSet<>(here.versions().keySet());
    known.addAll(here.moving().keySet());
    List<String> there = destination.about().clusters();
    List<String> unknown =
        clusters.stream().filter(it -> !known.contains(it) && !there.contains(it)).toList();
    if (!unknown.isEmpty()) {
      return ExitStatus.notDone(
          spec,
          "unknown cluster %s; this arbiter has: %s"
              .formatted(
                  String.join(", ", unknown), known.isEmpty() ? "none" : String.join(", ", known)));
    }
    MoveSender departures =
        new MoveSender(
            here,
            destination,
            to,
            address,
            (cluster, at) -> MoveRequest.send(cluster.settings(), at));
    List<String> wanted = new ArrayList<>(all ? known : new TreeSet<>(clusters));
    try {
      for (int i = 0; i < wanted.size(); i++) {
        String cluster = wanted.get(i);
        String progress = wanted.size() == 1 ? "" : " (%d of %d)".formatted(i + 1, wanted.size());
        if (!known.contains(cluster)) {
          say("%s is already at the destination%s".formatted(cluster, progress));
        } else if (!move(departures, cluster, progress)) {
          break;
        }
      }
    } finally {
      printJson();
    }
    return failed.isEmpty() ? ExitStatus.OK : ExitStatus.NOT_DONE;
  }

  /** Moves one cluster. Returns false if the remaining moves should be skipped. */
  private boolean move(MoveSender departures, String cluster, String progress)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    try {
      Optional<String> trouble = departures.move(cluster);
      if (trouble.isPresent()) {
        fail(cluster, trouble.get());
        return false; // The other clusters would probably fail to reach the destination too.
      }
      moved.add(cluster);
      say(
          "%s has moved, in %.1f s%s"
              .formatted(cluster, (System.nanoTime() - begun) / 1e9, progress));
    } catch (SettingsException e) {
      fail(cluster, String.valueOf(e.getMessage()));
    }
    return true;
  }

  private void fail(String cluster, String reason) {
    failed.add(new Failure(cluster, reason));
    ExitStatus.notDone(spec, "%s: %s".formatted(cluster, reason));
  }

  private void say(String sentence) {
    if (!json) {
      CommandOutput.line(spec, sentence);
    }
  }

  private void printJson() {
    if (json) {
      CommandOutput.line(spec, Json.line(new Output(moved, failed)));
    }
  }

  /** The output of {@code --json}. */
  record Output(List<String> moved, List<Failure> failed) {}

  /** A cluster that was not moved. */
  record Failure(String cluster, String reason) {}
}
