package dev.regent.playground;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.ClusterException;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Plan;
import dev.regent.playground.cluster.StateFolder;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.playground.load.WriterResult;
import dev.regent.playground.machine.Browser;
import dev.regent.playground.machine.Pause;
import dev.regent.playground.machine.PostgresBinaries;
import dev.regent.playground.screen.LogView;
import dev.regent.playground.screen.Screen;
import dev.regent.playground.screen.Screen.Tone;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs the demo: starts a cluster and a writer, causes a fault, shows the failover and the old
 * primary's return, and reports whether rows were lost.
 */
record Demo(Plan plan, Fault fault, boolean keep, boolean open, Screen screen) {
  static final Path CHECKOUT = Path.of(System.getProperty("playground.checkout", "."));
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration STEADY_LOAD = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int RATE = 200;

  /** Runs the demo. On return, all of its processes have exited, unless the cluster is kept. */
  Result run(StateFolder state) {
    introduce();
    try (StateFolder.Claim claim = state.create()) {
      return run(claim.folder());
    }
  }

  private Result run(Path folder) {
    screen.plain("  state       " + folder + ": ./regent demo --clean removes it");
    screen.plain("");
    Cluster cluster = Cluster.prepare(plan, CHECKOUT, folder);
    if (fault.waitsForLease()) {
      // The process fence would default to 5 s, but the demo shows the timing of a server.
      cluster.configure("regent.timing.lease = 900ms");
    }
    // Kills all processes on Ctrl-C, a closed terminal or a failure.
    Thread end =
        new Thread(
            () -> {
              cluster.close();
              screen.plain("regent demo: stopped all of its processes");
            },
            "end");
    Runtime.getRuntime().addShutdownHook(end);
    Result result = demonstrate(cluster);
    result.show(screen);
    if (keep) {
      showConnectionDetails(cluster);
    } else {
      cluster.close();
    }
    Runtime.getRuntime().removeShutdownHook(end);
    return result;
  }

  private void introduce() {
    PostgresBinaries postgres = plan.postgres();
    screen.bold(
        switch (plan.arbiters()) {
          case 0 -> "%d databases, on loopback".formatted(plan.standbys() + 1);
          case 1 -> "%d databases and an arbiter, on loopback".formatted(plan.standbys() + 1);
          default ->
              "%d databases and %d arbiters, on loopback"
                  .formatted(plan.standbys() + 1, plan.arbiters());
        });
    screen.plain(
        "  PostgreSQL  %s, %s (%s)"
            .formatted(postgres.version(), postgres.origin(), postgres.folder()));
    screen.plain(
        "  user        %s%s"
            .formatted(
                plan.account().name(),
                plan.account().isAnother() ? ", since PostgreSQL refuses to run as root" : ""));
    screen.plain("  commits     synchronous_commit = " + plan.commitLevel());
  }

  private Result demonstrate(Cluster cluster) {
    List<Path> logs = cluster.members().stream().map(Member::log).toList();
    try (LogView narrator = new LogView(screen)) {
      narrator.follow(logs);
      screen.now("", cluster.members().size() + " members are starting", Tone.QUIET);
      cluster.start();
      Status before = cluster.awaitRedundant(TIMEOUT);
      say("redundant: " + summary(before));
      showWebUi(cluster);
      try (Load load = Load.start(cluster, RATE)) {
        awaitRows(load, RATE);
        say("the writer's first rows are acknowledged; it continues with " + RATE + " rows/s");
        Pause.of(STEADY_LOAD);
        return injectFault(cluster, load, cluster.awaitRedundant(TIMEOUT));
      }
    }
  }

  /** Shows the address of the last member's web UI. The demo never makes that member fail. */
  private void showWebUi(Cluster cluster) {
    String page = "http://" + cluster.members().getLast().managementAddress() + "/";
    screen.now("", "watch it in a browser: " + page, Tone.QUIET);
    if (open) {
      Browser.open(page);
    }
  }

  private Result injectFault(Cluster cluster, Load load, Status before) {
    Member primary = cluster.member(before.primary().orElseThrow());
    screen.incident(primary.name() + ": " + fault.sentence());
    long struck = System.nanoTime();
    fault.inject(primary);
    Status served =
        cluster.await(
            "a primary that serves clients in a new epoch",
            TIMEOUT,
            now -> now.servedAfter(before));
    say(served.primary().orElseThrow() + " serves clients: " + summary(served));
    awaitRows(load, load.acknowledged() + RATE);
    say("writes continue: %d rows so far".formatted(load.acknowledged()));
    Pause.of(STEADY_LOAD);
    screen.incident(primary.name() + ": " + fault.undo(primary));
    long began = fault.recoversAutomatically() ? struck : System.nanoTime();
    Status after = cluster.awaitRedundant(TIMEOUT);
    Duration back = Duration.ofNanos(System.nanoTime() - began);
    say("redundant again: " + summary(after));
    awaitRows(load, load.acknowledged() + RATE);
    screen.now(
        "",
        "the writer stops, and counts the rows that " + after.primary().orElseThrow() + " holds",
        Tone.QUIET);
    WriterResult verdict = load.finish();
    return new Result(fault, before, after, verdict, back, cluster);
  }

  private static void awaitRows(Load load, long rows) {
    if (!Pause.until(
        TIMEOUT, POLL_INTERVAL, () -> !load.isRunning() || load.acknowledged() >= rows)) {
      throw new ClusterException(
          "the writer has only %d acknowledged rows after %d s; expected %d"
              .formatted(load.acknowledged(), TIMEOUT.toSeconds(), rows));
    }
  }

  private void say(String sentence) {
    screen.now("", sentence, Tone.GOOD);
  }

  private static String summary(Status status) {
    return "%s is primary, %s in sync, epoch %d, timeline %d"
        .formatted(
            status.primary().orElse("no member"),
            status.inSync().isEmpty() ? "no standby" : String.join(" and ", status.inSync()),
            status.epoch(),
            status.timeline());
  }

  private void showConnectionDetails(Cluster cluster) {

    screen.plain("");
    screen.bold("The cluster is still running");
    String hosts =
        String.join(",", cluster.dataMembers().stream().map(Member::postgresAddress).toList());
    screen.plain(
        "  JDBC        jdbc:postgresql://%s/app?targetServerType=primary&user=app"
            .formatted(hosts));
    screen.plain(
        "  libpq       postgresql://app@%s/app?target_session_attrs=read-write".formatted(hosts));
    screen.plain("  password    in " + cluster.passwordFile());
    cluster
        .members()
        .forEach(
            member ->
                screen.plain(
                    "  %-10s  http://%s/".formatted(member.name(), member.managementAddress())));
    screen.plain(
        "  status      REGENT_CONFIG=%s REGENT_MEMBER=%s ./regent status"
            .formatted(cluster.configuration(), cluster.dataMembers().getFirst().name()));
    screen.plain("  to stop     ./regent demo --clean");
  }
}
