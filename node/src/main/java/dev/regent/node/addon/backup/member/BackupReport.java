package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.postgres.values.WalUsage.Archive;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.ClusterState;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds the repository's state, as {@link RepositoryWatch} last read it, to the member's status and
 * metrics. No method blocks.
 */
record BackupReport(RepositoryWatch watch, BackupProblems problems) {
  /** The most time that the schedule gets for the first backup of a new database system. */
  static final Duration FIRST_BACKUP_GRACE = Duration.ofHours(1);

  /**
   * Adds this member's backup problems to its status. Only the primary also adds problems with the
   * stored backups, such as a failed restore test.
   */
  MemberStatus describe(MemberStatus status, BackupSettings settings) {
    List<Finding> findings = new ArrayList<>(problems.all());
    boolean isPrimary = status.role().equals("primary");
    if (isPrimary) {
      findings.addAll(BackupFindings.of(watch, status, settings.schedule(), Instant.now()));
    }
    return MemberStatusBuilder.from(status.withFindings(findings))
        .backups(watch.view().map(view -> status(view.catalog())))
        .lastBackup(lastBackup(status).filter(it -> isPrimary).map(Instant::toString).orElse(""))
        .build();
  }

  /**
   * Replaces PostgreSQL's last backup, which any tool may have taken, by the last backup in the
   * repository. Also hides the archiving failures and the missing backup that are normal for a new
   * database system.
   */
  Archive describe(Archive archive, MemberStatus status, BackupSettings settings) {
    Optional<Instant> last = lastBackup(status);
    boolean isScheduled = settings.schedule().interval().isPresent();
    Optional<Duration> overdue = settings.overdueAfter();
    Duration grace =
        overdue.filter(it -> it.compareTo(FIRST_BACKUP_GRACE) < 0).orElse(FIRST_BACKUP_GRACE);
    boolean isPreparing = watch.isPreparingStanza();
    boolean isNew =
        systemId(status)
            .map(id -> Duration.between(ArchivedSystem.createdAt(id), Instant.now()).abs())
            .filter(age -> age.compareTo(grace) < 0)
            .isPresent();
    boolean awaitsFirst =
        last.isEmpty() && isScheduled && (isNew || isPreparing) && problems.all().isEmpty();
    // If the repository cannot be read, its backups are unknown. That has a finding of its own.
    boolean isUnknown = watch.view().isEmpty();
    return new Archive(
        archive.lastSeconds(),
        archive.archived(),
        archive.failed(),
        archive.failing() && !isPreparing,
        archive.waiting(),
        last.map(Instant::getEpochSecond).orElse(0L),
        archive.gapless(),
        awaitsFirst || isUnknown,
        overdue,
        settings.discardsWal());
  }

  /** Returns when the last backup of the cluster's current database system ended. */
  private Optional<Instant> lastBackup(MemberStatus status) {
    return watch.view().stream()
        .flatMap(view -> view.catalog().backups().stream())
        .filter(backup -> systemId(status).equals(Optional.of(backup.system().id())))
        .map(Backup::stop)
        .reduce((earlier, later) -> later);
  }

  private static Optional<String> systemId(MemberStatus status) {
    return status.clusterState().flatMap(ClusterState::systemId);
  }

  static BackupStatus status(Catalog catalog) {
    List<Catalog.Range> ranges = catalog.ranges();
    Optional<Backup.Verification> passed = catalog.stanza().lastPassedVerification();
    int gaps = Math.max(0, ranges.size() - 1);
    boolean hasFailed = catalog.stanza().unresolvedFailure().isPresent();
    String reach =
        ranges.isEmpty()
            ? "nothing can be restored yet"
            : (hasFailed ? "the repository reaches back to " : "restorable back to ")
                + Formats.time(
                    ranges.getFirst().from().plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS))
                + (gaps == 0 ? "" : gaps == 1 ? ", with 1 gap" : ", with %d gaps".formatted(gaps));
    String tested =
        passed
            .map(
                test ->
                    "last verified %s, restored in %s"
                        .formatted(Formats.time(test.time()), Formats.duration(test.took())))
            .orElse("no restore has been verified");
    return new BackupStatus(
        hasFailed ? "the last restore test failed; " + reach : reach + "; " + tested,
        ranges.stream().findFirst().map(range -> range.from().toString()),
        ranges.reversed().stream().findFirst().map(range -> range.until().toString()),
        gaps,
        passed.map(test -> test.time().toString()),
        passed.map(test -> test.took().toMillis()),
        Optional.empty());
  }

  void registerMetrics(PrometheusRegistry registry, String prefix) {
    gauge(
        registry,
        prefix + "restorable_from_timestamp_seconds",
        "The earliest time that can be restored.",
        status -> status.restorableFrom().map(BackupReport::seconds));
    gauge(
        registry,
        prefix + "restorable_until_timestamp_seconds",
        "The latest time that can be restored from the repository alone.",
        status -> status.restorableUntil().map(BackupReport::seconds));
    gauge(
        registry,
        prefix + "gaps",
        "The number of gaps between the earliest and the latest time that can be restored.",
        status -> Optional.of((double) status.gaps()));
    gauge(
        registry,
        prefix + "verified_timestamp_seconds",
        "When a restore test last passed; 0 before the first.",
        status -> Optional.of(status.verifiedAt().map(BackupReport::seconds).orElse(0.0)));
    gauge(
        registry,
        prefix + "restore_duration_seconds",
        "How long the restore took in the last test that passed.",
        status -> status.restoreMillis().map(millis -> millis / 1000.0));
  }

  void gauge(
      PrometheusRegistry registry,
      String name,
      String help,
      Function<BackupStatus, Optional<Double>> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(
            gauge ->
                watch
                    .view()
                    .map(view -> status(view.catalog()))
                    .flatMap(value)
                    .ifPresent(gauge::call))
        .register(registry);
  }

  static double seconds(String time) {
    return Instant.parse(time).toEpochMilli() / 1000.0;
  }
}
