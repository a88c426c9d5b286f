package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Wraps a check that queries PostgreSQL. If Regent cannot log in, the login problem is reported and
 * the check is skipped.
 *
 * @param trouble why this node cannot log in, if it cannot
 */
public record WithLogin(Supplier<Optional<Finding>> trouble, Check check) implements Check {
  @Override
  public List<Finding> findings() throws Exception {
    Optional<Finding> why = trouble.get();
    return why.isPresent() ? List.of(why.get()) : check.findings();
  }

  @Override
  public String name() {
    return check.name();
  }
}
