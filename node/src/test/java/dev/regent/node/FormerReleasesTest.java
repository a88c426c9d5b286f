package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.tuple;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.consensus.witness.LocalRecord;
import dev.regent.node.consensus.witness.Witness;
import dev.regent.node.consensus.witness.WitnessIdentity;
import dev.regent.node.instance.directory.ConfirmedWal;
import dev.regent.node.observation.history.History;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import dev.regent.node.wiring.Node;
import dev.regent.protocol.messages.ClusterSetting;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An upgraded member can read the files of earlier releases. */
class FormerReleasesTest {

  static List<Path> releases() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("src/test/resources/releases"))) {
      return all.toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theFilesOfFormerReleasesAreRead(Path release) throws IOException {
    NodeSettings settings =
        SettingsReader.read(
            ConfigFactory.parseFile(release.resolve("application.conf").toFile())
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .resolve());
    MemberId me = settings.me().name();

    assertThatCode(
            () ->
                Witness.verify(
                    new WitnessIdentity(
                        ClusterHash.of(settings.cluster()),
                        me,
                        List.of(),
                        true,
                        Optional.empty(),
                        Duration.ofSeconds(1),
                        new LocalRecord(release))))
        .doesNotThrowAnyException();
    History history = new History(me, release);
    assertThat(history.awaitSaved(Duration.ofSeconds(20))).isTrue();
    Path entries = release.resolve(History.FILE); // The first release had no history.
    assertThat(history.entries())
        .hasSameSizeAs(Files.exists(entries) ? Files.readAllLines(entries) : List.of());
    assertThat(new CopyFile(me, release).read()).isPresent();
  }

  @Test
  void theFilesThatRelease040AddedAreRead() throws IOException {
    Path release = Path.of("src/test/resources/releases/0.4.0");

    assertThat(ClusterSettingsFile.in(release).read().changes())
        .extracting(ClusterSetting::key, ClusterSetting::value)
        .containsExactlyInAnyOrder(
            tuple("postgres.settings.work_mem", Optional.of("8MB")),
            tuple("postgres.settings.search_path", Optional.of("'app, public'")));
    assertThat(new ConfirmedWal(new MemberId("pg-master"), release).read())
        .isEqualTo(new Position(4, new Lsn(0x1971C50)));
  }

  @ParameterizedTest
  @CsvSource({"0.5.0, 0x191C450", "0.6.0, 0x18FE8D0"})
  void theSettingsAndTheConfirmedPositionAreRead(String version, long confirmed)
      throws IOException {
    Path release = Path.of("src/test/resources/releases", version);

    assertThat(ClusterSettingsFile.in(release).read().changes())
        .extracting(ClusterSetting::key, ClusterSetting::value)
        .contains(tuple("postgres.settings.search_path", Optional.of("app, public")));
    assertThat(new ConfirmedWal(new MemberId("pg-1"), release).read())
        .isEqualTo(new Position(4, new Lsn(confirmed)));
  }

  /** After a downgrade, this version must not overwrite what only the later version can read. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          history.jsonl | regent-format 2 0.3
          record.json   | {"format" : 10, "version" : "0.3"}
          """)
  void aFileOfALaterVersionPreventsTheStartAndIsLeftUnchanged(
      String file, String text, @TempDir Path folder) throws IOException {
    CRC32C checksum = new CRC32C();
    checksum.update(text.getBytes(StandardCharsets.UTF_8));
    String content = "%s\ncrc32c %08x\n".formatted(text, checksum.getValue());
    Path later = Files.writeString(folder.resolve(file), content);
    Config config =
        ConfigFactory.parseFile(Path.of("../application.conf").toFile())
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "regent.member", "arbiter", "regent.witness.directory", folder.toString())))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            .resolve();

    assertThat(Node.run(SettingsReader.read(config), WrittenSettings.of(config), Main.addOns()))
        .isEqualTo(71);
    assertThat(later).hasContent(content);
  }
}
