package dev.regent.protocol.messages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Messages of earlier releases are understood, because two versions run during a rolling upgrade.
 * {@code -Dformats.release=…} records the messages of the current version.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FormerReleasesTest {
  private static final Path RELEASES = Path.of("src/test/resources/releases");

  private final ActorTestKit actors =
      ActorTestKit.create("former", ConfigFactory.parseString("pekko.loglevel = WARNING"));

  /** The mapper that serializes messages between members. */
  private final ObjectMapper wire =
      JacksonObjectMapperProvider.get(Adapter.toClassic(actors.system()))
          .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));

  private final ObjectMapper json = new ObjectMapper();

  @BeforeAll
  void add() throws IOException {
    String release = System.getProperty("formats.release");
    if (release != null) {
      Path folder = Files.createDirectories(RELEASES.resolve(release));
      Files.write(folder.resolve("requests.jsonl"), lines(Samples.requests()));
      Files.write(folder.resolve("answers.jsonl"), lines(Samples.answers()));
    }
  }

  @AfterAll
  void end() {
    actors.shutdownTestKit();
  }

  private List<String> lines(Stream<?> messages) {
    return messages.map(each -> wire.valueToTree(each).toString()).toList();
  }

  static List<Path> releases() throws IOException {
    try (Stream<Path> all = Files.list(RELEASES)) {
      return all.toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theMessagesOfFormerReleasesAreRead(Path release) throws IOException {
    assertIsRead(release.resolve("requests.jsonl"), Request.class);
    assertIsRead(release.resolve("answers.jsonl"), Answer.class);
  }

  private void assertIsRead(Path messages, Class<?> type) throws IOException {
    for (String line : Files.readAllLines(messages)) {
      JsonNode sent = json.readTree(line);
      JsonNode read = json.readTree(wire.valueToTree(wire.treeToValue(sent, type)).toString());
      assertThat(holds(read, sent)).as("%s is read as %s", sent, read).isTrue();
    }
  }

  /** Whether everything that was sent was read. A later release may add fields. */
  private static boolean holds(JsonNode read, JsonNode sent) {
    if (sent.isObject()) {
      return sent.properties().stream()
          .allMatch(
              field ->
                  read.has(field.getKey()) && holds(read.get(field.getKey()), field.getValue()));
    }
    if (sent.isArray()) {
      return read.size() == sent.size()
          && IntStream.range(0, sent.size()).allMatch(i -> holds(read.get(i), sent.get(i)));
    }
    return read.equals(sent);
  }
}
