package dev.regent.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;

/**
 * A limit that only an idle machine can keep, so it applies only with {@code -Dtests.limits=true}.
 * A limit on which safety depends is an ordinary assertion instead.
 */
public final class SpeedLimit {
  private SpeedLimit() {}

  public static boolean isEnforced() {
    return Boolean.getBoolean("tests.limits");
  }

  /** The calling test must be {@link Timed}, or no area enforces its limit. */
  public static void check(String what, Duration time, Duration limit) {
    if (isEnforced()) {
      assertThat(time).as(what).isLessThan(limit);
    }
  }
}
