package dev.regent.playground;

import dev.regent.playground.cluster.Plan;
import dev.regent.playground.cluster.StateFolder;
import dev.regent.playground.machine.Account;
import dev.regent.playground.machine.PostgresBinaries;
import dev.regent.playground.screen.Screen;
import dev.regent.protocol.KnownVersions;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code regent demo}: runs a real cluster on this machine and demonstrates a failover. */
@Command(
    name = "regent demo",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Starts a real cluster on this machine, writes to it, makes its primary fail, shows the "
            + "failover as it happens, brings the old primary back, and says whether anything was "
            + "lost. Needs no Docker and no root.",
    exitCodeListHeading = "Exit status:%n",
    exitCodeList = {
      "0:no acknowledged row is lost",
      "1:a row is lost or duplicated",
      "2:wrong usage",
      "3:the demo could not run; the message says why",
      "130:interrupted by Ctrl-C"
    })
final class DemoCommand implements Callable<Integer> {
  private static final List<String> COMMIT_LEVELS =
      List.of("off", "local", "remote_write", "on", "remote_apply");
  private static final List<String> KNOWN =
      IntStream.rangeClosed(KnownVersions.OLDEST, KnownVersions.NEWEST)
          .mapToObj(Integer::toString)
          .toList();
  private static final int MAX_STANDBYS = 4;
  private static final int MAX_MEMBERS = 25;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--fault",
      paramLabel = "FAULT",
      description = "How the primary fails: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}")
  private Fault fault = Fault.kill;

  @Option(
      names = "--commit",
      paramLabel = "LEVEL",
      description =
          "synchronous_commit: off, local, remote_write, on, remote_apply. Default: ${DEFAULT-VALUE}")
  private String commit = "remote_apply";

  @Option(
      names = "--standbys",
      paramLabel = "N",
      description = "The number of standbys. Default: ${DEFAULT-VALUE}")
  private int standbys = 1;

  @Option(
      names = "--arbiters",
      paramLabel = "N",
      description = "The number of arbiters. Default: 1 with one standby, otherwise none")
  private @Nullable Integer arbiters;

  @Option(
      names = "--postgres",
      paramLabel = "WHICH",
      description =
          "auto: the newest installed version, or else the embedded one; a version, "
              + KnownVersions.RANGE
              + ": the installed one, or else a download by conda or Maven; embedded; or a folder with"
              + " postgres and initdb. Default: ${DEFAULT-VALUE}")
  private String postgres = "auto";

  @Option(
      names = "--keep",
      description = "Leaves the cluster running at the end, and prints how to connect to it.")
  private boolean keep;

  @Option(
      names = "--open",
      description = "Opens the web UI in a browser, and leaves the cluster running as --keep does.")
  private boolean open;

  @Option(
      names = "--clean",
      description = "Only stops the clusters left running, and removes all files of earlier demos.")
  private boolean clean;

  @Option(
      names = "--json",
      description =
          "Prints the result as JSON on standard output, and everything else on standard error.")
  private boolean json;

  @Override
  public Integer call() {
    if (!COMMIT_LEVELS.contains(commit)) {
      throw usageError(
          "--commit %s: one of %s".formatted(commit, String.join(", ", COMMIT_LEVELS)));
    }
    if (standbys < 1 || standbys > MAX_STANDBYS) {
      throw usageError("--standbys %d: from 1 to %d".formatted(standbys, MAX_STANDBYS));
    }
    int voters = standbys + 1 + arbiters();
    if (arbiters() < 0 || voters < 3 || voters > MAX_MEMBERS) {
      throw usageError(
          "--arbiters %d: %d members; a cluster has from 3 to %d"
              .formatted(arbiters(), voters, MAX_MEMBERS));
    }
    StateFolder state = StateFolder.open(temporary());
    if (clean) {
      return clean(state);
    }
    boolean colours = Ansi.AUTO.enabled() && System.getenv("NO_COLOR") == null;
    Screen screen = new Screen(json ? System.err : utf8(), colours && !json);
    Plan plan = new Plan(commit, standbys, arbiters(), Account.choose(), binaries(state));
    Result result = new Demo(plan, fault, keep || open, open, screen).run(state);
    if (json) {
      PrintWriter out = spec.commandLine().getOut();
      out.println(result.json());
      out.flush();
    }
    return result.exitStatus();
  }

  private int arbiters() {
    return arbiters == null ? Plan.arbitersFor(standbys) : arbiters;
  }

  /** Returns the temporary directory. Unlike {@code java.io.tmpdir}, this honors TMPDIR. */
  private static Path temporary() {
    String wanted = System.getenv("TMPDIR");
    return Path.of(
            wanted == null || wanted.isBlank() ? System.getProperty("java.io.tmpdir") : wanted)
        .toAbsolutePath();
  }

  private static PrintStream utf8() {
    return new PrintStream(System.out, true, StandardCharsets.UTF_8);
  }

  private PostgresBinaries binaries(StateFolder state) {
    return switch (postgres) {
      case "auto" -> state.withLock(() -> PostgresBinaries.choose(state::embeddedPostgres));
      case "embedded" -> state.withLock(() -> PostgresBinaries.embedded(state::embeddedPostgres));
      case String version when KNOWN.contains(version) ->
          state.withLock(
              () ->
                  PostgresBinaries.ofVersion(
                      Integer.parseInt(version), Demo.CHECKOUT, state::embeddedPostgres));
      case String folder when Files.isDirectory(Path.of(folder)) ->
          PostgresBinaries.at(Path.of(folder).toAbsolutePath());
      case String other ->
          throw usageError(
              "--postgres %s: auto, embedded, one of %s, or a folder"
                  .formatted(other, String.join(", ", KNOWN)));
    };
  }

  private int clean(StateFolder state) {
    PrintWriter out = spec.commandLine().getOut();
    for (Path playground : state.all()) {
      out.println(
          state.remove(playground)
              ? "removed " + playground
              : playground + " is in use: stop its demo first (Ctrl-C)");
    }
    if (state.removeIfEmpty()) {
      out.println("removed " + state.root());
    }
    out.flush();
    return 0;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
