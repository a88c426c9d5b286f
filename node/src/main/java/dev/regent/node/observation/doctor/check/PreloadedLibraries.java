package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;

/**
 * Finds preloaded libraries whose files have been removed, so that PostgreSQL's next start would
 * fail.
 */
public record PreloadedLibraries(Queries postgres) implements Check {
  private static final String MISSING =
      """
      select library from pg_config,
          unnest(string_to_array(current_setting('shared_preload_libraries'), ',')) each,
          btrim(each, ' "') library
        where name = 'PKGLIBDIR' and library <> '' and current_setting('dynamic_library_path') = '$libdir'
          and (pg_stat_file(case when library like '/%' then library
              else setting || '/' || replace(library, '$libdir/', '') end
            || case when library like '%.so' then '' else '.so' end, true)).size is null""";

  @Override
  public List<Finding> findings() {
    return postgres.warnIfAny(
        MISSING,
        ProblemCode.LIBRARY_MISSING,
        "PostgreSQL would not start again: shared_preload_libraries names libraries that are"
            + " missing here: ",
        "install their packages on every data member, or remove the names from"
            + " postgres.settings in application.conf");
  }
}
