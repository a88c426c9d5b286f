package dev.regent.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.settings.SettingsCommand;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.values.Voters;
import java.io.ByteArrayInputStream;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Requests that are rejected before any member is asked. */
class ConfigRoutesTest {
  private static final String NESTED = "[".repeat(3999) + "]".repeat(3999);

  private static Pages pages;

  @BeforeAll
  static void start() throws Exception {
    NodeSettings settings = SettingsReader.read(Statuses.config(1));
    SettingsCommand command =
        new SettingsCommand(
            settings.me().name(),
            settings.memberList(),
            Voters.of(settings.memberList().names()),
            (members, request, within) -> {
              throw new AssertionError("the members were asked");
            });
    pages =
        Pages.open(
            new Authorization(new OperatorToken("token"), Reading.OPEN, shown -> false)
                .before(new ConfigRoutes(() -> command, new CommandAudit(change -> {})).routes()));
  }

  @AfterAll
  static void stop() {
    pages.close();
  }

  @Test
  void deepNestingIsRejectedWithTheLimit() throws Exception {
    assertThat(set("postgres.hba", NESTED).body()).contains("32 levels");
    assertThat(set("postgres.clients", '"' + NESTED + '"').body()).contains("32 levels");
  }

  @Test
  void aLargeValueIsRejectedWithTheLimit() throws Exception {
    assertThat(set("event_source", '"' + "x".repeat(8001) + '"').body()).contains("8000");
    byte[] body = new byte[OperatorPost.MAX_BYTES + 1];
    HttpResponse<String> whole = post(BodyPublishers.ofByteArray(body));
    assertThat(whole.statusCode()).isEqualTo(413);
    assertThat(whole.body()).contains("64 kB", "8000");
    assertThat(post(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body))).body())
        .isEqualTo(whole.body());
    assertThat(
            ConfigFactory.parseResources("control.conf")
                .getBytes("pekko.http.server.parsing.max-content-length"))
        .isEqualTo(OperatorPost.MAX_BYTES);
  }

  @Test
  void aValueThatWouldBeMisreadIsRejectedWithTheCorrectForm() throws Exception {
    assertThat(set("search_path", "[\"app\", \"public\"]").body()).contains("must be a string");
    assertThat(set("search_path", "\"default\"").body()).contains("regent config unset");
    assertThat(set("archive_command", "\"'a' 'b'\"").body()).contains("application.conf");
  }

  private static HttpResponse<String> set(String key, String json) throws Exception {
    String body = "{\"action\": \"set\", \"key\": \"%s\", \"value\": %s}".formatted(key, json);
    return post(BodyPublishers.ofString(body, UTF_8));
  }

  private static HttpResponse<String> post(BodyPublisher body) throws Exception {
    return pages.send(
        "/regent/config", request -> request.header("Authorization", "Bearer token").POST(body));
  }
}
