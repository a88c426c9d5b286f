package dev.regent.node.addon.pooler.polling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Change;
import dev.regent.node.api.MemberContext;
import dev.regent.node.http.Pages;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import java.lang.reflect.Proxy;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class PoolerRoutesTest {
  private volatile boolean admits = true;
  private final List<String> seen = new CopyOnWriteArrayList<>();

  private final List<Change> history = new CopyOnWriteArrayList<>();

  private MemberContext member() {
    NodeSettings settings = Statuses.settings(17626);
    return (MemberContext)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {MemberContext.class},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "admitsPoolers" -> admits;
                  case "isUpgrading" -> !admits;
                  case "reportPooler" -> seen.add(arguments[0] + " " + arguments[1]);
                  case "record" -> history.add((Change) arguments[0]);
                  case "me" -> Optional.of(settings.me());
                  case "memberList" -> settings.memberList();
                  case "timing" -> settings.timing();
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  @Test
  void aPoolerLearnsWhetherToPauseAndReportsWhetherItHas() throws Exception {
    PoolerRoutes routes = new PoolerRoutes(member(), new KnownPoolers(() -> true, Duration.ZERO));
    try (Pages pages = Pages.open(routes.routes())) {
      HttpResponse<String> answer = pages.get("/pooler?name=web-1");
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.headers().map())
          .doesNotContainKey("regent-upgrade")
          .containsEntry("regent-lease", List.of("900"))
          .containsEntry("regent-hold", List.of("10000"))
          .containsEntry("regent-member", List.of("127.0.0.1:5432:17626"))
          .containsEntry("regent-members", List.of("127.0.0.1:5432:17626, 127.0.0.2:5432:7626"));
      assertThat(pages.get("/pooler?name=web-1&paused=no").statusCode()).isEqualTo(200);
      assertThat(pages.get("/pooler?name=web-1&paused=yes").statusCode()).isEqualTo(200);
      assertThat(seen).as("an admitted pooler is about to resume").containsOnly("web-1 false");
      admits = false;
      assertThat(pages.get("/pooler?name=web-1&paused=yes").statusCode()).isEqualTo(503);
      assertThat(pages.get("/pooler").headers().map()).containsKey("regent-upgrade");
      assertThat(pages.get("/pooler?name=%0a").statusCode()).isEqualTo(503);
    }
    assertThat(seen).first().isEqualTo("web-1 false");
    assertThat(seen).last().isEqualTo("web-1 true");
    assertThat(seen).allMatch(report -> report.startsWith("web-1 "));
  }

  @Test
  void theFailoverLogicLearnsOfALimitedNumberOfPoolers() {
    PoolerRoutes routes = new PoolerRoutes(member(), new KnownPoolers(() -> true, Duration.ZERO));

    for (int pooler = 0; pooler < 1000; pooler++) {
      routes.report("web-" + pooler, false);
    }
    routes.report("web-0", true);

    assertThat(seen).hasSize(PoolerRoutes.MAX_REPORTED + 1).endsWith("web-0 true");
  }

  @Test
  void aReplacedEditEntersTheHistoryOnceAndUntrustedClientsCannotFillIt() throws Exception {
    PoolerRoutes routes = new PoolerRoutes(member(), new KnownPoolers(() -> true, Duration.ZERO));
    String poll = "/pooler?name=web-1&address=web:6432&kept=";
    try (Pages pages = Pages.open(routes.routes())) {
      for (String kept : List.of("", "a.edited-1", "a.edited-1,b.edited-1", "run+this%0a")) {
        pages.get(poll + kept);
      }
      assertThat(history)
          .extracting(it -> it.facts().get("copy"))
          .containsExactly("a.edited-1", "b.edited-1");

      for (int number = 0; number < ReplacedEdits.MAX_ENTRIES; number++) {
        pages.get(poll + number);
      }
      assertThat(history).hasSize(ReplacedEdits.MAX_ENTRIES);
    }
  }
}
