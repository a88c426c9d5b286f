package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;

/** Finds a server that rejects clients, while Regent still logs in on a reserved connection. */
public record ConnectionLimit(Queries postgres) implements Check {
  /** The margin of two covers the short sessions of Regent's probes. */
  private static final String FULL =
      """
      select current_setting('max_connections') from pg_stat_activity
        where backend_type = 'client backend'
        having count(*) + 2 >= current_setting('max_connections')::int
          - current_setting('superuser_reserved_connections')::int
          - coalesce(current_setting('reserved_connections', true), '0')::int""";

  @Override
  public List<Finding> findings() {
    return postgres.warnIfAny(
        FULL,
        ProblemCode.CONNECTION_LIMIT_REACHED,
        "almost all connections are in use, so logins may fail: max_connections is ",
        "end unused sessions, use a connection pooler, or raise max_connections. To see who uses them, run on this member:"
            + " SELECT usename, client_addr, state, count(*) FROM pg_stat_activity GROUP BY 1, 2, 3;");
  }
}
