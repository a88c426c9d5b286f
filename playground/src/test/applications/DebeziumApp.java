import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;

/**
 * Inserts a row for each item, and lists the rows that Debezium has captured. ScriptedApplication
 * describes the input and output.
 */
public class DebeziumApp {
  private static final Path CAPTURED = Path.of("captured");

  /** The settings from the manual, followed by those that only an embedded engine needs. */
  private static final String SETTINGS =
      """
      database.hostname=%s
      database.port=%s
      database.dbname=%s
      database.user=app
      plugin.name=pgoutput
      slot.failover=true
      publication.name=items
      driver.sslResponseTimeout=35000

      name=test
      connector.class=io.debezium.connector.postgresql.PostgresConnector
      topic.prefix=test
      snapshot.mode=no_data
      offset.storage=org.apache.kafka.connect.storage.FileOffsetBackingStore
      offset.storage.file.filename=offsets
      converter.schemas.enable=false
      """;

  public static void main(String[] arguments) throws Exception {
    execute("create table if not exists item (id int primary key)");
    if (!Files.exists(CAPTURED)) {
      execute("create publication items for table item");
      Files.createFile(CAPTURED);
    }
    Properties settings = new Properties();
    settings.load(
        new StringReader(
            SETTINGS.formatted(
                System.getenv("HOST"), System.getenv("PORT"), System.getenv("DATABASE"))));
    settings.setProperty("database.password", System.getenv("PGPASSWORD"));
    CountDownLatch started = new CountDownLatch(1);
    DebeziumEngine<ChangeEvent<String, String>> engine =
        DebeziumEngine.create(Json.class)
            .using(settings)
            .notifying(DebeziumApp::capture)
            .using(
                new DebeziumEngine.ConnectorCallback() {
                  @Override
                  public void pollingStarted() {
                    started.countDown();
                  }
                })
            .using(
                (success, message, error) -> {
                  if (!success) { // A service manager would restart the engine.
                    System.err.println(message);
                    Runtime.getRuntime().halt(1);
                  }
                })
            .build();
    new Thread(engine).start();
    started.await();
    System.out.println("ok");

    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
    for (String item = requests.readLine(); item != null; item = requests.readLine()) {
      try {
        if (!item.equals("list")) {
          execute("insert into item values (%s)".formatted(item));
        }
        System.out.println("ok" + Files.readString(CAPTURED));
      } catch (SQLException e) {
        System.out.println("error " + e.getMessage().replace('\n', ' '));
      }
    }
    engine.close();
    System.exit(0);
  }

  private static void capture(ChangeEvent<String, String> event) {
    try {
      Files.writeString(CAPTURED, " " + event.key().replaceAll("\\D", ""), CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void execute(String sql) throws SQLException {
    try (Connection connection =
        DriverManager.getConnection(System.getenv("JDBC_URL"), "app", System.getenv("PGPASSWORD"))) {
      connection.createStatement().execute(sql);
    }
  }
}
