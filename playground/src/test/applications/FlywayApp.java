import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.database.postgresql.PostgreSQLConfigurationExtension;

/** Applies one migration for each item. ScriptedApplication describes the input and output. */
public class FlywayApp {
  private static final String URL = System.getenv("JDBC_URL");
  private static final String PASSWORD = System.getenv("PGPASSWORD");

  public static void main(String[] arguments) throws Exception {
    var answers = System.out;
    System.setOut(System.err); // Flyway logs to the standard output.
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
    Files.createDirectories(Path.of("migrations"));
    for (String item = "0"; item != null; item = requests.readLine()) {
      try {
        if (!item.equals("list")) {
          migrate(item);
        }
        answers.println("ok " + tables());
      } catch (Exception e) {
        answers.println("error " + e.getMessage().replace('\n', ' '));
      }
    }
  }

  /** The schema makes Flyway set search_path, and it takes a session-level advisory lock. */
  private static void migrate(String item) throws Exception {
    Files.writeString(
        Path.of("migrations", "V1_%s__table.sql".formatted(item)),
        "create table if not exists item_%s (id int primary key)".formatted(item));
    FluentConfiguration configuration =
        Flyway.configure()
            .dataSource(URL, "app", PASSWORD)
            .schemas("tenant")
            .locations("filesystem:migrations");
    configuration
        .getConfigurationExtension(PostgreSQLConfigurationExtension.class)
        .setTransactionalLock(false);
    configuration.load().migrate();
  }

  private static String tables() throws Exception {
    try (Connection connection = DriverManager.getConnection(URL, "app", PASSWORD);
        ResultSet rows =
            connection
                .createStatement()
                .executeQuery(
                    "select string_agg(substr(tablename, 6), ' ') from pg_tables"
                        + " where schemaname = 'tenant' and tablename like 'item%'")) {
      rows.next();
      return rows.getString(1);
    }
  }
}
