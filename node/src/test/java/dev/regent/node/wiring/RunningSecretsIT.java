package dev.regent.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.Main;
import dev.regent.node.instance.Binaries;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.protocol.FreePorts;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants secrets in a cluster of three nodes, makes their programs and their configuration fail,
 * and searches the logs, the routes, the commands' output and the processes' arguments.
 */
@NeedsPostgres
@Area("backup")
class RunningSecretsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final List<String> MEMBERS = List.of("c", "b", "a");

  /** The hooks cannot be reloaded. The first one records its shell's arguments. */
  private static final String HOOKS =
      """
      regent.hooks.start = "TOKEN=SECRET; cat /proc/$$/cmdline >$HERE/hook; exit 3"
      regent.hooks.in-sync = "http://127.0.0.1/a space/SECRET"
      """;

  private static final String SETTINGS =
      """
      regent.postgres.hba = ["host all staff 10.0.0.0/8 radius radiusservers=127.0.0.1 radiussecrets=SECRET"]
      regent.postgres.settings.app.jwt = "SECRET"
      regent.backup.options.repo1-s3-key-secret = "SECRET+/SECRET"
      """;

  /** PostgreSQL runs this command in a shell, so its secret is in that shell's arguments. */
  private static final String ARCHIVE =
      """
      regent.postgres.settings.archive_command = "TOKEN=SECRET; echo denied: $TOKEN; cat $HERE/secrets/*; false"
      """;

  @TempDir private Path folder;
  private final PlantedSecrets secrets = new PlantedSecrets(Long.getLong("secrets.seed", 1));
  private final List<Integer> ports = FreePorts.choose(11);
  private final List<Process> nodes = new ArrayList<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final String hooks = secrets.plant(HOOKS);
  private final String token = secrets.plant("SECRET");
  private String edited = "";

  @Test
  void noLogRouteCommandOrArgumentHasASecret() throws Exception {
    assumeTrue(
        ArchiveCommand.missingProgram("pgbackrest").isEmpty(),
        "SKIPPED: pgbackrest is not installed");
    String settings = secrets.plant(SETTINGS);
    String archive = secrets.plant(ARCHIVE);
    start(settings + archive);
    await("history", "the hook for start failed: exit status 3");
    await("history", "the hook for in-sync failed");
    await("doctor", "denied: (hidden)");
    await("doctor", "the URL of a hook");
    assertThat(search("hook's arguments", read("hook"))).contains("/bin/sh");

    // The archive command prints this file too, although no reload has read it.
    Files.writeString(folder.resolve("secrets/added"), secrets.plant("SECRET\n"));
    long failures = archiveFailures();
    new Await(Duration.ofSeconds(1)).until(TIMEOUT, () -> archiveFailures() > failures + 1);

    configure(secrets.plant(SETTINGS + ARCHIVE));
    assertThat(command("reload")).contains("repo1-s3-key-secret = (hidden) is in force");
    for (int round = 0; round < Integer.getInteger("secrets.rounds", 30); round++) {
      configure(archive + secrets.damage(settings));
      assertThat(post("orders", "{\"order\": \"reload\"}")).contains("have read");
      assertThat(post("config", "{\"action\": \"show\", \"all\": true}")).contains("timing.lease");
      List.of("doctor", "command?word=status").forEach(this::get);
    }

    configure(
        settings + "regent.backup { repository = ${HERE}/repository, options.proces-max = 4 }\n");
    assertThat(command("reload")).contains("backup-passphrase must hold exactly one line");
    Path passphrase = folder.resolve("secrets/backup-passphrase");
    Files.writeString(passphrase, Files.readAllLines(passphrase).getFirst());
    assertThat(command("reload")).contains("proces-max");
    await("doctor", "ignores an option: configuration file contains invalid option 'proces-max'");
    assertThat(command("backup", "list")).doesNotContain("regent: ");

    assertThat(command("doctor")).contains("proces-max");
    assertThat(command("config", "show")).contains("(hidden)");
    assertThat(get("../metrics")).contains("regent_");
    List.of("status", "history", "histories", "hour", "backup").forEach(this::get);
    assertThat(search("arguments", arguments())).contains("postgres -D", "node.options");
    stop();
    assertThat(search("log", read("a.log"))).contains("denied: (hidden)", "refused, nothing has");
    assertThat(search("log", read("b.log") + read("c.log"))).contains("starting member c");
    assertThat(search("history", read("a/witness/history.jsonl"))).contains("hook");
  }

  private long archiveFailures() throws IOException {
    return search("log", read("a.log"))
        .lines()
        .filter(it -> it.contains("archive command failed"))
        .count();
  }

  private void start(String settings) throws Exception {
    Path files = Files.createDirectory(folder.resolve("secrets"));
    for (String name : List.of("superuser", "replicator", "rewind", "app", "s3-key", "s3-secret")) {
      Files.writeString(files.resolve(name), secrets.plant("SECRET\n"));
    }
    Files.writeString(files.resolve("backup-passphrase"), secrets.plant("SECRET\nSECRET==\n"));
    configure(settings);
    for (String member : MEMBERS) {
      Path witness = Files.createDirectories(folder.resolve(member).resolve("witness"));
      Files.writeString(witness.resolve("operator.token"), token);
      nodes.add(
          regent(member, "node").redirectOutput(folder.resolve(member + ".log").toFile()).start());
    }
  }

  private ProcessBuilder regent(String member, String... words) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "@../docker/node.options",
                "-Dlogback.configurationFile=logback.xml",
                "-Dconfig.file=" + folder.resolve("application.conf"),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("HERE", folder.toString());
    builder.environment().put("REGENT_MEMBER", member);
    builder.environment().put("REGENT_LOG_LEVEL", "DEBUG");
    builder.environment().put("REGENT_POSTGRES_BINARIES", Binaries.of(17).toString());
    return builder;
  }

  private void configure(String settings) throws IOException {
    edited = settings;
    Files.writeString(folder.resolve("application.conf"), cluster() + hooks + settings);
  }

  private String cluster() {
    return """
      regent {
        members = [
          {name = a, role = data, host = 127.0.0.1, port = %d, ring-port = %d, management-port = %d, postgres-port = %d}
          {name = b, role = data, host = 127.0.0.1, port = %d, ring-port = %d, management-port = %d, postgres-port = %d}
          {name = c, role = arbiter, host = 127.0.0.1, port = %d, ring-port = %d, management-port = %d}
        ]
        listen = 127.0.0.1, management.host = 127.0.0.1, tls.enabled = false, fence.kind = process
        timing { lease = 60s, unresponsive-after = 5m }
        witness.directory = ${HERE}/${regent.member}/witness
        postgres {
          data-directory = ${HERE}/${regent.member}/data, secrets = ${HERE}/secrets
          trigger-file = ${HERE}/promote, probe-deadline = 60s
          settings { listen_addresses = 127.0.0.1, unix_socket_directories = "", archive_mode = on }
          settings { archive_timeout = 1s }
        }
      }
      """
        .formatted(ports.toArray());
  }

  private String command(String... words) throws Exception {
    byte[] output = regent("a", words).start().getInputStream().readAllBytes();
    return search("regent " + words[0], new String(output, StandardCharsets.UTF_8));
  }

  private void await(String route, String text) throws Exception {
    new Await(Duration.ofSeconds(1))
        .holdsWithin(
            TIMEOUT, () -> get(route).contains(text) || !nodes.stream().allMatch(Process::isAlive));
    assertThat(get(route))
        .as("%s", read("a.log").lines().filter(it -> !it.contains(" DEBUG ")).toList())
        .contains(text);
  }

  private String get(String route) {
    return send(route, request(route));
  }

  private String post(String route, String body) {
    return send(
        route,
        request(route)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body)));
  }

  private HttpRequest.Builder request(String route) {
    return HttpRequest.newBuilder(
        URI.create("http://127.0.0.1:%d/regent/".formatted(ports.get(2))).resolve(route));
  }

  private String send(String route, HttpRequest.Builder request) {
    try {
      return search(route, http.send(request.build(), BodyHandlers.ofString()).body());
    } catch (ConnectException e) {
      return ""; // The node is starting.
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private String arguments() {
    return nodes.stream()
        .flatMap(node -> Stream.concat(Stream.of(node.toHandle()), node.descendants()))
        .map(process -> process.info().commandLine().orElse(""))
        .toList()
        .toString();
  }

  private String read(String file) throws IOException {
    return new String(Files.readAllBytes(folder.resolve(file)), StandardCharsets.UTF_8);
  }

  private String search(String channel, String output) {
    return secrets.search(channel, output, edited);
  }

  @AfterEach
  void stop() throws InterruptedException {
    http.shutdownNow();
    List<ProcessHandle> children = nodes.stream().flatMap(Process::descendants).toList();
    for (Process node : nodes) {
      node.destroy();
      if (!node.waitFor(1, TimeUnit.MINUTES)) {
        node.destroyForcibly();
      }
    }
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
