package dev.regent.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.backup.BackupAddOn;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.api.AddOn;
import dev.regent.node.cli.Regent;
import dev.regent.node.http.OperatorToken;
import dev.regent.node.network.settings.SettingsReplica;
import dev.regent.node.observation.doctor.check.ConfigurationFile;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.reload.ConfigurationSources;
import dev.regent.node.reload.SettingsDescription;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Damages the configuration and the secrets' files at random, and searches every resulting message
 * for the secrets. {@link RunningSecretsIT} searches the logs and the routes of running nodes. Use
 * {@code -Dsecrets.seed} and {@code -Dsecrets.rounds} to search further.
 */
class DamagedSecretsTest {
  private static final long SEED = Long.getLong("secrets.seed", 1);
  private static final int ROUNDS = Integer.getInteger("secrets.rounds", 2000);
  private static final List<AddOn> ADD_ONS = List.of(new BackupAddOn());

  private static final String MEMBERS =
      """
      regent.member = a
      regent.members = [
        {name = a, role = data, host = 127.0.0.1}, {name = b, role = data, host = 127.0.0.2}
        {name = c, role = arbiter, host = 127.0.0.3}
      ]
      """;

  private static final List<String> CONFIGURATIONS =
      List.of(
          """
          regent.backup.repository = "s3://KEY:SECRET@bucket/p?endpoint=127.0.0.1:9000"
          regent.timing.lease = 2s
          """,
          """
          regent.backup.options.repo1-s3-key-secret = "SECRET+/SECRET//SECRET"
          regent.backup.options.repo1-cipher-pass = SECRET
          regent.postgres.settings.work_mem = 4MB
          regent.postgres.settings.app.jwt = "SECRET"
          """,
          """
          regent.backup {
            repository = "/backups"
            options {
              repo1-s3-key = "SECRET,SECRET:SECRET"
              repo1-azure-key = "SECRET=="
            }
          }
          """,
          """
          regent.postgres {
            clients = ["10.0.0.0/8"]
            hba = [
              "host all staff 10.0.0.0/8 ldap ldapserver=x ldapbasedn=x ldapbindpasswd=SECRET"
              "host all regent 10.0.0.0/8 radius radiusservers=x radiussecrets=SECRET"
            ]
          }
          """,
          """
          regent.postgres.settings {
            archive_command = "PGPASSWORD=SECRET push --token SECRET %p"
            search_path = "a, b"
            restore_command = "curl -u me:SECRET https://me:SECRET@store/%f -o %p"
          }
          """,
          """
          token = "SECRET"
          regent.hooks {
            deadline = 5s
            failover = "https://chat/services/SECRET?token=SECRET"
            outage = "page --key "${token}
          }
          """);

  @TempDir private Path folder;
  private final PlantedSecrets secrets = new PlantedSecrets(SEED);

  @Test
  void noMessageAboutADamagedConfigurationHasASecret() throws Exception {
    List<String> intact = CONFIGURATIONS.stream().map(secrets::plant).toList();
    Config started = load(MEMBERS);
    NodeSettings running = SettingsReader.read(started);
    for (int round = 0; round < ROUNDS; round++) {
      String text = MEMBERS + secrets.damage(secrets.pick(intact));
      Supplier<Config> files = loadOnce(text);
      Supplier<Config> complete = AddOn.configured(ADD_ONS, files);
      secrets.search("doctor", new ConfigurationFile(complete, Optional::empty).findings(), text);
      try {
        NodeSettings next = SettingsReader.readStrictly(complete.get());
        for (String line : next.postgres().clients().lines()) {
          secrets.search("accepted hba line", HostAuthentication.objection(line), text);
        }
        Configuration.check(next.postgres());
        secrets.search("accepted file", "", text);
      } catch (SettingsException | IllegalArgumentException e) {
        secrets.search("reload", String.valueOf(e.getMessage()), text);
      }
      if (round % 10 == 0) { // These two are slow.
        secrets.search("config show", show(running, started, files), text);
        secrets.search("regent node", start(files), text);
      }
    }
    LoggerFactory.getLogger(getClass()).info("searched: {}", secrets.searched());
    assertThat(secrets.searched().get("reload")).isGreaterThan(ROUNDS / 2);
    assertThat(secrets.searched().get("accepted file")).isGreaterThan(ROUNDS / 20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "regent.backup.options.repo1-s3-key-secret = 'SECRET+abc/def'",
        "regent.backup.options.repo1-s3-key-secret = SECRET//def",
        "regent.backup.repository = \"s3://KEY:SECRET@bucket/p?endpoint=127.0.0.1:9000\"",
        "regent.postgres.hba = [\"host all a ::/0 ldap ldapbindpasswd=SECRET\", \"local all a peer\"]",
        // The doctor quotes neither harmless values nor unknown keys.
        "regent.timing.lease = SECRET",
        "regent.postgres.settings.search_path = 'SECRET, b'",
        "regent.postgres.data-directory = /srv//SECRET",
        "regent.timing.SECRET = 1",
        "SECRET = 1"
      })
  void theDoctorGivesTheFileAndTheLineWithoutAQuotation(String line) throws IOException {
    Supplier<Config> complete = AddOn.configured(ADD_ONS, loadOnce(MEMBERS + secrets.plant(line)));

    assertThat(
            secrets.search(
                "doctor", new ConfigurationFile(complete, Optional::empty).findings(), line))
        .contains("application.conf:6");
  }

  @Test
  void noMessageAboutADamagedFileHasItsSecret() throws Exception {
    // Like pgBackRest for an invalid line, this program quotes its configuration file.
    Path program = program("pgbackrest", "echo \"$@\"; cat \"${1#--config=}\" >&2; exit 29");
    Config config =
        load(
            MEMBERS
                + """
                regent.backup { repository = "s3://bucket/p", pgbackrest = "%s" }
                regent.postgres { secrets = "%s", data-directory = "%2$s/data" }
                """
                    .formatted(program, folder));
    for (int round = 0; round < ROUNDS / 20; round++) {
      Path file = folder.resolve(secrets.pick(List.of("s3-key", "s3-secret", "backup-passphrase")));
      Files.write(file, secrets.secretFile());
      assertThat(failure("backup", () -> Repository.of(BackupSection.read(config)).stanza()))
          .containsAnyOf(file.toString(), "repo1-type=s3");
      Path app = Files.move(file, folder.resolve("app"));
      assertThat(failure("role", () -> new Secrets(folder, folder.resolve("data")).password("app")))
          .matches("|.*/app .*");
      assertThat(failure("token", () -> OperatorToken.read(app))).matches("|.*/app .*");
      Files.delete(app);
    }
  }

  @Test
  void postgresGetsNoSecretAsAnArgumentWhenItChecksASetting() throws Exception {
    Path arguments = folder.resolve("arguments");
    program("postgres", "echo \"$@\" >>" + arguments);
    OfflineSettings offline = new OfflineSettings(new Commands(folder), folder);

    offline.require("work_mem", "4MB");
    offline.require("archive_command", secrets.plant("push SECRET %p"));
    offline.require("app.jwt", secrets.plant("SECRET"));

    assertThat(secrets.search("arguments", Files.readString(arguments), "")).contains("4MB");
  }

  private String failure(String channel, Callable<?> action) throws Exception {
    try {
      action.call();
      return "";
    } catch (IOException e) {
      return secrets.search(channel, Failures.describe(e), "a damaged file");
    }
  }

  private Path program(String name, String script) throws IOException {
    return Files.setPosixFilePermissions(
        Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n"),
        PosixFilePermissions.fromString("rwx------"));
  }

  private Config load(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("application.conf"), text);
    return SettingsReader.loadOther(file, ConfigFactory.empty());
  }

  /** Returns a supplier that behaves like the file, which is parsed only once to save time. */
  private Supplier<Config> loadOnce(String text) throws IOException {
    try {
      Config config = load(text);
      return () -> config;
    } catch (SettingsException e) {
      return () -> {
        throw e;
      };
    }
  }

  /** Returns the output of {@code regent node} up to the start of the node. */
  private static String start(Supplier<Config> files) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    Regent.commandLine("node", (settings, written) -> 0, ADD_ONS, files)
        .setOut(writer)
        .setErr(writer)
        .execute("node");
    return output.toString();
  }

  /** Returns the answer to {@code regent config show} of a node whose file has been edited. */
  private Object show(NodeSettings running, Config started, Supplier<Config> files) {
    ConfigurationSources sources =
        new ConfigurationSources(
            files,
            config -> config,
            true,
            new SettingsReplica(ClusterSettingsFile.in(folder), ClusterSettings.NONE, it -> {}));
    sources.applied(started);
    return new SettingsDescription(
            running,
            sources,
            new SettingsDescription.Running(
                WrittenSettings.of(started), List.of(), Map.of(), Optional.empty()))
        .of("");
  }
}
