package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects the versions of the extensions, libraries and collations that the databases use, for
 * comparison with other members. Reports no findings itself.
 */
public final class InstalledSoftware implements Check {
  private static final String EXTENSION = "extension ";

  private static final String VERSIONS =
      """
      select 'extension ' || name, default_version from pg_available_extensions
      union all select 'shared_preload_libraries', current_setting('shared_preload_libraries')
      union all select 'processor architecture', substring(version() from ' on ([^-,]+)')
          where current_setting('server_version_num')::int < 180000
      union all select case datlocprovider when 'i' then 'sorting rules of ICU'
            else 'sorting rules of the C library' end, max(pg_database_collation_actual_version(oid))
          from pg_database where datlocprovider in ('c', 'i') group by datlocprovider
          having max(pg_database_collation_actual_version(oid)) is not null""";

  private final Queries postgres;
  private final ExtensionFiles.Used used;
  private volatile Map<String, String> versions = Map.of();

  public InstalledSoftware(Queries postgres, ExtensionFiles.Used used) {
    this.postgres = postgres;
    this.used = used;
  }

  /** Returns the versions that the last run found, by name. */
  public Map<String, String> versions() {
    return versions;
  }

  @Override
  public List<Finding> findings() throws IOException {
    Map<String, String> found = new TreeMap<>();
    Map<String, List<String>> extensions = used.now();
    for (List<String> row : postgres.rows(VERSIONS)) {
      String name = row.getFirst();
      if (!name.startsWith(EXTENSION)
          || extensions.containsKey(name.substring(EXTENSION.length()))) {
        found.put(name, row.get(1));
      }
    }
    // Only pg_trgm stores indexes that depend on the architecture, and only before PostgreSQL 18.
    if (!extensions.containsKey("pg_trgm")) {
      found.remove(Report.ARCHITECTURE);
    }
    versions = found;
    return List.of();
  }
}
