package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Change;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.MemberId;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OperatorRoutesTest {
  private static final OperatorToken TOKEN = new OperatorToken("open-sesame");
  private static final List<OperatorCommand> GIVEN = new CopyOnWriteArrayList<>();
  private static final List<Change> HISTORY = new CopyOnWriteArrayList<>();
  private static volatile CompletionStage<Answer> answer = new CompletableFuture<>();

  private static Pages pages;

  @BeforeAll
  static void start() throws Exception {
    CommandRouter router =
        command -> {
          GIVEN.add(command);
          return answer;
        };
    pages =
        Pages.open(
            new Authorization(TOKEN, Reading.OPEN, shown -> false)
                .before(new OperatorRoutes(router, new CommandAudit(HISTORY::add)).routes()));
  }

  @AfterAll
  static void stop() {
    pages.close();
  }

  @BeforeEach
  void nothingWasOrdered() {
    GIVEN.clear();
    HISTORY.clear();
    answer = CompletableFuture.completedFuture(new Answer.Accepted("p hands over to s"));
  }

  @Test
  void anAcceptedCommandReturns200() throws Exception {
    HttpResponse<String> response =
        give("Bearer open-sesame", "{\"order\": \"switch-over\", \"to\": \"s\"}");

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).contains("\"accepted\" : true", "p hands over to s");
    assertThat(GIVEN)
        .containsExactly(
            new OperatorCommand.SwitchOver(Optional.of(new MemberId("s")), Optional.empty()));
  }

  @Test
  void aRejectedCommandReturns409WithTheReason() throws Exception {
    answer = CompletableFuture.completedFuture(new Answer.Declined("s is gone", true));

    HttpResponse<String> response = give("Bearer open-sesame", "{\"order\": \"switch-over\"}");

    assertThat(response.statusCode()).isEqualTo(409);
    assertThat(response.body()).contains("\"accepted\" : false", "s is gone", "\"passing\" : true");
  }

  @Test
  void aRepeatedCommandIsRecordedOnceInTheHistory() throws Exception {
    for (String order : List.of("pause", "pause", "resume", "pause")) {
      give("Bearer open-sesame", "{\"order\": \"%s\"}".formatted(order));
    }

    assertThat(GIVEN).hasSize(4);
    assertThat(HISTORY)
        .extracting(Change::sentence)
        .containsExactly(
            "command: pause (operator's token, from 127.0.0.1)",
            "command: resume (operator's token, from 127.0.0.1)",
            "command: pause (operator's token, from 127.0.0.1)");
  }

  @Test
  void aCommandWithoutTheTokenReturns401() throws Exception {
    for (String shown : List.of("", "Bearer ", "Bearer open", "open-sesame")) {
      assertThat(give(shown, "{\"order\": \"switch-over\"}").statusCode()).isEqualTo(401);
    }
    assertThat(GIVEN).isEmpty();
    assertThat(HISTORY).isEmpty();
  }

  @Test
  void aMalformedCommandReturns400AndIsNotRun() throws Exception {
    for (String text :
        List.of("", "{}", "nonsense", "{\"order\": \"switch-over\", \"to\": \"S!\"}")) {
      assertThat(give("Bearer open-sesame", text).statusCode()).as(text).isEqualTo(400);
    }
    assertThat(GIVEN).isEmpty();
  }

  private static HttpResponse<String> give(String shown, String text) throws Exception {
    return pages.send(
        "/regent/orders",
        request -> {
          request.POST(BodyPublishers.ofString(text));
          return shown.isEmpty() ? request : request.header("Authorization", shown);
        });
  }
}
