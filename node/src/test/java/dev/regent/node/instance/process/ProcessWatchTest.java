package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessWatchTest {
  @ParameterizedTest
  @CsvSource({
    "postgres: main: walreceiver streaming 0/3000000, true",
    "postgres: main: autovacuum worker x: walreceiver streaming FF/0, false",
    "postgres: main: app x: walreceiver 10.0.0.1(5000) idle, false"
  })
  void aNameThatAClientHasChosenDoesNotMakeAProcessTheWalReceiver(String title, boolean isReceiver)
      throws Exception {
    Process process = new ProcessBuilder("bash", "-c", "exec -a \"$0\" cat", title).start();
    try {
      // The echo shows that the shell has been replaced.
      process.getOutputStream().write('x');
      process.getOutputStream().flush();
      assertThat(process.getInputStream().read()).isEqualTo('x');
      assertThat(new ProcessWatch(Stream::empty, "walreceiver").isTitled(process.toHandle()))
          .isEqualTo(isReceiver);
    } finally {
      process.destroy();
    }
  }
}
