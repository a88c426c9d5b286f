package dev.regent.writer;

import com.typesafe.config.ConfigFactory;
import dev.regent.writer.load.LoadRun;
import dev.regent.writer.load.postgres.JdbcDatabase;
import dev.regent.writer.load.postgres.SocketTimeout;
import dev.regent.writer.load.postgres.Target;
import dev.regent.writer.report.Console;
import dev.regent.writer.report.JsonReport;
import dev.regent.writer.report.Report;
import dev.regent.writer.report.RunStatistics;
import dev.regent.writer.report.TextReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;

/** Runs the actors, prints their report, and ends the run early on a signal. */
record Execution(ClusterOptions options, Target target) {
  /** Time from a signal until the process exits; Docker's stop grace period is 10 s. */
  private static final Duration GRACE = Duration.ofSeconds(9);

  /** Blocks until the run has finished and returns its exit code. */
  int run(RunStatistics statistics, Function<LoadRun.Parts, Behavior<LoadRun.Command>> behavior) {
    CompletableFuture<Report> report = new CompletableFuture<>();
    LoadRun.Parts parts =
        new LoadRun.Parts(
            new JdbcDatabase(
                target, new SocketTimeout(options.socketTimeout(), options.socketTimeout == null)),
            target.hosts(),
            statistics,
            new Console(System.err, Terminal.isStandardError(), options.progress()),
            report::complete);
    ActorSystem<LoadRun.Command> system =
        ActorSystem.create(behavior.apply(parts), "writer", ConfigFactory.load("writer"));
    CompletableFuture<Integer> exitCode =
        report.thenApply(
            done -> {
              print(done);
              return done.exitCode();
            });
    Thread hook = new Thread(() -> stopped(system, exitCode), "signal");
    Runtime.getRuntime().addShutdownHook(hook);
    system
        .getWhenTerminated()
        .whenComplete(
            (done, failure) ->
                report.completeExceptionally(
                    new IllegalStateException("The run was interrupted; its ledger is kept")));
    return exitCode.join();
  }

  /** Called by the shutdown hook. On a normal exit, the exit code is already known. */
  private static void stopped(
      ActorSystem<LoadRun.Command> system, CompletableFuture<Integer> exitCode) {
    system.tell(LoadRun.Stop.NOW);
    int code =
        exitCode
            .copy()
            .completeOnTimeout(3, GRACE.toSeconds(), TimeUnit.SECONDS)
            .exceptionally(failure -> 3)
            .join();
    // The JVM is already shutting down with another exit code, which only halt can replace.
    Runtime.getRuntime().halt(code);
  }

  private void print(Report report) {
    String json = JsonReport.of(report);
    if (options.json) {
      System.out.println(json);
    }
    (options.json ? System.err : System.out).println(String.join("\n", TextReport.of(report)));
    System.out.flush();
    Path file = options.report;
    if (file != null) {
      try {
        Files.writeString(file, json + "\n");
      } catch (IOException e) {
        throw new UncheckedIOException("--report: '" + file + "' cannot be written", e);
      }
    }
  }
}
