package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.FindingBuilder;
import dev.regent.protocol.status.ProblemCode;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Adds the second repository to the member's status and metrics. Its problems have their own codes,
 * so that none is mistaken for the cause or the consequence of a problem with the first repository.
 * No method blocks.
 */
final class SecondReport {
  private static final String METRICS = "regent_backup_second_";
  private static final String OPTION = " --repository second";

  /** How long a complete segment may wait. */
  private static final Duration MAX_LAG = Duration.ofMinutes(5);

  private static final Pattern SECRET_FILE =
      Pattern.compile(
          "(?<![\\w-])(s3-key|s3-secret|azure-key|sftp-key|sftp-known-hosts|backup-passphrase)");
  private static final Pattern COMMAND =
      Pattern.compile("regent (backup( (list|verify|init))?|restore)\\b");

  private final RepositoryWatch watch;
  private final BackupProblems problems;
  private final WalRelay relay;
  private final Deadline firstBackupGrace = Deadline.after(BackupReport.FIRST_BACKUP_GRACE);

  SecondReport(RepositoryWatch watch, BackupProblems problems, WalRelay relay) {
    this.watch = watch;
    this.problems = problems;
    this.relay = relay;
  }

  /** Gives a newly configured repository time for its first backup. */
  void forget() {
    firstBackupGrace.renew();
  }

  MemberStatus describe(MemberStatus status, BackupSettings settings) {
    Instant now = Instant.now();
    List<Finding> findings = new ArrayList<>(problems.all());
    if (status.role().equals("primary")) {
      if (findings.isEmpty()) {
        ofLag(relay.lag()).ifPresent(findings::add);
      }
      findings.addAll(BackupFindings.of(watch, status, settings.schedule(), now));
      watch.usableStanza().flatMap(it -> ofAge(it, settings, now)).ifPresent(findings::add);
    }
    Optional<BackupStatus> second =
        watch.view().map(view -> withAge(BackupReport.status(view.catalog()), now));
    return MemberStatusBuilder.from(
            status.withFindings(findings.stream().map(SecondReport::adapt).toList()))
        .backups(
            status.backups().isEmpty() && second.isEmpty()
                ? Optional.empty()
                : Optional.of(
                    status
                        .backups()
                        .orElse(BackupStatus.UNREAD)
                        .withSecond(second.orElse(BackupStatus.UNREAD))))
        .build();
  }

  static Optional<Finding> ofLag(Duration lag) {
    return Optional.of(
            Finding.warning(
                ProblemCode.SECOND_REPOSITORY_BEHIND,
                "WAL has waited for more than %d minutes, so the newest commits are only in the first repository"
                    .formatted(MAX_LAG.toMinutes()),
                "check the repository and the network link; if the link has spare bandwidth, raise process-max in regent.backup.options"))
        .filter(it -> lag.compareTo(MAX_LAG) > 0);
  }

  private Optional<Finding> ofAge(Stanza stanza, BackupSettings settings, Instant now) {
    Duration limit = settings.overdueAfter().orElse(settings.node().postgres().backupOverdue());
    Optional<Instant> last = stanza.backups().reversed().stream().findFirst().map(Backup::stop);
    return last.map(it -> it.plus(limit).isBefore(now)).orElseGet(firstBackupGrace::hasPassed)
        ? Optional.of(
            Finding.warning(
                ProblemCode.BACKUP_OVERDUE,
                last.map(it -> "no backup since " + Formats.time(it)).orElse("there is no backup"),
                "run regent backup, unless a scheduled backup is already running"))
        : Optional.empty();
  }

  private static BackupStatus withAge(BackupStatus status, Instant now) {
    return status
        .restorableUntil()
        .map(Instant::parse)
        .map(
            until ->
                status.withText(
                    "has the commits up to %s (%s ago); %s"
                        .formatted(
                            Formats.time(until.truncatedTo(ChronoUnit.SECONDS)),
                            Formats.duration(
                                Duration.ofSeconds(
                                    Math.max(0, Duration.between(until, now).toSeconds()))),
                            status.text())))
        .orElse(status);
  }

  /**
   * Rewrites a finding of the shared code, so that it names this repository's files and commands.
   */
  static Finding adapt(Finding finding) {
    ProblemCode code = finding.code();
    if (code == ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE
        || code == ProblemCode.BACKUP_REPOSITORY_FOREIGN) {
      code = ProblemCode.SECOND_REPOSITORY_UNAVAILABLE;
    } else if (code.name().startsWith("BACKUP_")) {
      code = ProblemCode.SECOND_REPOSITORY_UNRELIABLE;
    }
    String remedy =
        SECRET_FILE
            .matcher(finding.remedy())
            .replaceAll(BackupSettings.SECOND + "$1")
            .replaceAll("regent\\.backup\\.(?=repository|options)", "$0second.")
            .replace(
                "regent.backup.stanza to another name",
                "regent.backup.second.repository to another location")
            .replace(
                "read the errors of archive_command in its log",
                "see whether regent status reports SECOND_REPOSITORY_BEHIND");
    return FindingBuilder.from(finding)
        .code(code)
        .problem("second repository: " + finding.problem())
        .meaning("")
        .remedy(withOption(remedy))
        .command(finding.command().map(SecondReport::withOption))
        .build();
  }

  private static String withOption(String text) {
    return COMMAND.matcher(text).replaceAll("$0" + OPTION);
  }

  /** Registers the metrics, which have no samples without a second repository. */
  void registerMetrics(PrometheusRegistry registry, BooleanSupplier isSending) {
    BackupReport report = new BackupReport(watch, problems);
    report.registerMetrics(registry, METRICS);
    report.gauge(
        registry,
        METRICS + "newest_commit_age_seconds",
        "The age of the latest time that can be restored from the second repository.",
        status ->
            status
                .restorableUntil()
                .map(until -> System.currentTimeMillis() / 1000.0 - BackupReport.seconds(until)));
    GaugeWithCallback.builder()
        .name(METRICS + "lag_seconds")
        .help("How long the oldest complete WAL segment has waited for the second repository.")
        .callback(
            gauge -> {
              if (isSending.getAsBoolean()) {
                gauge.call(relay.lag().toMillis() / 1000.0);
              }
            })
        .register(registry);
  }
}
