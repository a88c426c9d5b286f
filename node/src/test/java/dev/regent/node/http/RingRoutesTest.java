package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RingRoutesTest {

  @Test
  void gossipRoutesReturn503WhileGossipIsDown() throws Exception {
    RingRoutes ring = new RingRoutes();
    try (Pages pages = Pages.open(ring.routes())) {
      assertThat(pages.get("/cluster/members").statusCode()).isEqualTo(503);

      ring.mount(path(segment("cluster").slash("members"), () -> complete("these")));
      assertThat(pages.get("/cluster/members").body()).isEqualTo("these");

      ring.unmount();
      assertThat(pages.get("/cluster/members").statusCode()).isEqualTo(503);
      assertThat(pages.get("/another").statusCode()).isEqualTo(404);
    }
  }
}
