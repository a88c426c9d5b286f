package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds extensions that databases use but that are not installed on this member. Their functions
 * would fail after a failover to this member.
 */
public record ExtensionFiles(Queries postgres, Used used) implements Check {
  private static final String INSTALLED = "select name from pg_available_extensions";

  /** Lists the extensions in use, each with its databases. */
  public interface Used {
    Map<String, List<String>> now() throws IOException;
  }

  @Override
  public List<Finding> findings() throws IOException {
    List<String> installed = postgres.column(INSTALLED);
    List<String> missing = new ArrayList<>();
    used.now()
        .forEach(
            (name, databases) -> {
              if (!installed.isEmpty() && !installed.contains(name)) {
                missing.add("%s (%s)".formatted(name, Names.of(databases)));
              }
            });
    return missing.isEmpty()
        ? List.of()
        : List.of(
            Finding.warning(
                ProblemCode.EXTENSION_MISSING,
                "databases use extensions that are not installed here: " + Names.of(missing),
                "install their packages on every data member, or drop the extensions"));
  }
}
