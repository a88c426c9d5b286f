package dev.regent.node.observation.hooks;

import dev.regent.node.runtime.Failures;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a hook that is a URL, by posting the event to it. */
final class HttpHook {
  private HttpHook() {}

  /**
   * Posts the event, blocking no longer than the deadline. Returns the error, or an empty string on
   * success.
   */
  static String post(String address, String json, Duration deadline) {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(address))
              .header("Content-Type", "application/json")
              .POST(BodyPublishers.ofString(json))
              .build();
      int status =
          client
              .sendAsync(request, BodyHandlers.discarding())
              // Unlike a request timeout, this deadline also covers the response body.
              .get(deadline.toMillis(), TimeUnit.MILLISECONDS)
              .statusCode();
      return status / 100 == 2 ? "" : "HTTP status " + status;
    } catch (TimeoutException e) {
      return "no complete answer within %d ms".formatted(deadline.toMillis());
    } catch (ExecutionException e) {
      return Failures.describe(e);
    } catch (IllegalArgumentException e) {
      return "the URL is not valid"; // The exception quotes the URL, which may contain a token.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    } finally {
      client.shutdownNow();
    }
  }
}
