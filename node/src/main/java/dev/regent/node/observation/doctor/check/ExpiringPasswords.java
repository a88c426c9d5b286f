package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.List;

/**
 * Finds roles whose password expires soon or expired recently. Only the primary can change them.
 */
public record ExpiringPasswords(Queries postgres) implements Check {
  private static final String ROLES =
      """
      select quote_ident(rolname), to_char(rolvaliduntil, 'YYYY-MM-DD') from pg_roles
        where not pg_is_in_recovery() and rolcanlogin and isfinite(rolvaliduntil)
          and rolvaliduntil between now() - interval '30 days' and now() + interval '30 days'
        order by 1""";

  @Override
  public List<Finding> findings() {
    List<List<String>> roles = postgres.rows(ROLES);
    Names names = Names.of(roles.stream().map(List::getFirst).toList());
    return names.first().size() == roles.size()
        ? roles.stream().map(role -> finding(role.get(0), role.get(1))).toList()
        : List.of(
            Finding.warning(
                ProblemCode.PASSWORD_EXPIRING,
                "the passwords of these roles expire within 30 days, or have recently expired: "
                    + names,
                "check rolvaliduntil in pg_roles, and set later dates with ALTER ROLE on the primary"));
  }

  private static Finding finding(String role, String end) {
    return Finding.warning(
        ProblemCode.PASSWORD_EXPIRING,
        "the password of role %s is valid only until %s".formatted(role, end),
        "set a later date, or run on the primary: ALTER ROLE %s VALID UNTIL 'infinity';"
            .formatted(role));
  }
}
