package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.mapRequest;

import dev.regent.node.api.JsonResponse;
import dev.regent.node.http.port.Connection;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.tls.CertificateName;
import dev.regent.node.runtime.OncePerMinute;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import dev.regent.node.settings.SettingsInForce;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards every restricted route. Any request that is not read-only counts as a command, and needs
 * an operator's credentials and a local or encrypted connection.
 */
public final class Authorization {
  private static final Logger LOG = LoggerFactory.getLogger(Authorization.class);

  /**
   * The methods that count as read-only. Browsers send {@code OPTIONS} as a CORS preflight request,
   * which carries no token.
   */
  private static final Set<HttpMethod> READING =
      Set.of(HttpMethods.GET, HttpMethods.HEAD, HttpMethods.OPTIONS);

  private static final String IN_PLAIN_TEXT =
      "this request needs an encrypted or local connection: use https (regent.tls.enabled), or run the"
          + " command regent on a member";
  private static final String UNAUTHENTICATED =
      "this request needs the header Authorization: Bearer TOKEN, with the token in this member's file"
          + " regent.management.token-file, or a certificate of the cluster's authority";

  private final OperatorToken token;
  private final Reading reading;
  private final Predicate<CertificateName> trusted;
  private final OncePerMinute<InetAddress> refused = new OncePerMinute<>();

  /**
   * Creates a gate that accepts this token or a trusted client certificate.
   *
   * @param trusted decides which certificates from the cluster's certificate authority are accepted
   */
  public Authorization(OperatorToken token, Reading reading, Predicate<CertificateName> trusted) {
    this.token = token;
    this.reading = reading;
    this.trusted = trusted;
  }

  /**
   * Returns the test whether the holder of a certificate may run commands that change the cluster.
   * Removed members and former operators may not, even though their certificates are still valid.
   */
  public static Predicate<CertificateName> trusting(
      CurrentMembers members, SettingsInForce settings) {
    return subject ->
        subject.isOperator()
            ? !settings.isFormerOperator(subject.name())
            : members.members().stream().anyMatch(each -> each.name().equals(subject.name()));
  }

  /** Wraps the routes so that only authorized requests reach them. */
  public Route before(Route routes) {
    return extractRequest(
        request -> {
          boolean order = !READING.contains(request.method());
          if (!order && (reading == Reading.OPEN || request.method().equals(HttpMethods.OPTIONS))) {
            return routes;
          }
          Connection connection = Connection.of(request);
          Optional<String> proof = proof(request, connection);
          if (connection.isPrivate() && proof.isPresent()) {
            Operator operator = new Operator(proof.get(), connection.from());
            return mapRequest(operator::mark, () -> routes);
          }
          if (order && refused.tryAcquire(connection.network())) {
            LOG.warn(
                "rejected an unauthorized command from {}", connection.from().getHostAddress());
          }
          return connection.isPrivate()
              ? JsonResponse.declined(StatusCodes.UNAUTHORIZED, UNAUTHENTICATED, false)
              : JsonResponse.declined(StatusCodes.FORBIDDEN, IN_PLAIN_TEXT, false);
        });
  }

  private Optional<String> proof(HttpRequest request, Connection connection) {
    return connection
        .certificate()
        .map(CertificateName::of)
        .filter(trusted)
        // Ignore the certificate in a cross-site request. A browser presents it even if another web
        // site has caused the request.
        .filter(shown -> !CrossSiteProtection.isForeign(request))
        .map(shown -> "certificate of " + shown)
        .or(() -> hasToken(request) ? Optional.of("operator's token") : Optional.empty());
  }

  private boolean hasToken(HttpRequest request) {
    return request
        .getHeader("Authorization")
        .filter(header -> token.isIn(header.value()))
        .isPresent();
  }
}
