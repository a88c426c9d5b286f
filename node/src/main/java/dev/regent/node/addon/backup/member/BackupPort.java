package dev.regent.node.addon.backup.member;

import dev.regent.node.api.Check;
import dev.regent.node.api.MemberContext;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Member;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Checks that this member reaches the pgBackRest servers that it needs, now or after a failover.
 */
record BackupPort(MemberContext member, Supplier<List<Member>> servers, IntSupplier port)
    implements Check {
  @Override
  public List<Finding> findings() {
    return member.checkPort(servers.get(), port.getAsInt());
  }
}
