package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Migrates one layout of Patroni to Regent and back under load, with a failover in between. Every
 * difference in the {@link Observations} must have been announced.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class LayoutCases {
  static final String SETUP = "regent setup --from-patroni --arbiter arbiter=10.0.7.3";

  private static final String REMAINING = "After a return to Patroni";
  private static final Pattern STEP = Pattern.compile("(?m)^  (?:here|on (\\S+),).*?: (.*)");
  private static final Pattern FIX = Pattern.compile("patronictl .*edit-config.*");

  final MachineCluster cluster = new MachineCluster();
  private Observations original;
  private RunningWriter everywhere;
  private String dryRun = "";

  /** Starts the machines and Patroni, which archives its WAL with {@link OwnBackups#ARCHIVE}. */
  abstract void startPatroni() throws IOException;

  @BeforeAll
  void begin() throws IOException {
    startPatroni();
    OwnBackups.configure(FIRST, SECOND);
    FIRST.type(Observations.BACKREST + "stanza-create");
    PatroniMachines.keepPassword();
    everywhere = PatroniMachines.onEveryServer();
    original = observe();
  }

  @AfterEach
  void saveLogs() throws IOException {
    for (Machine each : Machine.running(PatroniMachines.DATA).toList()) {
      String name = "%s-%s.log".formatted(getClass().getSimpleName(), each.name());
      Files.writeString(
          Output.file("logs", name), dryRun + each.tryToType("journalctl --no-pager").output());
    }
  }

  @AfterAll
  void end() {
    Machine.removeAll();
  }

  private Observations observe() {
    // Patroni restarts a replica to copy a permanent logical slot.
    String hasSlot =
        "cd /; runuser -u postgres -- psql -XAtc 'table pg_replication_slots' | grep -q ^feed";
    cluster.await.until(
        "Patroni's replica has the leader's slot",
        TIMEOUT,
        () ->
            !FIRST
                    .tryToType("systemctl is-active patroni && { %s; }".formatted(hasSlot))
                    .succeeded()
                || SECOND.tryToType(hasSlot).succeeded());
    return Observations.of(FIRST, SECOND).withPatronisInterfaces(FIRST, SECOND);
  }

  @Test
  @Order(10)
  void thePrintedCommandsMigrateTheCluster() {
    dryRun = FIRST.type(SETUP + " --dry-run --accept-changes");
    Matcher step = STEP.matcher(FIRST.type(SETUP + " --accept-changes"));
    FIRST.type("scp regent/pg-2.bundle pg-2:; scp regent/arbiter.bundle arbiter:");
    while (step.find()) {
      (step.group(1) == null ? FIRST : MachineCluster.named(step.group(1))).type(step.group(2));
    }

    cluster.awaitRedundant();
    OwnBackups.configure(FIRST, SECOND);
    assertThat(SECOND.type("journalctl --unit=regent"))
        .contains("without a clone")
        .doesNotContain("cloning");
  }

  @Test
  @Order(20)
  void afterAFailoverOnlyWhatTheDryRunHasNamedIsDifferent() {
    FIRST.type(Observations.BACKREST + "check");
    FIRST.kill();
    cluster.await.until(
        "pg-2 is the primary", TIMEOUT, () -> cluster.status().serves(SECOND.name()));
    FIRST.start();
    MachineCluster.awaitBoot(FIRST);
    cluster.makePrimary(FIRST, SECOND);

    String announced = dryRun.substring(0, dryRun.indexOf(REMAINING));
    assertThat(observe().unannouncedSince(original, announced)).isEmpty();
  }

  @Test
  @Order(30)
  void theReturnKeepsTheClientsSlotsAndChangesOnlyWhatWasNamed() {
    FIRST.sql("select pg_create_physical_replication_slot('walbox', true)");
    FIRST.type("regent config set timing.witness-gone-after 7m");
    ARBITER.type("regent setup --to-patroni");
    String rejection = FIRST.tryToType("regent setup --to-patroni 2>&1").output();
    assertThat(rejection).contains("would drop the slots");
    FIX.matcher(rejection).results().forEach(fix -> FIRST.type(fix.group()));

    String output = FIRST.type("regent setup --to-patroni --accept-changes");
    assertThat(SECOND.type("regent config show timing.witness-gone-after")).contains("= 7m");
    SECOND.type("regent setup --to-patroni --accept-changes");
    SECOND.type(output.replaceFirst("(?s).*has returned, run: ([^\n]*).*", "$1 --wait"));
    PatroniMachines.awaitReplica(FIRST, SECOND);
    OwnBackups.configure(FIRST, SECOND);

    assertThat(output).contains("Withdrawing the votes");
    assertThat(FIRST.sql("select slot_name from pg_replication_slots")).contains("walbox");
    assertThat(SECOND.sql("select count(*) from pg_replication_slots where synced")).isEqualTo("0");
    String announced = rejection + dryRun.substring(dryRun.indexOf(REMAINING));
    assertThat(observe().unannouncedSince(original, announced)).isEmpty();
  }

  @Test
  @Order(40)
  void noRowIsLostAndTheFirstBackupCanBeRestored() {
    everywhere.finish().assertNothingLost();
    OwnBackups.assertRestorable(FIRST);
  }
}
