package dev.regent.docker;

import dev.regent.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Repeats a load balancer's health check of a member until it is closed. */
final class HealthCheck implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(1))
          .build();

  /** The code for a request that got no response. */
  private static final int NONE = 0;

  private final Member member;
  private final String path;
  // Only the polling thread uses this list until it has ended.
  private final List<Answer> answers = new ArrayList<>();
  private final Thread thread = new Thread(this::repeat, "health-check");
  private volatile boolean over;

  /** A response, with the monotonic times of the request and the response in nanoseconds. */
  private record Answer(int code, long asked, long answered) {
    boolean passes() {
      return code == 200;
    }
  }

  private HealthCheck(Member member, String path) {
    this.member = member;
    this.path = path;
  }

  static HealthCheck begin(Member member, String path) {
    HealthCheck check = new HealthCheck(member, path);
    check.thread.start();
    return check;
  }

  /** Sends one request and returns its status code. */
  static int code(String method, Member member, String path) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d%s".formatted(member.managementPort(), path)))
            .method(method, BodyPublishers.noBody())
            .build();
    try {
      return HTTP.send(request, BodyHandlers.discarding()).statusCode();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private void repeat() {
    new Await(PAUSE).until("it is closed", Duration.ofHours(1), this::ask);
  }

  /** Sends one request, and returns whether it was the last one. */
  private boolean ask() {
    long asked = System.nanoTime();
    int code = answer();
    answers.add(new Answer(code, asked, System.nanoTime()));
    return over;
  }

  private int answer() {
    try {
      return code("GET", member, path);
    } catch (IOException e) {
      return NONE;
    }
  }

  /** Stops the checks and returns all status codes. */
  List<Integer> codes() {
    close();
    return answers.stream().map(Answer::code).toList();
  }

  /** Returns the median response time. */
  Duration median() {
    close();
    return answers.stream()
        .map(each -> Duration.ofNanos(each.answered() - each.asked()))
        .sorted()
        .skip(answers.size() / 2)
        .findFirst()
        .orElseThrow();
  }

  /** Whether this check never passed again after the other one had passed. */
  boolean endedBefore(HealthCheck other) {
    close();
    other.close();
    long begin = other.answers.stream().filter(Answer::passes).findFirst().orElseThrow().answered();
    return answers.stream().filter(Answer::passes).allMatch(each -> each.asked() - begin < 0);
  }

  @Override
  public void close() {
    over = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
