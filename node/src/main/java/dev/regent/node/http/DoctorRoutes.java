package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.regent.node.api.Endpoints;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.observation.doctor.Examination;
import dev.regent.node.observation.doctor.Report;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code GET /regent/doctor}: this member's {@link Report}, for {@code regent doctor}.
 *
 * @param blank supplies this member's report without findings; the route adds the findings
 */
public record DoctorRoutes(Supplier<Report> blank, Examination examination) {
  public Route routes() {
    return Endpoints.get(
        "doctor",
        () ->
            onSuccess(
                examination.findings(),
                findings -> JsonResponse.of(StatusCodes.OK, blank.get().with(findings))));
  }
}
