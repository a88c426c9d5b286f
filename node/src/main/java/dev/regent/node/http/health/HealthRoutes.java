package dev.regent.node.http.health;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.extractMethod;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.mapUnmatchedPath;
import static org.apache.pekko.http.javadsl.server.Directives.parameterMap;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathEndOrSingleSlash;
import static org.apache.pekko.http.javadsl.server.Directives.reject;

import dev.regent.core.report.Observation;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.settings.FormerNames;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves the checks of {@link HealthPolicy} for load balancers, and {@code /alive} and {@code
 * /ready} for process supervisors. All of them respond from memory.
 */
public final class HealthRoutes {
  private static final Set<HttpMethod> METHODS =
      Set.of(HttpMethods.GET, HttpMethods.HEAD, HttpMethods.OPTIONS);

  /** The header in which {@code /replica} says how many milliseconds old its data may be. */
  public static final String DATA_AGE = "Regent-Data-Age";

  private final Supplier<Observation> member;
  private final Supplier<Duration> dataAge;
  private final HealthPolicy policy;
  private final BooleanSupplier isTakingOver;

  /**
   * Creates the health checks of one member.
   *
   * @param member supplies its current state
   * @param maximumLag the lag in bytes up to which a standby is ready
   * @param isTakingOver whether the member passes the primary's checks before it accepts clients. A
   *     load balancer that marked Patroni's leader as down would prolong the migration's outage
   */
  public HealthRoutes(
      Supplier<Observation> member,
      Supplier<Duration> dataAge,
      long maximumLag,
      BooleanSupplier isTakingOver) {
    this.dataAge = dataAge;
    this.isTakingOver = isTakingOver;
    this.member = member;
    this.policy = new HealthPolicy(maximumLag);
  }

  public Route routes() {
    Route checks =
        HealthPolicy.PATHS.stream()
            .map(
                check ->
                    check.isEmpty()
                        ? pathEndOrSingleSlash(() -> answer(check))
                        : path(check, () -> answer(check)))
            .reduce(Directives::concat)
            .orElseThrow();
    Route all =
        concat(
            checks,
            path("alive", () -> get(() -> complete(StatusCodes.OK))),
            path(
                "ready",
                () ->
                    get(
                        () ->
                            complete(
                                member.get().status().ready()
                                    ? StatusCodes.OK
                                    : StatusCodes.INTERNAL_SERVER_ERROR))));
    return mapUnmatchedPath(path -> FormerNames.PATHS.getOrDefault(path, path), () -> all);
  }

  private boolean passes(String check, Map<String, String> query, Observation now) {
    return policy.passes(check, query, now)
        || (isTakingOver.getAsBoolean() && HealthPolicy.PRIMARY_PATHS.contains(check));
  }

  private Route withDataAge(Route response) {
    return Directives.respondWithHeader(
        RawHeader.create(DATA_AGE, Long.toString(dataAge.get().toMillis())), () -> response);
  }

  private Route answer(String check) {
    return extractMethod(
        method ->
            METHODS.contains(method)
                ? parameterMap(
                    query -> {
                      Observation now = member.get();
                      StatusCode code =
                          passes(check, query, now)
                              ? StatusCodes.OK
                              : StatusCodes.SERVICE_UNAVAILABLE;
                      Route response =
                          method.equals(HttpMethods.GET)
                              ? JsonResponse.of(code, MemberDocument.of(now))
                              : complete(HttpResponse.create().withStatus(code));
                      return check.equals("replica") ? withDataAge(response) : response;
                    })
                : reject());
  }
}
