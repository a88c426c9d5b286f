package dev.regent.node.addon.backup.command;

import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.CurrentHistory;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.find.TargetLookup;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * The options that say where a restore stops. Their values are parsed on demand, because a restore
 * on new machines must first keep the node from creating an empty cluster.
 */
final class RestoreTarget {
  static final String OPTIONS = "--time, --latest, --lsn, --before-xid or --restore-point";

  /** PostgreSQL assigns no smaller transaction ID. */
  private static final int FIRST_TRANSACTION = 3;

  private static final int MAX_NAME_BYTES = 63;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // picocli sets it.
  private CommandSpec spec;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description =
          "Restore every commit up to this time. It needs a time zone, as in '2026-12-20"
              + " 15:04:05+01'.")
  private @Nullable String time;

  @Option(names = "--latest", description = "Restore as far as the WAL archive reaches.")
  private boolean latest;

  @Option(
      names = "--lsn",
      paramLabel = "LSN",
      description =
          "Restore the commits before this WAL position, such as 3/5A01C2F0. regent backup find"
              + " prints the position of each mistake.")
  private @Nullable String lsn;

  @Option(
      names = "--before-xid",
      paramLabel = "XID",
      description = "Restore the commits before that of this transaction.")
  private @Nullable String transaction;

  @Option(
      names = "--restore-point",
      paramLabel = "NAME",
      description = "Restore the commits before this point of pg_create_restore_point().")
  private @Nullable String restorePoint;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Search for --restore-point or --before-xid only from this time, or from this long ago,"
              + " such as 2h.")
  private @Nullable String since;

  /** Returns how many targets were given. */
  long count() {
    return Stream.of(time, lsn, transaction, restorePoint).filter(Objects::nonNull).count()
        + (latest ? 1 : 0);
  }

  boolean isTime() {
    return time != null;
  }

  /** Whether the target is resolved to a position, instead of being a time or {@code --latest}. */
  boolean isPosition() {
    return lsn != null || isSearched();
  }

  private boolean isSearched() {
    return transaction != null || restorePoint != null;
  }

  /** Fails if a value is invalid. Returns the value of {@code --time}, if that was given. */
  Optional<Instant> parse() {
    var unused = TargetTime.orAgo(spec, "--since", since);
    require(since == null || isSearched(), "--since requires --restore-point or --before-xid");
    require(
        lsn == null || lsn.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}"),
        "--lsn must be a WAL position, such as 3/5A01C2F0");
    require(
        transaction == null
            || (transaction.matches("\\d{1,18}")
                && Integer.compareUnsigned((int) Long.parseLong(transaction), FIRST_TRANSACTION)
                    >= 0),
        "--before-xid must be a transaction ID, such as 8812");
    require(
        restorePoint == null
            || restorePoint.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES,
        "--restore-point: the name of a restore point has at most 63 bytes");
    try {
      return Optional.ofNullable(time).map(new TargetTime()::convert);
    } catch (TypeConversionException e) {
      throw new ParameterException(spec.commandLine(), "--time: " + e.getMessage(), e);
    }
  }

  private void require(boolean condition, String mistake) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), mistake);
    }
  }

  /** Plans the restore, after the primary has archived the WAL that it may need. */
  RestorePlan plan(RepositoryCommand command, Repository repository)
      throws IOException, InterruptedException {
    return isPosition()
        ? plan(repository, command.newestCatalog(repository), command::progress)
        : command.plan(repository, parse());
  }

  /** Plans the restore to a target for which {@link #isPosition} is true. */
  RestorePlan plan(Repository repository, Catalog catalog, Consumer<String> progress)
      throws IOException, InterruptedException {
    CurrentHistory history = catalog.currentHistory();
    Lsn position = lsn != null ? Lsn.parse(lsn) : search(repository, history, progress);
    RestorePlan plan = history.plan(position);
    if (lsn != null && catalog.hasInOtherSystem(position)) {
      progress.accept(
          ("Warning: the position %s also exists in the data from before an upgrade or a restore."
                  + " This restore uses the current data. For the other data, use --time.")
              .formatted(position));
    }
    return plan;
  }

  private Lsn search(Repository repository, CurrentHistory history, Consumer<String> progress)
      throws IOException, InterruptedException {
    Optional<Instant> start = TargetTime.orAgo(spec, "--since", since);
    List<WalRange> ranges =
        start.isPresent() ? history.between(start.get(), Optional.empty()) : history.ranges();
    TargetLookup lookup = new TargetLookup(repository, ranges, progress);
    progress.accept("Searching the WAL for the target.");
    Lsn position =
        restorePoint != null
            ? lookup.restorePoint(restorePoint)
            : lookup.beforeTransaction(Long.parseLong(Objects.requireNonNull(transaction)));
    progress.accept("The target is --lsn %s.".formatted(position));
    return position;
  }
}
