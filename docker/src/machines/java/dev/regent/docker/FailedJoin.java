package dev.regent.docker;

import static dev.regent.docker.MachineCluster.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** Makes the first member's join fail after setup has stopped its database. */
final class FailedJoin {
  /** Prints the files, units and rules that a join changes. The argument is the data directory. */
  private static final String STATE =
      """
      { find /etc -type f -exec md5sum {} + ; md5sum %1$s/*.conf
        find /etc -printf '%%p %%m %%u %%l\\n'
        find /var/lib /var/lib/postgresql %1$s %1$s/.. -maxdepth 1 -printf '%%p %%m %%u %%l\\n'
        systemctl list-units --all --plain --state=active,failed 'postgres*' 'regent*'
        nft list tables
      } | sort""";

  private static final String BREAK_UNIT =
      """
      mkdir -p /run/systemd/system/regent.service.d
      printf '[Service]\\nExecStartPre=/bin/false\\n' >/run/systemd/system/regent.service.d/fail.conf
      systemctl daemon-reload""";

  private FailedJoin() {}

  static void leavesTheMachineAsItWas(String data) {
    FIRST.type(BREAK_UNIT);
    List<String> before = FIRST.type(STATE.formatted(data)).lines().toList();

    Program.Result join = FIRST.tryToType(MachineCluster.JOIN_FIRST);
    List<String> after = FIRST.type(STATE.formatted(data)).lines().toList();
    FIRST.type("rm -r /run/systemd/system/regent.service.d; systemctl daemon-reload");

    assertThat(join.errors()).contains("the unit regent did not start");
    assertThat(join.output())
        .contains("is running again", "have been undone")
        .doesNotContain("failed to start", "read-only");
    assertThat(after).containsExactlyInAnyOrderElementsOf(before);
    assertThat(FIRST.sql("select pg_is_in_recovery()")).isEqualTo("f");
  }
}
