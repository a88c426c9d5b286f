package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuContentionTest {
  private static final int FLOOD = 200;
  private static final String SESSION = "postgres: app app 10.0.0.7(4011) idle";

  @ParameterizedTest
  @CsvSource({
    "10, 3000, /usr/lib/postgresql/17/bin/postgres -D data, true",
    "10, 3000, postgres: app app 10.0.0.7(4012) authentication, true",
    "1000, 200, /usr/lib/postgresql/17/bin/postgres -D data, true",
    "1000, 50, /usr/lib/postgresql/17/bin/postgres -D data, false",
    "10, 150, /usr/lib/postgresql/17/bin/postgres -D data, false",
    "10, 3000, postgres: app app 10.0.0.7(4012) SELECT, false"
  })
  void onlyHundredsOfConnectionsWithoutALoginAreAStorm(
      int sessions, int newer, String title, boolean isStorm) {
    List<String> titles = new ArrayList<>(Collections.nCopies(sessions, SESSION));
    titles.addAll(Collections.nCopies(newer, title));

    assertThat(CpuContention.isConnectionStorm(titles, FLOOD, Optional::of)).isEqualTo(isStorm);
  }
}
