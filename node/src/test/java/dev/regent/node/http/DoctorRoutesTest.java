package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.doctor.Examination;
import dev.regent.node.observation.doctor.Report;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DoctorRoutesTest {
  @Test
  void theRouteReturnsThisMembersFindings() throws Exception {
    Report blank =
        new Report("pg-1", 0, "17.9", Map.of("regent.timing.lease", "3f"), Map.of(), List.of());
    Examination examination =
        new Examination(
            List.of(
                () ->
                    List.of(
                        Finding.warning(ProblemCode.SETTINGS_REJECTED, "it is wrong", "mend it"))));

    try (Pages pages = Pages.open(new DoctorRoutes(() -> blank, examination).routes())) {
      long begin = System.currentTimeMillis();
      Report told = PlainJson.mapper().readValue(pages.get("/regent/doctor").body(), Report.class);

      assertThat(told.clockMillis()).isBetween(begin, System.currentTimeMillis());
      assertThat(told.findings())
          .containsExactly(
              Finding.warning(ProblemCode.SETTINGS_REJECTED, "it is wrong", "mend it")
                  .on(List.of("pg-1")));
      assertThat(told.settings()).isEqualTo(blank.settings());
    }
  }
}
