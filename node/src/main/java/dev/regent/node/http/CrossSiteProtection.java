package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeaders;

import dev.regent.node.api.JsonResponse;
import dev.regent.node.http.port.Connection;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.settings.NodeSettings.Management;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Protects against cross-site requests. Any web site can make an operator's browser connect to this
 * member and present the operator's certificate. Only requests from the members' own web UIs are
 * therefore trusted.
 */
public record CrossSiteProtection(Management management, CurrentMembers members) {
  private static final Pattern LOOPBACK =
      Pattern.compile("^(127\\.0\\.0\\.1|\\[::1]|localhost)(?=:|$)");

  /**
   * Matches an IP address or a host name without a domain. An Internet site cannot use either for
   * DNS rebinding.
   */
  private static final Pattern LOCAL_NAME = Pattern.compile("\\[.*|[\\d.]+|[^.]+");

  /** The {@code Sec-Fetch-Site} values of the UI's own scripts and of typed or bookmarked URLs. */
  private static final Set<String> OWN = Set.of("same-origin", "none");

  /**
   * Headers that keep other web sites from loading a response. {@code frame-ancestors} also
   * prevents embedding it as an object or a frame.
   */
  private static final List<HttpHeader> ISOLATION_HEADERS =
      List.of(
          RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
          RawHeader.create("Content-Security-Policy", "frame-ancestors 'none'"));

  private static final String UNKNOWN_HOST =
      "no member is known by this host name: open the web UI by the member's address or over https, or set"
          + " published-page in the list of members";

  /**
   * Hides the responses from other web sites. Otherwise a web site could identify the primary, by
   * testing which member's health check loads without an error. Through DNS rebinding, a web site
   * could even read every response.
   */
  public Route hidden(Route routes) {
    return respondWithHeaders(
        ISOLATION_HEADERS,
        () ->
            extractRequest(
                request ->
                    isDnsRebinding(request)
                        ? JsonResponse.declined(StatusCodes.FORBIDDEN, UNKNOWN_HOST, false)
                        : routes));
  }

  /** Allows cross-origin reads from the web UIs of other members, and from no other site. */
  public Route readable(Route routes) {
    return optionalHeaderValueByName(
        "Origin",
        origin ->
            origin
                .filter(this::isOfMember)
                .map(
                    page ->
                        respondWithHeaders(
                            List.of(
                                RawHeader.create("Access-Control-Allow-Origin", page),
                                RawHeader.create("Vary", "Origin")),
                            () -> routes))
                .orElse(routes));
  }

  private boolean isOfMember(String origin) {
    return names().anyMatch(name -> name.equals(plain(host(origin))));
  }

  /** Whether the browser sent this request on behalf of another site. */
  static boolean isForeign(HttpRequest request) {
    String own = header(request, "Host").orElse("");
    return header(request, "Origin").filter(from -> !host(from).equals(own)).isPresent()
        || header(request, "Sec-Fetch-Site").filter(from -> !OWN.contains(from)).isPresent();
  }

  private static String host(String origin) {
    return origin.replaceFirst("^https?://", "");
  }

  /**
   * Detects DNS rebinding, in which another web site points its own domain name at this member's
   * address. The browser then sends a {@code Host} header that belongs to no member. Requests over
   * TLS are not checked, because the browser has already verified the host name against the
   * certificate.
   */
  boolean isDnsRebinding(HttpRequest request) {
    boolean browser = header(request, "Accept-Language").isPresent();
    String host = header(request, "Host").orElse("");
    return browser
        && Connection.of(request).tls().isEmpty()
        && !LOCAL_NAME.matcher(host.replaceFirst(":\\d+$", "")).matches()
        && names().noneMatch(plain(host)::equals);
  }

  /** Returns the members' known addresses. Operators can add one with {@code published-page}. */
  private Stream<String> names() {
    return members.memberList().members().stream()
        .flatMap(
            member ->
                Stream.of(
                    management.page(member),
                    "%s:%d".formatted(member.hostInAddress(), member.managementPort())))
        .map(CrossSiteProtection::plain);
  }

  /** Normalizes the three names of the loopback address to {@code localhost}. */
  private static String plain(String address) {
    return LOOPBACK.matcher(address.toLowerCase(Locale.ROOT)).replaceFirst("localhost");
  }

  private static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }
}
