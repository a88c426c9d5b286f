package dev.regent.node.http.port;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.javadsl.TLSPlacebo;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;

/**
 * Serves HTTP and HTTPS on one port, depending on whether the client starts with a TLS handshake.
 * Each request carries its {@link Connection}.
 */
public final class HttpPort {
  private static final String THREAD = "management-dispatcher";
  private static final Attributes DISPATCHER = ActorAttributes.dispatcher(THREAD);

  private static final int BACKLOG = 100;

  /** The first byte of a TLS handshake. No HTTP request begins with it. */
  private static final byte HANDSHAKE = 22;

  private static final Duration IDLE = Duration.ofMinutes(1);

  private final ClassicActorSystemProvider system;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> answer;
  private final Optional<Supplier<SSLEngine>> tls;
  private final Duration requestTimeout;
  private final OpenConnections open = new OpenConnections();

  /**
   * Creates a port that is not bound yet.
   *
   * @param tls creates an engine for each encrypted connection; empty if TLS is disabled
   * @param requestTimeout how long a client may take to send its first request
   */
  public HttpPort(
      ClassicActorSystemProvider system,
      Function<HttpRequest, CompletionStage<HttpResponse>> answer,
      Optional<Supplier<SSLEngine>> tls,
      Duration requestTimeout) {
    this.system = system;
    this.answer = answer;
    this.tls = tls;
    this.requestTimeout = requestTimeout;
  }

  /**
   * Turns routes into the function that answers requests. By default, Pekko would complete a route
   * that has waited for a result on the event loop, which must stay free for the heartbeats.
   */
  public static Function<HttpRequest, CompletionStage<HttpResponse>> handler(
      Route routes, ClassicActorSystemProvider system) {
    return Directives.withExecutionContext(
            system.classicSystem().dispatchers().lookup(THREAD), () -> routes)
        .handler(system);
  }

  /**
   * Binds the port until the actor system terminates.
   *
   * @param sockets the actor system that owns the listening socket and its connections. It may be
   *     the actor system that was passed to the constructor, which answers the requests, or a
   *     different one
   */
  public CompletionStage<Tcp.ServerBinding> bind(
      ClassicActorSystemProvider sockets, String host, int port) {
    boolean own = sockets.classicSystem().equals(system.classicSystem());
    CompletionStage<Tcp.ServerBinding> bound =
        Tcp.get(sockets)
            .bind(host, port, BACKLOG, List.of(), false, Optional.of(IDLE))
            .to(Sink.foreachAsync(1, this::acceptInTurn))
            .withAttributes(own ? DISPATCHER : Attributes.none())
            .run(sockets);
    if (!own) {
      bound.thenAcceptBoth(system.classicSystem().getWhenTerminated(), (it, end) -> it.unbind());
    }
    return bound;
  }

  /**
   * Accepts one connection on this member's management thread. While that thread is busy, further
   * connections wait in the kernel's backlog and use no file descriptor.
   */
  private CompletionStage<Void> acceptInTurn(Tcp.IncomingConnection incoming) {
    return CompletableFuture.runAsync(
        () -> accept(incoming), system.classicSystem().dispatchers().lookup(THREAD));
  }

  private void accept(Tcp.IncomingConnection incoming) {
    InetAddress from = incoming.remoteAddress().getAddress();
    if (!open.admit(from)) {
      var unused =
          handle(incoming, Flow.fromSinkAndSourceCoupled(Sink.cancelled(), Source.empty()));
      return;
    }
    boolean local = from.isLoopbackAddress() || from.equals(incoming.localAddress().getAddress());
    CompletionStage<Done> end =
        handle(
            incoming,
            Flow.of(ByteString.class)
                .initialTimeout(requestTimeout)
                .flatMapPrefix(1, first -> protocolFlow(first, from, local))
                .watchTermination((nothing, done) -> done));
    end.whenComplete((done, failure) -> open.closed(from));
  }

  private <T> T handle(Tcp.IncomingConnection incoming, Flow<ByteString, ByteString, T> flow) {
    return incoming.flow().joinMat(flow, Keep.right()).withAttributes(DISPATCHER).run(system);
  }

  /**
   * Builds the HTTP and TLS stages after the first bytes arrive, so that idle connections are
   * cheap.
   */
  private Flow<ByteString, ByteString, NotUsed> protocolFlow(
      List<ByteString> first, InetAddress from, boolean local) {
    boolean encrypted = tls.isPresent() && !first.isEmpty() && first.getFirst().head() == HANDSHAKE;
    Optional<SSLEngine> engine = tls.filter(some -> encrypted).map(Supplier::get);
    Connection connection = new Connection(from, local, engine);
    BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed> http =
        Http.get(system).serverLayer();
    Flow<HttpRequest, HttpResponse, NotUsed> answers =
        Flow.of(HttpRequest.class)
            .initialTimeout(requestTimeout)
            .recoverWith(TimeoutException.class, Source::empty) // Close without logging.
            .map(connection::mark)
            .mapAsync(1, answer);
    return Flow.of(ByteString.class)
        .prepend(Source.from(first))
        .via(answers.join(http.atop(layer(engine))));
  }

  @SuppressWarnings("unchecked") // SessionBytes is a subtype of SslTlsInbound.
  private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> layer(
      Optional<SSLEngine> engine) {
    return engine
        .map(each -> TLS.create(() -> each, TLSClosing.eagerClose()))
        .orElseGet(
            () ->
                (BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed>)
                    (BidiFlow<?, ?, ?, ?, ?>) TLSPlacebo.getInstance());
  }
}
