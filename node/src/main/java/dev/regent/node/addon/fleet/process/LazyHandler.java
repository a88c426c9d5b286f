package dev.regent.node.addon.fleet.process;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.function.Function;
import org.jspecify.annotations.Nullable;

/** An HTTP handler that creates the real handler when the first request arrives. */
final class LazyHandler implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private final transient Supplier<Function<HttpRequest, CompletionStage<HttpResponse>>> source;
  private transient @Nullable Function<HttpRequest, CompletionStage<HttpResponse>> answers;

  LazyHandler(Supplier<Function<HttpRequest, CompletionStage<HttpResponse>>> source) {
    this.source = source;
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) throws Exception {
    return created().apply(request);
  }

  private synchronized Function<HttpRequest, CompletionStage<HttpResponse>> created() {
    var known = answers;
    if (known == null) {
      known = source.get();
      answers = known;
    }
    return known;
  }
}
