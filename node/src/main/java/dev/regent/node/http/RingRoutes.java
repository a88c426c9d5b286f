package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.extract;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;

import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /cluster/members}: Pekko Management's view of the gossip ring. This route outlives the
 * ring's actor system, which may be restarted at any time.
 */
public final class RingRoutes {
  private static final Route NONE =
      pathPrefix(
          "cluster",
          () ->
              complete(
                  StatusCodes.SERVICE_UNAVAILABLE, "this member's gossip is being restarted\n"));

  private volatile Route current = NONE;

  /**
   * Starts forwarding requests to these routes, which belong to the gossip ring's current actor
   * system.
   */
  public void mount(Route ring) {
    current = ring;
  }

  /** Responds with 503 until {@link #mount} is called again. */
  public void unmount() {
    current = NONE;
  }

  /** Returns a route that looks up the mounted routes for each request. */
  public Route routes() {
    return extract(request -> current, route -> route);
  }
}
