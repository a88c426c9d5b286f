package dev.regent.node.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.certificates.Pem;
import dev.regent.node.consensus.witness.Checksum;
import dev.regent.node.consensus.witness.RecordFormat;
import dev.regent.node.instance.directory.ConfirmedWal;
import dev.regent.node.postgres.config.LastStart;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.Tls;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The public parsers of Regent's own files, for {@code FuzzTest}. */
public final class StoredParsers {
  private static final MemberId ME = new MemberId("a");
  private static final Copy COPY = new Copy(ME, "0123456789abcdef");

  private StoredParsers() {}

  public static Parser witnessRecord() throws IOException {
    List<byte[]> samples = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/test/resources/witness"))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".json")).sorted().toList()) {
        samples.add(Checksum.remove(Files.readAllBytes(file)).orElseThrow());
      }
    }
    return Parser.of(
            "witness record",
            samples,
            input -> {
              // The witness uses a record in this way, so each accepted record must allow it.
              WitnessRecord record = RecordFormat.parse(input).record();
              return RecordFormat.line(record.acknowledging(Epoch.NONE, ME, 1).detached(Epoch.NONE))
                      .length
                  > 0;
            })
        .repairedBy(Checksum::add)
        .rejectingWith(RecordFormat.UnusableException.class)
        .withInvalid(
            new String(samples.getFirst(), UTF_8)
                .replaceFirst("(\"promise\" *: *)\\{[^}]*}", "$1null"));
  }

  public static Parser formatMarker(Path folder) throws IOException {
    Path file = folder.resolve("marked");
    return Parser.ofFile(
            "format marker",
            Parser.bytes(List.of("regent-format 2 0.9 x\n", "regent-format x 0.9\nline\n")),
            file,
            () -> {
              StoredFormat.verify(List.of(file));
              return true;
            })
        .rejectingWith(IllegalStateException.class)
        .withInvalid("regent-format 2 0.9\n");
  }

  public static Parser clusterSettings(Path folder) throws IOException {
    ClusterSettingsFile file = ClusterSettingsFile.in(folder);
    String sample =
        """
        {"settings": [
          {"key": "timing.lease", "value": "2s", "version": 2, "replaces": 1, "member": "a"},
          {"key": "postgres.hba", "version": 3, "replaces": 0, "member": "b"}
        ]}
        """;
    return Parser.ofFile(
            "cluster settings",
            Parser.bytes(List.of(sample)),
            file.path(),
            () -> !file.read().changes().isEmpty())
        .rejectingWith(SettingsException.class)
        .withInvalid("{\"settings\":" + "[".repeat(50_000));
  }

  public static Parser copyId(Path data) throws IOException {
    return Parser.ofFile(
            "copy id",
            Parser.bytes(List.of(COPY.id() + "\nearlier-boot\n")),
            data.resolve(CopyFile.NAME),
            () -> new CopyFile(ME, data).mayHaveLostWal("boot"))
        .rejectingWith(IOException.class);
  }

  public static Parser confirmedWal(Path data) throws IOException {
    new CopyFile(ME, data).write(COPY);
    return Parser.ofFile(
        "confirmed WAL",
        Parser.bytes(List.of(COPY.id() + " 00000002 0000000003000060\n")),
        data.resolve("regent.confirmed"),
        () -> !new ConfirmedWal(ME, data).read().equals(Position.NONE));
  }

  public static Parser lastStart(Path data) throws IOException {
    PostgresSettings settings =
        new PostgresSettings(
            data,
            data,
            5432,
            data,
            data,
            "on",
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ZERO,
            0,
            true,
            true,
            false,
            new PostgresSettings.Clients(List.of("10.0.0.0/8"), List.of("host all all all reject")),
            PostgresSettings.Remote.NONE,
            Map.of("work_mem", "8MB", "wal_level", "logical"),
            new Tls(false, data, Path.of("/spare")),
            ConnectionTimeouts.DEFAULT);
    LastStart last = new LastStart(data);
    last.remember(settings);
    Path file = data.resolve("regent.started");
    PostgresSettings next = PostgresSettingsBuilder.from(settings).own(Map.of()).build();
    return Parser.ofFile(
            "last start",
            List.of(Files.readAllBytes(file)),
            file,
            () -> last.fallbackFor(next).filter(it -> !it.own().isEmpty()).isPresent())
        .rejectingWith(IOException.class)
        .withInvalid(Files.readString(file).replace('=', ' '));
  }

  public static Parser privateKey(Path folder) throws IOException {
    // This PKCS #8 structure holds the trivial P-256 key 0x0101…01, so it is no secret.
    String prefix = "3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420";
    String key =
        Base64.getEncoder().encodeToString(HexFormat.of().parseHex(prefix + "01".repeat(32)));
    String sample =
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted("PRIVATE KEY", key);
    Path file = folder.resolve("key.pem");
    return Parser.ofFile(
            "private key",
            Parser.bytes(List.of(sample)),
            file,
            () -> Pem.privateKey(file, "EC").getAlgorithm().equals("EC"))
        .rejectingWith(IOException.class)
        .rejectingWith(GeneralSecurityException.class)
        .withInvalid(sample.replace(key, "A"));
  }
}
