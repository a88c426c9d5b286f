package dev.regent.node.network.pekko;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.OncePerMinute;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.stream.impl.FanIn;
import org.apache.pekko.stream.impl.io.TLSActor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Limits the number of incoming connections that have not authenticated yet, because Pekko would
 * keep any number of them open forever. At the limit the oldest one is closed, so unknown clients
 * can neither exhaust memory nor lock members out. A burst of new connections gets extra threads,
 * so that it does not delay heartbeats.
 */
public final class UnauthenticatedConnections {
  private static final Logger LOG = LoggerFactory.getLogger(UnauthenticatedConnections.class);

  /**
   * The limit is high enough for all members to connect at the same time. Each connection uses
   * about 100 kB.
   */
  private static final int MAX_UNAUTHENTICATED = 128;

  /**
   * Each new connection keeps the event loop busy for up to 10 ms. Members do not exceed this rate,
   * but a port scanner does.
   */
  private static final int MAX_CALM_PER_SECOND = 16;

  private final Deque<Connection> connections = new ArrayDeque<>();
  private final OncePerMinute<Integer> logLimit = new OncePerMinute<>();
  private final Deadline currentSecond = Deadline.after(Duration.ofSeconds(1));
  private int counted;

  /**
   * An incoming connection.
   *
   * @param actor the actor that transfers data between the engine and the network
   */
  private record Connection(SSLEngine engine, ActorRef actor) {
    boolean isUnproven() {
      return engine.getSession().getProtocol().equals("NONE");
    }

    /** Injects a network error, which is the only way to close Pekko's stream from outside. */
    void close() {
      actor.tell(
          new FanIn.OnError(
              TLSActor.TransportIn(),
              new SSLException("the connection was not authenticated in time")),
          ActorRef.noSender());
    }
  }

  /** Registers the connection of a new engine. Must be called in the actor that uses the engine. */
  public void add(SSLEngine engine) {
    CollectionConverters.asJava(ActorCell.contextStack().get()).stream()
        .filter(Objects::nonNull)
        .findFirst()
        .ifPresent(actor -> add(new Connection(engine, actor.self())));
  }

  private synchronized void add(Connection latest) {
    if (connections.size() >= MAX_UNAUTHENTICATED) {
      connections.removeIf(each -> !each.isUnproven() || each.actor().isTerminated());
    }
    if (connections.size() >= MAX_UNAUTHENTICATED) {
      connections.removeFirst().close();
      if (logLimit.tryAcquire(MAX_UNAUTHENTICATED)) {
        LOG.warn(
            "more than {} incoming connections are not authenticated: closing the oldest ones",
            MAX_UNAUTHENTICATED);
      }
    }
    connections.addLast(latest);
    if (countAndCheckBurst()) {
      EventLoop.expectBurst();
    }
  }

  /** Counts a new connection, and returns whether there were too many in the current second. */
  private boolean countAndCheckBurst() {
    if (currentSecond.hasPassed()) {
      currentSecond.renew();
      counted = 0;
    }
    return ++counted > MAX_CALM_PER_SECOND;
  }
}
