package dev.regent.node.addon.fleet.clusters;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.SettingsException;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A destination on another host, where {@link #serve} runs. The two sides exchange lines of JSON.
 * The connection between them, such as SSH, must provide encryption and authentication.
 */
public record RemoteDestination(BufferedReader in, Writer out) implements Destination {
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  /**
   * Every protocol line starts with this prefix. Other lines, such as a login banner, are ignored.
   */
  private static final String LINE_PREFIX = "{\"regent\":";

  private static final Move NO_MOVE = new Move("", "", "");

  private enum Step {
    ABOUT,
    PREPARE,
    RECEIVE,
    TROUBLE,
    FORGET
  }

  private record Question(Step regent, Move move, Map<String, byte[]> files) {}

  /**
   * The destination's response.
   *
   * @param regent the result: {@code done}, {@code refused} or {@code failed}
   * @param text the reason or the problem, if there is one
   */
  private record Answer(
      String regent, Optional<String> text, boolean arrived, String identity, List<String> names) {
    static Answer of(String result, Optional<String> text) {
      return new Answer(result, text, false, "", List.of());
    }
  }

  @Override
  public About about() throws IOException {
    Answer answer = ask(Step.ABOUT, NO_MOVE, Map.of());
    return new About(answer.identity(), answer.names());
  }

  @Override
  public boolean prepare(Move move) throws IOException {
    return ask(Step.PREPARE, move, Map.of()).arrived();
  }

  @Override
  public void receive(Move move, Map<String, byte[]> files) throws IOException {
    ask(Step.RECEIVE, move, files);
  }

  @Override
  public Optional<String> trouble(Move move) throws IOException {
    return ask(Step.TROUBLE, move, Map.of()).text();
  }

  @Override
  public void forget(Move move) throws IOException {
    ask(Step.FORGET, move, Map.of());
  }

  private Answer ask(Step step, Move move, Map<String, byte[]> files) throws IOException {
    send(out, new Question(step, move, files));
    Answer answer =
        JSON.readValue(next(in).orElseThrow(RemoteDestination::connectionClosed), Answer.class);
    return switch (answer.regent()) {
      case "done" -> answer;
      case "refused" -> throw new SettingsException(answer.text().orElse(""));
      default ->
          throw new IOException(answer.text().orElse("the command failed on the destination host"));
    };
  }

  private static EOFException connectionClosed() {
    return new EOFException("the connection to the destination host was closed");
  }

  private static void send(Writer out, Object line) throws IOException {
    out.write(JSON.writeValueAsString(line));
    out.write('\n');
    out.flush();
  }

  private static Optional<String> next(BufferedReader in) throws IOException {
    String line = in.readLine();
    while (line != null && !line.startsWith(LINE_PREFIX)) {
      line = in.readLine();
    }
    return Optional.ofNullable(line);
  }

  /** Handles requests for this destination until the input ends. Blocks. */
  public static void serve(BufferedReader in, Writer out, Destination destination)
      throws IOException {
    Optional<String> line = next(in);
    while (line.isPresent()) {
      send(out, answer(line.get(), destination));
      line = next(in);
    }
  }

  private static Answer answer(String line, Destination destination) {
    try {
      return answer(JSON.readValue(line, Question.class), destination);
    } catch (SettingsException e) {
      return Answer.of("refused", Optional.of(String.valueOf(e.getMessage())));
    } catch (JsonProcessingException e) {
      return Answer.of(
          "failed", Optional.of("the destination runs an incompatible version of Regent"));
    } catch (IOException e) {
      return Answer.of("failed", Optional.of(Failures.describe(e)));
    }
  }

  private static Answer answer(Question question, Destination destination) throws IOException {
    Move move = question.move();
    switch (question.regent()) {
      case ABOUT -> {
        About about = destination.about();
        return new Answer("done", Optional.empty(), false, about.identity(), about.clusters());
      }
      case PREPARE -> {
        return new Answer("done", Optional.empty(), destination.prepare(move), "", List.of());
      }
      case RECEIVE -> destination.receive(move, question.files());
      case TROUBLE -> {
        return Answer.of("done", destination.trouble(move));
      }
      case FORGET -> destination.forget(move);
    }
    return Answer.of("done", Optional.empty());
  }
}
