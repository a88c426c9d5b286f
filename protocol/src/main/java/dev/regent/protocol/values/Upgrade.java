package dev.regent.protocol.values;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of a PostgreSQL major version upgrade. {@code pg_upgrade} creates a new database
 * system, with a new system identifier, so the cluster temporarily has two systems. A restore of
 * the whole cluster creates a new system too, and uses the same record.
 *
 * @param to the major version to which the primary is currently upgrading, or {@link #RESTORE}
 * @param next the upgraded or restored system, until clients are admitted to it. As long as this is
 *     present, the cluster can still continue with the current system instead
 * @param former the system from before the upgrade or restore, which is kept for a rollback
 * @param systems the identifiers of all other systems that this cluster has had
 */
@RecordBuilder
public record Upgrade(
    Optional<Integer> to,
    Optional<DatabaseSystem> next,
    Optional<DatabaseSystem> former,
    List<String> systems)
    implements UpgradeBuilder.With {
  /** The value of {@code to} while the primary switches to a restored database. */
  public static final int RESTORE = 0;

  /** The state of a cluster that has never started an upgrade. */
  static final Upgrade NONE =
      new Upgrade(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

  /** Copies the list. */
  public Upgrade {
    systems = List.copyOf(systems);
  }

  /** Whether the system belonged to this cluster earlier, or is the next one. */
  boolean knows(String system) {
    return systems.contains(system) || next.filter(it -> it.id().equals(system)).isPresent();
  }

  Upgrade begun(int version) {
    return UpgradeBuilder.from(this).to(Optional.of(version)).next(Optional.empty()).build();
  }

  Upgrade made(DatabaseSystem system) {
    return withNext(Optional.of(system));
  }

  /** Abandons the upgrade and keeps the current system. */
  Upgrade cancelled() {
    return new Upgrade(
        Optional.empty(),
        Optional.empty(),
        former,
        next.map(it -> withSystem(it.id())).orElse(systems));
  }

  /** Records that {@code system} is no longer the current system. */
  Upgrade replaced(String system, Optional<DatabaseSystem> wayBack) {
    return new Upgrade(Optional.empty(), Optional.empty(), wayBack, withSystem(system));
  }

  private List<String> withSystem(String id) {
    return Stream.concat(systems.stream(), Stream.of(id)).distinct().toList();
  }
}
