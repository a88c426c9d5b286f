package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.process.Commands;
import dev.regent.node.postgres.process.InstalledVersions;
import dev.regent.node.postgres.process.ServerVersion;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks this member for anything that would prevent a major upgrade. The server keeps running, and
 * only a temporary folder is written.
 */
public final class UpgradeCheck {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeCheck.class);

  /** Selects the settings from files that Regent does not generate, as in an adopted database. */
  private static final String FROM_FILES =
      """
      select distinct on (lower(name)) name, setting from pg_file_settings
        where applied and sourcefile not like '%/regent.conf'
          and sourcefile not like '%/regent.runtime.conf'
        order by lower(name), seqno desc\
      """;

  private static final String SIZE =
      "select cast(sum(pg_database_size(oid)) as bigint) from pg_database";

  /** The disk space for the new version's catalogs, per database. */
  private static final long CATALOGS = 20L << 20;

  private static final long INITIAL_WAL = 500L << 20;

  private final Supplier<PostgresSettings> settings;
  private final Function<String, CompletionStage<List<List<String>>>> postgres;

  /**
   * Creates the check without running it.
   *
   * @param settings supplies the current content of the configuration file
   * @param postgres runs a query on this member's server
   */
  public UpgradeCheck(
      Supplier<PostgresSettings> settings,
      Function<String, CompletionStage<List<List<String>>>> postgres) {
    this.settings = settings;
    this.postgres = postgres;
  }

  /**
   * The result of a check.
   *
   * @param postgres the full version of the new binaries; empty if they are not installed
   * @param outage the estimated downtime; empty if this member did not rehearse the upgrade
   */
  public record Result(String postgres, List<Finding> findings, Optional<Duration> outage) {
    /** Copies the list. */
    public Result {
      findings = List.copyOf(findings);
    }
  }

  /** One part of the check. Its failure does not prevent the other parts from running. */
  @FunctionalInterface
  private interface Part {
    List<Finding> findings() throws Exception;
  }

  /**
   * Checks this member. Blocks for a few seconds, plus the time to restore the schema if {@code
   * rehearse} is set.
   *
   * @param rehearse whether to restore the whole schema, which only one member needs to do
   * @param progress receives a short description of each step
   */
  public Result run(int major, boolean rehearse, Consumer<String> progress) {
    List<Finding> findings = new ArrayList<>();
    PostgresSettings now = settings.get();
    Path data = now.dataDirectory().toAbsolutePath().normalize();
    InstalledVersions versions = new InstalledVersions(now.binaries(), data);
    Optional<Path> folder = versions.folder(major);
    if (folder.isEmpty()) {
      String places =
          versions.searchPath(major).stream()
              .map(Path::toString)
              .collect(Collectors.joining(" or "));
      findings.add(
          UpgradeFindings.obstacle(
              ProblemCode.UPGRADE_PACKAGES_MISSING,
              "PostgreSQL %d is not installed here: it was not found in %s"
                  .formatted(major, places),
              "install its packages next to the current ones on every data member; in"
                  + " containers, use an image with both versions"));
      return new Result("", findings, Optional.empty());
    }
    Commands next = new Commands(folder.get());
    NewPrograms programs = new NewPrograms(major, next, data);
    String[] version = {""};
    List<Finding> unfit =
        part(
            "the versions",
            () -> {
              ServerVersion to = ServerVersion.of(next);
              version[0] = to.text();
              return Stream.concat(
                      MinorReleases.between(ServerVersion.of(versions.commands()), to).stream(),
                      programs.missing().stream())
                  .toList();
            });
    findings.addAll(unfit);
    RunningServer server;
    try {
      server = RunningServer.ask(postgres);
    } catch (PostgresException | CompletionException e) {
      findings.add(unknown("the server", e));
      return new Result(version[0], findings, Optional.empty());
    }
    progress.accept("settings, extensions, disk space");
    findings.addAll(part("the free disk space", () -> diskSpace(server, data, major)));
    findings.addAll(part("the settings", () -> programs.ofSettings(requested(now))));
    findings.addAll(part("the extensions", () -> programs.ofDatabases(server.libraries())));
    findings.addAll(
        part(
            "replication and archiving",
            () ->
                UpgradeWarnings.notes(
                    ServerVersion.of(versions.commands()).major(), major, server)));
    Query query = sql -> postgres.apply(sql).toCompletableFuture().join();
    findings.addAll(
        part(
            "the subscriptions",
            () ->
                OwnSubscriptions.obstacles(ServerVersion.of(versions.commands()).major(), query)));
    findings.addAll(
        part("the logical replication slots", () -> UnconsumedChanges.obstacles(data, query)));
    Optional<Duration> outage = Optional.empty();
    if (rehearse && unfit.isEmpty()) {
      Rehearsed rehearsed = rehearse(versions.commands(), next, major, now, server, progress);
      findings.addAll(rehearsed.findings());
      outage = rehearsed.outage();
    }
    return new Result(version[0], findings, outage);
  }

  private record Rehearsed(List<Finding> findings, Optional<Duration> outage) {}

  private static Rehearsed rehearse(
      Commands old,
      Commands next,
      int major,
      PostgresSettings settings,
      RunningServer server,
      Consumer<String> progress) {
    if (!server.installUser().equals("postgres")) {
      return new Rehearsed(
          List.of(
              UpgradeFindings.obstacle(
                  ProblemCode.UPGRADE_INSTALL_USER,
                  ("pg_upgrade must log in as the bootstrap superuser %s, but Regent runs it"
                          + " only as postgres")
                      .formatted(server.installUser()),
                  "migrate to a new cluster with pg_dumpall or logical replication")),
          Optional.empty());
    }
    Path data = settings.dataDirectory().toAbsolutePath().normalize();
    List<Finding> findings = new ArrayList<>();
    long[] took = new long[1];
    findings.addAll(
        part(
            "the schema",
            () -> {
              try (Rehearsal rehearsal = new Rehearsal(old, next, data, settings.port(), server)) {
                progress.accept("pg_upgrade --check");
                rehearsal.create(major);
                long begin = System.nanoTime();
                List<Finding> found = new ArrayList<>(rehearsal.check());
                progress.accept("restoring the schema into the new version");
                found.addAll(rehearsal.schema());
                took[0] = System.nanoTime() - begin;
                return found;
              }
            }));
    return new Rehearsed(
        findings,
        took[0] == 0
            ? Optional.empty()
            : Optional.of(DowntimeEstimate.after(Duration.ofNanos(took[0]))));
  }

  private static List<Finding> part(String what, Part part) {
    try {
      return part.findings();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of(unknown(what, e));
    } catch (Exception e) {
      LOG.debug("checking {} failed", what, e);
      return List.of(unknown(what, e));
    }
  }

  private static Finding unknown(String what, Exception failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return UpgradeFindings.obstacle(
        ProblemCode.UPGRADE_CHECK_FAILED,
        "cannot check %s: %s".formatted(what, Failures.describe(cause)),
        "fix the reported error, then run regent upgrade with --check again");
  }

  /**
   * Checks the free disk space. A standby needs enough for a second copy, because it keeps the old
   * one for a rollback.
   */
  private List<Finding> diskSpace(RunningServer server, Path data, int major) throws Exception {
    long needed =
        server.standby()
            ? Long.parseLong(
                postgres.apply(SIZE).toCompletableFuture().join().getFirst().getFirst())
            : 0;
    long all = needed + INITIAL_WAL + CATALOGS * server.databases();
    Path beside = data.resolveSibling("");
    long free = Files.getFileStore(beside).getUsableSpace();
    return free >= all
        ? List.of()
        : List.of(
            UpgradeFindings.obstacle(
                ProblemCode.UPGRADE_DISK_SPACE,
                ("only %d MB are free in %s, but PostgreSQL %d needs %d MB in addition to the"
                        + " current data")
                    .formatted(free >> 20, beside, major, all >> 20),
                "free disk space or enlarge the volume"));
  }

  /** Returns the operator's settings, from {@code application.conf} and from adopted files. */
  private Map<String, String> requested(PostgresSettings now) {
    Map<String, String> requested = new HashMap<>();
    postgres
        .apply(FROM_FILES)
        .toCompletableFuture()
        .join()
        .forEach(row -> requested.put(row.getFirst(), row.getLast()));
    requested.putAll(now.own());
    return requested;
  }
}
