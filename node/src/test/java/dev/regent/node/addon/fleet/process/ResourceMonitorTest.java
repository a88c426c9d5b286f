package dev.regent.node.addon.fleet.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.fleet.process.Resource.Use;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResourceMonitorTest {
  @Test
  void anArbiterWarnsBeforeItIsFull() {
    Map<Resource, Use> uses =
        Map.of(
            Resource.TIME, new Use(248, 1000),
            Resource.HEAP, new Use(108, 1000),
            Resource.FILES, new Use(1260, 100_000));
    assertThat(ResourceMonitor.excess(uses)).isEmpty();
    // The 30 clusters use 8 thousandths each, and the limit is 600.
    assertThat(Resource.capacity(uses, 30)).isEqualTo(new Resource.Capacity(44, Resource.TIME));
    Map<Resource, Double> limits = new EnumMap<>(Resource.class);
    uses.forEach((resource, use) -> limits.put(resource, use.all()));
    assertThat(Resource.atMost(limits)).isEqualTo(new Resource.Capacity(1111, Resource.HEAP));

    for (Resource each : Resource.values()) {
      assertThat(ResourceMonitor.excess(Map.of(each, new Use(91, 100))))
          .hasValueSatisfying(it -> assertThat(it).contains(each.label()));
    }
  }
}
