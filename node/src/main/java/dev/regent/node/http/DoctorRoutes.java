package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import dev.regent.node.api.JsonResponse;
import dev.regent.node.observation.doctor.Examination;
import dev.regent.node.observation.doctor.Report;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** {@code GET /regent/doctor}: this member's {@link Report}, for {@code regent doctor}. */
public final class DoctorRoutes {

  private final Supplier<Report> blank;
  private final Examination examination;

  /**
   * Creates the route, which runs the examination's checks on request.
   *
   * @param blank supplies this member's report without findings; the route adds the findings
   */
  public DoctorRoutes(Supplier<Report> blank, Examination examination) {
    this.blank = blank;
    this.examination = examination;
  }

  public Route routes() {
    return path(
        segment("regent").slash("doctor"),
        () ->
            get(
                () ->
                    onSuccess(
                        examination.findings(),
                        findings -> JsonResponse.of(StatusCodes.OK, blank.get().with(findings)))));
  }
}
