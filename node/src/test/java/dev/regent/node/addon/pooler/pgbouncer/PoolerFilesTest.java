package dev.regent.node.addon.pooler.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.addon.pooler.polling.PgBouncerVersion;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolerFilesTest {
  @TempDir Path folder;
  private PoolerSettings settings;
  private PoolerFiles files;
  private final List<String> log = new ArrayList<>();

  @BeforeEach
  void prepare() {
    settings =
        new PoolerSettings(
            folder, Optional.of(folder.resolve("second.ini")), folder, "*", 6432, Redirect.DISCARD);
    files = new PoolerFiles(settings, new PgBouncerVersion(1, 24), log::add);
  }

  @Test
  void passwordsAreTakenAsEditorsSaveThem() throws IOException {
    Path passwords = Files.createDirectory(folder.resolve("passwords"));
    Files.writeString(passwords.resolve("app"), "\uFEFFa \"secret\"\r\n");
    Files.writeString(passwords.resolve("superuser"), "not for applications");

    assertThat(files.update()).isTrue();

    assertThat(settings.users()).hasContent("\"app\" \"a \"\"secret\"\"\"");
    assertThat(files.update()).isFalse();
    Files.writeString(passwords.resolve("app"), "changed");
    assertThat(files.update()).as("PgBouncer must reload").isTrue();
  }

  @ParameterizedTest
  @CsvSource({"ini, second.ini", "server, second.ini", "users, passwords"})
  void anEditOfAGeneratedFileIsReportedAndThenKept(String suffix, String source)
      throws IOException {
    Path file = folder.resolve("regent-pooler.6432." + suffix);
    Endpoint primary = new Endpoint("127.0.0.1", 5432, 7626);
    files.update();
    files.writeServer(primary);
    assertThat(files.edits.inEffect()).isEmpty();

    Files.writeString(file, "added\n");
    assertThat(files.edits.inEffect())
        .contains(file + " was edited instead of " + folder.resolve(source));

    PoolerFiles restarted = new PoolerFiles(settings, new PgBouncerVersion(1, 24), log::add);
    restarted.update();
    restarted.writeServer(primary);
    assertThat(restarted.edits.inEffect()).isEmpty();
    assertThat(Path.of(file + ".edited-1")).content().endsWith("added\n");
    assertThat(log).singleElement().asString().endsWith(file + ".edited-1");
  }

  @Test
  void aPasswordFileWithASecondLineIsNamedAndAffectsNoOtherRole() throws IOException {
    Path passwords = Files.createDirectory(folder.resolve("passwords"));
    Files.writeString(passwords.resolve("app"), "first\nsecond\n");
    for (String secret :
        List.of(
            "backup-passphrase",
            "s3-key",
            "second-s3-secret",
            "second-backup-passphrase",
            "azure-key",
            "second-sftp-key",
            "sftp-known-hosts")) {
      Files.writeString(passwords.resolve(secret), "not a role's");
    }
    Files.writeString(passwords.resolve("shop"), "good\n");

    files.update();

    assertThat(settings.users()).hasContent("\"shop\" \"good\"");
    assertThat(files.readPasswords().rejected())
        .contains(passwords.resolve("app") + " must hold exactly one line")
        .doesNotContain("first", "second");
  }

  @Test
  void theOperatorsFilesAreMergedUnderOneHeading() throws IOException {
    Files.writeString(
        folder.resolve("pgbouncer.ini"),
        "\uFEFF[PgBouncer]\r\na = 1\r\n[users]\r\n%include more.ini\r\n");
    Files.writeString(
        folder.resolve("more.ini"), "app = pool_mode=session\n[pgbouncer]\nb = 2\n[peers]");
    Files.writeString(folder.resolve("second.ini"), "c = 3");

    files.use(files.readOperatorSettings());
    files.update();

    assertThat(Files.readString(settings.configuration()))
        .containsOnlyOnce("[pgbouncer]")
        .containsSubsequence(
            "[users]\napp = pool_mode=session\n",
            "[pgbouncer]",
            "pool_mode = transaction",
            "a = 1\nb = 2\nc = 3\n");
  }

  @Test
  void theOperatorsSettingsConfigureTheStatementFilterOrTurnItOff() throws IOException {
    Endpoint primary = Endpoint.parse("10.0.7.1");
    files.update();
    files.writeServer(primary);
    String filtered = Files.readString(settings.server());
    assertThat(filtered).contains("* = host='" + settings.filter());
    assertThat(files.pointsElsewhereThan(primary)).isFalse();
    assertThat(files.pointsElsewhereThan(Endpoint.parse("10.0.7.2"))).isTrue();

    use("ignore_startup_parameters = Lock_Timeout, work_mem\nserver_tls_sslmode = disable");
    assertThat(settings.filter().resolve("settings"))
        .content()
        .contains("host=10.0.7.1\n", "sslmode=disable\n", ",lock_timeout,", ",work_mem\n");
    assertThat(settings.server()).content().as("PgBouncer must reconnect").isNotEqualTo(filtered);

    for (String line :
        List.of(
            "server_reset_query_always = 0",
            "pool_mode=session",
            "server_tls_key_file = /own.key")) {
      use(line);
      assertThat(settings.server()).content().as(line).contains("* = host=10.0.7.1 port=5432\n");
    }
  }

  @Test
  void theResetQueryCannotBeReplacedWhileSessionsAreShared() throws IOException {
    for (String line : List.of("server_reset_query =", "server_reset_query = RESET ALL")) {
      use(line);
      assertThat(files.effective().get("server_reset_query")).isEqualTo("DISCARD ALL");
      assertThat(files.overridesResetQuery()).isTrue();
    }
    for (String line : List.of("server_reset_query_always = 0", "pool_mode = session")) {
      use("server_reset_query =\n" + line);
      assertThat(files.effective().get("server_reset_query")).isEmpty();
    }
  }

  @Test
  void databaseEntriesFollowThePrimaryAndOnlySessionPoolsAreUnfiltered() throws IOException {
    String databases =
        """
        [databases]
        app = pool_size=50 connect_query='select 1 as host=x'
        "my tools" = dbname=app pool_mode=session
        other = host=elsewhere
        """;
    use(databases + "[users]\n\"a,b\" = pool_mode = 'session'");
    files.writeServer(Endpoint.parse("10.0.7.2"));

    assertThat(settings.server())
        .content()
        .contains("\napp = host='" + settings.filter(), "port=5432 pool_size=50")
        .contains("\"my tools\" = host=10.0.7.2 port=5432 dbname=app pool_mode=session\n");
    assertThat(settings.configuration())
        .content()
        .contains("other = host=elsewhere")
        .doesNotContain("pool_size=50");
    assertThat(settings.filter().resolve("settings")).content().contains("sessionusers=a%2Cb\n");
    assertThat(files.settingWithUnfilteredSharing()).isEmpty();

    use(databases + "[users]\nshop = pool_mode=transaction");
    assertThat(settings.server()).content().contains("\"my tools\" = host='" + settings.filter());
    use("pool_mode = session");
    assertThat(files.settingWithUnfilteredSharing()).isEmpty();
    use("pool_mode = session\n[users]\nshop = pool_mode=transaction");
    assertThat(files.settingWithUnfilteredSharing()).contains("pool_mode = session");
  }

  private void use(String lines) throws IOException {
    Files.writeString(folder.resolve("pgbouncer.ini"), lines);
    files.use(files.readOperatorSettings());
    files.update();
  }

  @Test
  void anOldPgBouncerIsNamed() throws IOException {
    assertThat(PgBouncerVersion.parse("PgBouncer 1.18.0\nlibevent 2.1.12").limitation())
        .get()
        .asString()
        .startsWith("PgBouncer 1.18 is too old: prepared statements fail");
    assertThat(PgBouncerVersion.parse("PgBouncer 1.22.0").limitation())
        .get()
        .asString()
        .doesNotContain("prepared");
    assertThat(PgBouncerVersion.parse("PgBouncer 1.24.1").limitation()).isEmpty();
  }
}
