package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.testing.cluster.RunningWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Compares, every half second, what each member reports about the primary with whether the writer
 * can write.
 */
final class TruthWatch {
  private static final long PERIOD_MILLIS = 500;

  /**
   * The tolerance in samples, because the status and the writer's progress may each be half a
   * second old.
   */
  private static final int AROUND = 3;

  private record Look(long acknowledged, long epoch, Map<String, String> output) {}

  private final MemberClient<ClusterStatus> client = MemberClient.forStatus(Duration.ofSeconds(2));
  private final List<Look> looks = new ArrayList<>();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().daemon().name("truth").unstarted(task));
  private final Cluster cluster;
  private final RunningWriter writer;

  private TruthWatch(Cluster cluster, RunningWriter writer) {
    this.cluster = cluster;
    this.writer = writer;
  }

  static TruthWatch of(Cluster cluster, RunningWriter writer) {
    TruthWatch watch = new TruthWatch(cluster, writer);
    // At a fixed rate, the samples that a frozen member has delayed would be taken all at once.
    var unused =
        watch.thread.scheduleWithFixedDelay(watch::look, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    return watch;
  }

  private void look() {
    Map<String, String> output = new TreeMap<>();
    long epoch = 0;
    for (Member member : cluster.members()) {
      if (member.runs()
          && client.ask(member.managementAddress()).join()
              instanceof Answer.Received<ClusterStatus>(String text, ClusterStatus status)) {
        output.put(member.name(), status.summary().getFirst().text());
        epoch = Math.max(epoch, status.recordedEpoch());
      }
    }
    looks.add(new Look(writer.acknowledged(), epoch, output));
  }

  /** Stops watching, and fails if a member reported the primary's availability wrongly. */
  void toldAllAlong() throws InterruptedException {
    thread.shutdown();
    assertThat(thread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    List<String> lies = new ArrayList<>();
    for (int at = AROUND; at < looks.size() - AROUND; at++) {
      // A failover can fit between two samples, so that the count shows no pause.
      boolean written =
          looks.get(at - AROUND).epoch() == looks.get(at + AROUND).epoch()
              && IntStream.range(at - AROUND, at + AROUND).allMatch(this::wroteAfter);
      boolean stopped = IntStream.range(at - AROUND, at + AROUND).noneMatch(this::wroteAfter);
      for (Map.Entry<String, String> output : looks.get(at).output().entrySet()) {
        boolean served = output.getValue().endsWith(", accepts clients");
        boolean none = output.getValue().startsWith("no member accepts clients");
        if ((stopped && served) || (written && none)) {
          lies.add("look %d of %d, %s".formatted(at, looks.size(), output));
        }
      }
    }
    assertThat(lies).as("said of %s", looks).isEmpty();
  }

  private boolean wroteAfter(int look) {
    return looks.get(look + 1).acknowledged() > looks.get(look).acknowledged();
  }
}
