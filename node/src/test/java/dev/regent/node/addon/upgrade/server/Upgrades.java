package dev.regent.node.addon.upgrade.server;

import dev.regent.node.instance.TestMember;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/** The steps that the upgrade tests share. */
final class Upgrades {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Upgrades() {}

  /** Upgrades a primary without a standby, and promotes the new version. */
  static void upgrade(TestMember member, int version) {
    member.ask("prepare", member.postgres.directory().prepareUpgrade(version));
    member.ask("drain", member.postgres.directory().drainConsumers());
    complete(member, version);
  }

  /** Runs the steps that follow the preparation and the drain. */
  static void complete(TestMember member, int version) {
    member.ask("stop", member.postgres.server().stop());
    member.ask("upgrade", member.postgres.directory().upgrade(version));
    member.ask("use", member.postgres.directory().useUpgraded());
    member.ask("start", member.postgres.server().start());
    member.ask("list", member.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
    member.promote(new Epoch(2));
    member.postgres.server().admitInside(true);
  }

  /** Runs the upgrade check, and returns the problems that would prevent the upgrade. */
  static List<String> obstacles(TestMember member, int version, boolean rehearse) {
    return new UpgradeCheck(() -> member.settings, member.postgres.context().sessions())
        .run(version, rehearse, step -> {}).findings().stream()
            .filter(finding -> finding.tone() == Tone.BAD)
            .map(Finding::problem)
            .toList();
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    new Await(Duration.ofMillis(10)).until(what, TIMEOUT, condition);
  }
}
