package dev.regent.node.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.node.runtime.ProcessStat;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated // It changes the CPU affinity of this JVM.
class ClientSchedulingTest {
  private static final int NICE_AFTER_NAME = 16;
  private static final int POLICY_AFTER_NAME = 38;

  @ParameterizedTest
  @CsvSource({
    "postgres: pg-1: app app 10.0.0.7(40112) SELECT, true",
    "postgres: app app [local] idle, true",
    "postgres: pg-1: parallel worker for PID 81, true",
    "postgres: pg-1: regent postgres [local] SELECT, false",
    "postgres: pg-1: walsender replicator 10.0.0.2(512) streaming, false",
    "postgres: pg-1: checkpointer, false",
    "postgres: site(1): checkpointer, false",
    "postgres: parallel worker: walwriter, false",
    "postgres: pg-1: startup recovering 000000020000000000000006, false"
  })
  void onlyTheProcessesOfClientsLosePriority(String title, boolean isLowered)
      throws IOException, InterruptedException {
    try (TitledProcess process = TitledProcess.start(title)) {
      List<String> pids = List.of(Long.toString(process.handle().pid()));
      ClientScheduling clients = new ClientScheduling(new ReservedCpu(0), 0);
      String nice = field(process, NICE_AFTER_NAME);

      for (int i = 1; i < ClientScheduling.UPDATES_UNTIL_TITLE; i++) {
        clients.update(pids, ClientNice.IDLE);
      }
      assertThat(field(process, POLICY_AFTER_NAME)).as("during the login").isEqualTo("0");
      clients.update(pids, ClientNice.INHERITED);
      assertThat(field(process, NICE_AFTER_NAME)).isEqualTo(nice);
      clients.update(pids, ClientNice.MAX);
      assertThat(field(process, NICE_AFTER_NAME)).isEqualTo(isLowered ? "19" : nice);
      assertThat(field(process, POLICY_AFTER_NAME)).isEqualTo("0");
      clients.update(pids, ClientNice.IDLE);
      assertThat(field(process, POLICY_AFTER_NAME)).isEqualTo(isLowered ? "5" : "0");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres -D data", "postgres: app app 10.0.0.7(4011) authentication"})
  void aPendingLoginGetsNice19ButNeverTheIdlePolicy(String title) throws Exception {
    try (TitledProcess process = TitledProcess.start(title)) {
      ClientScheduling clients = new ClientScheduling(new ReservedCpu(0), 0);

      for (int i = 0; i < 3 * ClientScheduling.UPDATES_UNTIL_TITLE; i++) {
        clients.update(List.of(Long.toString(process.handle().pid())), ClientNice.IDLE);
      }

      assertThat(field(process, NICE_AFTER_NAME)).isEqualTo("19");
      assertThat(field(process, POLICY_AFTER_NAME)).isEqualTo("0");
      assertThat(clients.pendingLogins()).isEqualTo(1);
    }
  }

  @Test
  void withACpuLimitAWalSenderSharesTheCpuThatClientsLeaveToTheNode() throws Exception {
    try (TitledProcess client = TitledProcess.start("postgres: app app 10.0.0.7(4011) SELECT");
        TitledProcess sender = TitledProcess.start("postgres: walsender replicator 10.0.0.2(512)");
        ReservedCpu reserved = new ReservedCpu(client.handle().pid())) {
      String clientPid = Long.toString(client.handle().pid());
      String senderPid = Long.toString(sender.handle().pid());
      BigInteger all = ReservedCpuTest.mask(clientPid);
      assumeThat(all.bitCount()).isGreaterThan(1);
      ClientScheduling clients = new ClientScheduling(reserved, 0);

      reserved.update(0.5, clients.pids());
      for (int i = 0; i < ClientScheduling.UPDATES_UNTIL_TITLE; i++) {
        clients.update(List.of(clientPid, senderPid), ClientNice.MAX);
      }
      reserved.bindNode(true, clients.spared());

      BigInteger ofNode = ReservedCpuTest.mask("thread-self");
      assertThat(ofNode.bitCount()).isEqualTo(1);
      assertThat(ReservedCpuTest.mask(senderPid)).isEqualTo(ofNode);
      assertThat(ReservedCpuTest.mask(clientPid)).isEqualTo(all.andNot(ofNode));
    }
  }

  @Test
  void onlyBusyClientsCountAsRunnable() throws Exception {
    String title = "postgres: app app 10.0.0.7(4011) SELECT";
    Process busy =
        new ProcessBuilder("bash", "-c", "exec -a \"$0\" sh -c 'echo; while :; do :; done'", title)
            .start();
    try (TitledProcess idle = TitledProcess.start(title)) {
      assertThat(busy.getInputStream().read()).isEqualTo('\n');
      ClientScheduling clients = new ClientScheduling(new ReservedCpu(0), 0);
      assertThat(clients.runnable()).isZero();

      for (int i = 0; i < ClientScheduling.UPDATES_UNTIL_TITLE; i++) {
        clients.update(List.of("" + busy.pid(), "" + idle.handle().pid()), 17);
      }

      assertThat(clients.runnable()).isEqualTo(1);
      assertThat(ProcessStat.of(busy.pid()).nice()).isEqualTo(17);
    } finally {
      busy.destroyForcibly();
    }
  }

  private static String field(TitledProcess process, int index) throws IOException {
    String stat = Files.readString(Path.of("/proc/" + process.handle().pid() + "/stat"));
    return stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1)[index];
  }
}
