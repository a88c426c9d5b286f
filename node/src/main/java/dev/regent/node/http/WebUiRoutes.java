package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.getFromResource;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathSingleSlash;
import static org.apache.pekko.http.javadsl.server.Directives.reject;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeaders;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.settings.NodeSettings.Management;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves the web UI at {@code /} to clients that accept HTML, and its files under {@code /page}.
 * Load balancers get the health check at {@code /} instead.
 */
public record WebUiRoutes(Management management, CurrentMembers members) {
  private static final String OWN = "page/";
  private static final String FILE = "[a-z]+\\.(js|css|svg)";
  private static final String UPLOT = "META-INF/resources/webjars/uplot/1.6.30/dist/";
  private static final ContentType HTML = ContentTypes.TEXT_HTML_UTF8;
  private static final ContentType SCRIPT = ContentTypes.parse("text/javascript; charset=utf-8");
  private static final ContentType STYLE = ContentTypes.parse("text/css; charset=utf-8");

  private static final Map<String, String> LIBRARY =
      Map.of("uplot.js", UPLOT + "uPlot.iife.min.js", "uplot.css", UPLOT + "uPlot.min.css");

  public Route routes() {
    return concat(
        pathSingleSlash(
            () ->
                get(
                    () ->
                        optionalHeaderValueByName(
                            "Accept",
                            accept ->
                                accept.filter(types -> types.contains("text/html")).isPresent()
                                    ? secured(getFromResource(OWN + "index.html", HTML))
                                    : reject()))),
        path(
            segment("page").slash(segment()),
            name -> name.matches(FILE) ? get(() -> secured(file(name))) : reject()));
  }

  private static Route file(String name) {
    return getFromResource(
        LIBRARY.getOrDefault(name, OWN + name),
        name.endsWith(".js")
            ? SCRIPT
            : name.endsWith(".css") ? STYLE : ContentTypes.parse("image/svg+xml"));
  }

  /** Adds headers that restrict the web UI to its own scripts and to connections to members. */
  private Route secured(Route inner) {
    // List this member too. 'self' covers only the name in the browser's URL, which may differ from
    // this member's address in the member list.
    String all =
        members.memberList().members().stream()
            .map(management::page)
            .collect(Collectors.joining(" "));
    List<HttpHeader> headers =
        List.of(
            RawHeader.create(
                "Content-Security-Policy",
                "default-src 'self'; connect-src 'self' "
                    + all
                    + "; frame-ancestors 'none'; base-uri 'none'; form-action 'none'"),
            RawHeader.create("X-Content-Type-Options", "nosniff"),
            RawHeader.create("Referrer-Policy", "no-referrer"),
            RawHeader.create("Cache-Control", "no-store"),
            RawHeader.create("Vary", "Accept"));
    return respondWithHeaders(headers, () -> inner);
  }
}
