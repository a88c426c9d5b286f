package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.http.health.HealthPolicy;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.NearMisses;
import dev.regent.protocol.status.SavedWalFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every route, command and field must be described in the OpenAPI document. */
class ApiDocumentTest {
  private static final Path ROUTES = Path.of("src/main/java/dev/regent/node");

  /**
   * How routes name their paths: {@code Endpoints.get("status", …)}, {@code
   * segment("regent").slash("orders")}, {@code "alive"}.
   */
  private static final Pattern PATH =
      Pattern.compile(
          "(segment\\(\"regent\"\\)\\.slash|Endpoints\\.get)\\(\\s*\"(\\w+)\"|path\\(\\s*\"(\\w+)\"");

  private final ApiDocument document = ApiDocument.read();

  ApiDocumentTest() throws IOException {}

  @Test
  void theDocumentListsExactlyTheExistingRoutes() throws IOException {
    Set<String> routes = new TreeSet<>();
    HealthPolicy.PATHS.forEach(check -> routes.add("/" + check));
    try (Stream<Path> files = Files.walk(ROUTES)) {
      for (Path file : files.filter(each -> each.toString().endsWith("Routes.java")).toList()) {
        PATH.matcher(Files.readString(file))
            .results()
            .map(it -> it.group(3) == null ? "/regent/" + it.group(2) : "/" + it.group(3))
            .forEach(routes::add);
      }
    }
    assertThat(document.paths()).isEqualTo(routes);
  }

  @Test
  void aMemberServesTheDocument() throws Exception {
    try (Pages pages = Pages.open(ApiRoutes.routes())) {
      assertThat(
              new ObjectMapper()
                  .readTree(pages.get("/regent/openapi").body())
                  .path("openapi")
                  .asText())
          .isEqualTo("3.1.0");
    }
  }

  @Test
  void theDocumentDescribesTheStatusOfReachableAndUnreachableMembers() {
    document.describes(
        Statuses.document(Statuses.primary(true), Statuses.standby(Statuses.COPY_OF_S)), "Status");
    document.describes(Statuses.document(), "Status");
    document.describes(
        Statuses.document(
            MemberStatusBuilder.from(Statuses.arbiter())
                .nearMisses(Optional.of(new NearMisses(0, 0, 2100, 0, 0, 0)))
                .savedWal(
                    List.of(
                        new SavedWalFolder("/a", Optional.of(1L)),
                        new SavedWalFolder("/b", Optional.empty())))
                .build()),
        "Status");
  }

  @ParameterizedTest
  @MethodSource("dev.regent.node.http.CommandDocumentTest#orders")
  void theDocumentDescribesEveryCommand(OperatorCommand command) throws IOException {
    document.describes(new ObjectMapper().readTree(CommandDocument.write(command)), "Order");
  }
}
