package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.settings.ImageVariables;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster that is described by the official image's variables and scripts. */
@NeedsPostgres
@Area("postgres")
class OfficialImageIT {
  private static final String PASSWORD = "it's \"mine\" $HOME";

  @Test
  void variablesAndScriptsShapeTheClusterAndAFailedScriptLeavesNothing(@TempDir Path folder)
      throws Exception {
    Path scripts = Files.createDirectory(folder.resolve("docker-entrypoint-initdb.d"));
    Files.writeString(
        scripts.resolve("1.sql"), "create table step (id serial, name text); selekt;");
    Files.writeString(
        scripts.resolve("2.sh"),
        """
        psql --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" -v text="$POSTGRES_PASSWORD" <<<"insert into step (name) values (:'text')"
        docker_process_sql -c "insert into step (name) values ('$POSTGRES_OWN')"
        """);
    try (OutputStream packed =
        new GZIPOutputStream(Files.newOutputStream(scripts.resolve("3.sql.gz")))) {
      packed.write(
          "insert into step (name) values (current_user)".getBytes(StandardCharsets.UTF_8));
    }
    Files.writeString(scripts.resolve("README.md"), "not a script");
    ImageVariables variables =
        new ImageVariables(
            Map.of(
                "POSTGRES_USER", "Shop",
                "POSTGRES_PASSWORD_FILE",
                    Files.writeString(folder.resolve("password"), PASSWORD + "\n").toString(),
                "POSTGRES_DB", "my shop",
                "POSTGRES_INITDB_ARGS", "-E LATIN1 --locale='C' --no-sync",
                "POSTGRES_OWN", "own"));

    try (TestMember one = TestMember.member("one", folder)) {
      Bootstrap bootstrap = Installation.of(one.me, one.settings, List.of()).bootstrap();
      assertThatThrownBy(() -> bootstrap.run(variables, scripts))
          .hasMessageContainingAll("1.sql", "syntax error at or near \"selekt\"");
      assertThat(one.settings.dataDirectory().resolve("PG_VERSION")).doesNotExist();

      Files.writeString(scripts.resolve("1.sql"), "create table step (id serial, name text);");
      bootstrap.run(variables, scripts);
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(1));

      try (Connection shop = one.session("my%20shop", "Shop", PASSWORD);
          Statement statement = shop.createStatement();
          ResultSet rows =
              statement.executeQuery(
                  "select string_agg(name, '|' order by id), current_setting('server_encoding'), current_setting('is_superuser') from step")) {
        rows.next();
        assertThat(List.of(rows.getString(1), rows.getString(2), rows.getString(3)))
            .containsExactly(PASSWORD + "|own|Shop", "LATIN1", "on");
      }
      one.app("select 'the role app exists as well'");
    }
  }
}
