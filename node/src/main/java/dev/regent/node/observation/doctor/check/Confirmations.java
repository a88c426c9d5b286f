package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Checks that there are enough standbys for the configured number of confirmations.
 *
 * @param setting the current value of {@code regent.replication.confirmations}
 */
public record Confirmations(IntSupplier setting, CurrentMembers members) implements Check {
  @Override
  public List<Finding> findings() {
    int wanted = setting.getAsInt();
    List<Member> here =
        members.inMySite().members().stream().filter(member -> member.role() == Role.DATA).toList();
    // One of these members is the primary.
    long standbys = here.stream().filter(Member::promotable).count() - 1;
    // Do not warn in a site with only one data member. That member is a remote standby, and the
    // setting is meant for the primary's site.
    boolean isCopy = here.size() == 1;
    return wanted <= standbys || isCopy
        ? List.of()
        : List.of(
            Finding.warning(
                ProblemCode.TOO_MANY_CONFIRMATIONS,
                "replication.confirmations = %d, but the number of standbys that can confirm a commit is %d"
                    .formatted(wanted, standbys),
                "lower replication.confirmations in application.conf, or add a standby (regent add)"));
  }
}
