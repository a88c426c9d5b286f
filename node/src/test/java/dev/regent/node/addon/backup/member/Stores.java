package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.addon.backup.repository.BackupProgram;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.runtime.Output;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Starts real storage servers on the loopback interface, and writes the secrets that they accept.
 */
final class Stores implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final String WEED = "weed";

  private final Path folder;
  private final Path tls;
  private final List<RunningProgram> servers = new ArrayList<>();

  Stores(Path folder) throws Exception {
    this.folder = folder;
    TestCertificates certificates = new TestCertificates(folder.resolve("certificates"));
    certificates.issue(new MemberId("store"), "127.0.0.1", Instant.now());
    this.tls = certificates.folder(new MemberId("store"));
    Files.createDirectories(secret(""));
  }

  Path secret(String name) {
    return folder.resolve("one/secrets").resolve(name);
  }

  /** Starts SeaweedFS, and returns the repository's settings. */
  String s3(String prefix) throws Exception {
    require(WEED);
    Files.writeString(secret(prefix + "s3-key"), "test-key\n");
    Files.writeString(secret(prefix + "s3-secret"), "test-secret\n");
    List<Integer> ports = FreePorts.choose(8);
    servers.add(startSeaweed(ports));
    awaitPort("127.0.0.1", ports.getFirst());
    createBucket(ports);
    return overTls("s3://backups/cluster", ports.getFirst());
  }

  /** Starts OpenSSH's server, and returns the repository's settings. */
  String sftp(String prefix) throws Exception {
    require("test-sshd");
    int port = FreePorts.choose();
    Path hostKey = newKey("host-key");
    Path userKey = newKey("user-key");
    Files.copy(userKey, secret(prefix + "sftp-key"));
    Files.writeString(
        secret(prefix + "sftp-known-hosts"),
        "[127.0.0.1]:%d %s".formatted(port, Files.readString(Path.of(hostKey + ".pub"))));
    Path configuration =
        Files.writeString(
            folder.resolve("sshd_config"),
            """
        ListenAddress 127.0.0.1:%d
        HostKey %s
        AuthorizedKeysFile %s.pub
        AuthenticationMethods publickey
        StrictModes no
        PidFile none
        Subsystem sftp internal-sftp
        ForceCommand internal-sftp
        DisableForwarding yes
        """
                .formatted(port, hostKey, userKey));
    Object uid = Files.getAttribute(configuration, "unix:uid");
    Object gid = Files.getAttribute(configuration, "unix:gid");
    Path users =
        Files.writeString(
            folder.resolve("passwd"), "store:x:%s:%s::%s:/bin/sh\n".formatted(uid, gid, folder));
    Path groups = Files.writeString(folder.resolve("group"), "store:x:%s:\n".formatted(gid));
    start(
        BackupProgram.of(List.of("test-sshd", "-D", "-e", "-f", configuration.toString()), "TERM")
            .with(
                Map.of(
                    "NSS_WRAPPER_PASSWD",
                    users.toString(),
                    "NSS_WRAPPER_GROUP",
                    groups.toString())),
        port);
    return "repository = \"sftp://store@127.0.0.1:%d%s/sftp\"".formatted(port, folder);
  }

  Path newKey(String name) throws Exception {
    Path key = folder.resolve(name);
    assertThat(
            Program.of(
                    "ssh-keygen", "-q", "-t", "ecdsa", "-m", "PEM", "-N", "", "-f", key.toString())
                .run(TIMEOUT))
        .hasValue(0);
    return key;
  }

  /** Starts Azurite, and returns the repository's settings. */
  String azure(String prefix) throws Exception {
    require("azurite-blob");
    int port = FreePorts.choose();
    byte[] key = UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8);
    String encoded = Base64.getEncoder().encodeToString(key);
    Files.writeString(secret(prefix + "azure-key"), encoded + "\n");
    start(
        BackupProgram.of(
                List.of(
                    "azurite-blob",
                    "--disableTelemetry",
                    "--silent",
                    "--blobHost=127.0.0.1",
                    "--blobPort=" + port,
                    "--location=" + Files.createDirectory(folder.resolve("azurite")),
                    "--cert=" + tls.resolve("member.crt"),
                    "--key=" + tls.resolve("member.key")),
                "TERM")
            .with(Map.of("AZURITE_ACCOUNTS", "shop:" + encoded)),
        port);
    createContainer(port, key);
    return overTls("azure://shop/backups/cluster", port);
  }

  /** Sends Azure's request Create Container, signed with the account's key. */
  private void createContainer(int port, byte[] key) throws Exception {
    String date =
        "x-ms-date:"
            + DateTimeFormatter.RFC_1123_DATE_TIME.format(Instant.now().atOffset(ZoneOffset.UTC));
    String version = "x-ms-version:2021-06-08";
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    String signed =
        "PUT"
            + "\n".repeat(12)
            + String.join("\n", date, version, "/shop/shop/backups", "restype:container");
    String signature =
        Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(StandardCharsets.UTF_8)));
    assertThat(
            Program.of(
                    "curl",
                    "--fail",
                    "--noproxy",
                    "*",
                    "--cacert",
                    tls.resolve("authority.crt").toString(),
                    "-XPUT",
                    "-H" + date,
                    "-H" + version,
                    "-HAuthorization: SharedKey shop:" + signature,
                    "https://127.0.0.1:%d/shop/backups?restype=container".formatted(port))
                .run(TIMEOUT))
        .hasValue(0);
  }

  private String overTls(String location, int port) {
    return "repository = \"%s?endpoint=127.0.0.1:%d\", options.repo1-storage-ca-file = \"%s/authority.crt\""
        .formatted(location, port, tls);
  }

  private void start(Program server, int port) throws Exception {
    BoundedText errors = new BoundedText();
    RunningProgram running = server.errors(in -> in.transferTo(errors)).start();
    servers.add(running);
    new Await(POLL_INTERVAL)
        .until(TIMEOUT, () -> !running.isRunning() || listens("127.0.0.1", port));
    assertThat(running.isRunning()).as("%s", errors).isTrue();
  }

  private static void require(String program) {
    assumeTrue(
        ArchiveCommand.missingProgram(program).isEmpty(),
        "SKIPPED: needs %s, which ./regent test repositories installs".formatted(program));
  }

  private RunningProgram startSeaweed(List<Integer> ports) throws IOException {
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

  static void awaitPort(String host, int port) throws Exception {
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> listens(host, port));
  }

  private static boolean listens(String host, int port) {
    try (Socket socket = new Socket(host, port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    for (RunningProgram server : servers) {
      server.close();
    }
  }
}
