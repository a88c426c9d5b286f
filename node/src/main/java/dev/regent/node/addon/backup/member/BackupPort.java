package dev.regent.node.addon.backup.member;

import dev.regent.node.observation.doctor.Check;
import dev.regent.node.observation.doctor.check.Ports;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Member;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Checks that this member reaches the pgBackRest servers that it needs, now or after a failover.
 */
record BackupPort(Supplier<List<Member>> servers, IntSupplier port) implements Check {
  @Override
  public List<Finding> findings() {
    return Ports.blocked(servers.get(), port.getAsInt());
  }
}
