package dev.regent.node.addon.backup.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.repository.BackupProgram;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.runtime.Output;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up to an arbiter and to an S3-compatible store, both on the loopback interface. */
@NeedsPostgres
@Area("backup")
class RemoteRepositoryIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final String WEED = "weed";

  @TempDir Path folder;

  @Test
  void theArbiterStoresAnEncryptedRepositoryAndItsOutageIsExplained() throws Exception {
    TestCertificates certificates = new TestCertificates(folder.resolve("certificates"));
    certificates.issue(new MemberId("arbiter"), "127.0.0.3", Instant.now());
    String lines =
        """
        backup { repository = "arbiter:%s/repo'%%p$(id)#x", port = %d }
        tls.folder = "%1$s/certificates/"${regent.member}
        management.host = 127.0.0.3
        """
            .formatted(folder, FreePorts.choose());
    Path secrets = Files.createDirectories(folder.resolve("one/secrets"));
    Files.writeString(secrets.resolve("backup-passphrase"), "a passphrase\n");
    BackupSettings arbiter =
        BackupSection.read(
            BackedUp.configuration("third", folder, 5432, lines + "member = arbiter"));
    BackupProblems problems = new BackupProblems();
    try (BackedUp one = new BackedUp("one", folder, lines)) {
      try (PgBackRestServer server = new PgBackRestServer(problems)) {
        server.update(arbiter, List.of("one"));
        assertThat(problems.all()).isEmpty();
        awaitPort("127.0.0.3", server.port());
        backUpAndRestore(one);
        assertThat(folder.resolve("repo'%p$(id)#x/backup/regent/backup.info"))
            .content(ISO_8859_1)
            .startsWith("Salted__");
      }

      assertThatThrownBy(one.repository::catalog)
          .hasMessageContainingAll("repository arbiter:", "cannot be read", "unable to connect");
    }
  }

  @Test
  void anS3CompatibleStoreHoldsTheRepository() throws Exception {
    assumeTrue(
        ArchiveCommand.missingProgram(WEED).isEmpty(),
        "SKIPPED: needs SeaweedFS, which ./regent test backup installs");
    TestCertificates certificates = new TestCertificates(folder.resolve("certificates"));
    certificates.issue(new MemberId("store"), "127.0.0.1", Instant.now());
    Path tls = certificates.folder(new MemberId("store"));
    Path secrets = Files.createDirectories(folder.resolve("one/secrets"));
    Files.writeString(secrets.resolve("s3-key"), "test-key\n");
    Files.writeString(secrets.resolve("s3-secret"), "test-secret\n");
    List<Integer> ports = FreePorts.choose(8);
    String lines =
        """
        backup.repository = "s3://backups/cluster?endpoint=127.0.0.1:%d"
        backup.options.repo1-storage-ca-file = "%s/authority.crt"
        """
            .formatted(ports.getFirst(), tls);
    try (RunningProgram store = startStore(tls, ports);
        BackedUp one = new BackedUp("one", folder, lines)) {
      awaitPort("127.0.0.1", ports.getFirst());
      createBucket(ports);
      backUpAndRestore(one);

      Files.writeString(secrets.resolve("s3-secret"), "wrong\n");
      assertThatThrownBy(() -> Repository.of(one.repository.settings()).catalog())
          .hasMessageContainingAll("s3://backups/cluster cannot be read", "403");
      assertThat(store.isRunning()).isTrue();
    }
  }

  @Test
  void aReloadRejectsABucketNameThatThisPgBackRestCannotUse() throws Exception {
    String dotted = "backup.repository = \"s3://backups.example.org/pg\"";
    BackupSettings settings =
        BackupSection.read(BackedUp.configuration("one", folder, 5432, dotted));

    assertThatThrownBy(() -> BackupExtension.requireUsableBucketName(settings))
        .hasMessageContaining("install pgBackRest 2.58 or later");
  }

  private static void backUpAndRestore(BackedUp one) throws Exception {
    one.asFirstPrimary().backUp();
    Instant time = one.commit("create table sale as select generate_series(1, 1000) as id");
    one.commit("drop table sale");
    one.archiveNow();
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    new Dump("app", List.of("sale"))
        .write(one.repository, one.repository.catalog().plan(time), dump, line -> {});
    assertThat(dump.toString(UTF_8).lines().filter(line -> line.matches("\\d+"))).hasSize(1000);
  }

  private RunningProgram startStore(Path tls, List<Integer> ports) throws IOException {
    Path identities =
        Files.writeString(
            folder.resolve("identities.json"),
            """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "test-key", "secretKey": "test-secret"}]}]}
            """);
    Path data = Files.createDirectory(folder.resolve("store"));
    List<String> command =
        new ArrayList<>(
            List.of(
                WEED,
                "-logtostderr",
                "server",
                "-dir=" + data,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=20",
                "-volume.preStopSeconds=0",
                "-s3",
                "-s3.port.iceberg=0",
                "-s3.config=" + identities,
                "-s3.cert.file=" + tls.resolve("member.crt"),
                "-s3.key.file=" + tls.resolve("member.key")));
    List<String> parts = List.of("s3", "master", "volume", "filer");
    for (int i = 0; i < parts.size(); i++) {
      command.add("-%s.port=%d".formatted(parts.get(i), ports.get(2 * i)));
      command.add("-%s.port.grpc=%d".formatted(parts.get(i), ports.get(2 * i + 1)));
    }
    Output log = in -> Files.copy(in, folder.resolve("store.log"));
    return BackupProgram.of(command, "TERM").errors(log).start();
  }

  /** A bucket is a directory below /buckets in SeaweedFS's file system. */
  private static void createBucket(List<Integer> ports) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d/buckets/backups/".formatted(ports.get(6))))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(201);
    }
  }

  private static void awaitPort(String host, int port) throws Exception {
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> listens(host, port));
  }

  private static boolean listens(String host, int port) {
    try (Socket socket = new Socket(host, port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
