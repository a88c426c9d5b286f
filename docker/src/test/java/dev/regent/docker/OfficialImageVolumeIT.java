package dev.regent.docker;

import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

/** A new Compose cluster with the official image's variables and an init script. */
@OnContainers
@Area("postgres")
final class OfficialImageVolumeIT {
  @Test
  void theOfficialImagesVariablesAndInitScriptConfigureTheCluster(ContainerCluster cluster)
      throws Exception {
    Path script = Output.file("initdb", "1.sql").toAbsolutePath();
    Files.writeString(script, "create table fruit as values ('Banana'), ('apple')");
    Files.writeString(
        script.resolveSibling("override.yml"),
        "services: {pg-master: {volumes: ['%s:/docker-entrypoint-initdb.d:ro']}}"
            .formatted(script.resolveSibling("")));
    try {
      cluster
          .empty(CommitLevel.REMOTE_APPLY)
          .begin(
              script.resolveSibling(""),
              """
              chmod -R a+rX .
              export POSTGRES_PASSWORD=mine POSTGRES_DB=shop TZ=Europe/Berlin
              export POSTGRES_INITDB_ARGS=--locale=en_US.utf8
              COMPOSE_FILE=$COMPOSE_FILE:$PWD/override.yml docker compose up --detach
              """);

      String url = "jdbc:postgresql://127.0.0.1:%d/shop".formatted(PG_MASTER.postgresPort());
      try (Connection connection = DriverManager.getConnection(url, "postgres", "mine");
          Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery("select min(column1) from fruit")) {
        rows.next();
        assertThat(rows.getString(1)).isEqualTo("apple");
      }
      assertThat(cluster.sql(PG_SLAVE, "show timezone")).isEqualTo("Europe/Berlin");
      assertThat(cluster.exec(PG_SLAVE, "cat", "/run/regent/secrets/superuser").output())
          .isEqualTo("mine");
    } finally {
      cluster.preventReuse();
    }
  }
}
