package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Warns of Patroni, repmgr or pg_auto_failover on this machine, unless it has another database. */
public record SecondSupervisor(
    Supplier<List<Supervisor>> supervisors, Supplier<Supervisor.Database> database)
    implements Check {
  @Override
  public List<Finding> findings() {
    return supervisors.get().stream().flatMap(each -> finding(each).stream()).toList();
  }

  private Optional<Finding> finding(Supervisor other) {
    return switch (other.subject(database.get())) {
      case THIS_DATABASE ->
          Optional.of(
              Finding.warning(
                  ProblemCode.SECOND_SUPERVISOR,
                  other.describe()
                      + " for this cluster's database, so it could stop PostgreSQL or start a"
                      + " second primary",
                  "run regent setup --protect-data as root on this member"
                      + other.process().map(", then kill -KILL %d"::formatted).orElse("")));
      case UNKNOWN ->
          Optional.of(other)
              .filter(Supervisor::isActive)
              .map(
                  active ->
                      Finding.warning(
                          ProblemCode.SECOND_SUPERVISOR,
                          active.describe() + ", and its data directory cannot be read",
                          "if it has managed this cluster's database, stop and disable it"));
      case OTHER_DATABASE -> Optional.empty();
    };
  }
}
