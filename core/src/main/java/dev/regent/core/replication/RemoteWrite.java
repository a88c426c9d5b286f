package dev.regent.core.replication;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.MemberId;
import java.util.Collection;
import java.util.List;

/**
 * Decides when a primary may begin to use {@code synchronous_commit = remote_write} (S4). At that
 * level a standby confirms WAL that is only in memory, and a reboot can lose that WAL. Every
 * standby must therefore first write a marker file, which ensures that it no longer counts as in
 * sync after a reboot. Until then, commits use the level {@code on}.
 *
 * <p>A standby that connects later need not be asked. It reads the level from the primary's
 * PostgreSQL, and writes the marker on its own.
 *
 * @param unready the standbys that have not yet answered that they have written the marker, sorted
 */
public record RemoteWrite(List<MemberId> unready) {
  public RemoteWrite {
    unready = List.copyOf(unready);
  }

  /** Begins a round of requests. Only the data members in the primary's site confirm commits. */
  public static RemoteWrite begin(Collection<MemberId> otherData, Collection<MemberId> inSite) {
    return new RemoteWrite(otherData.stream().filter(inSite::contains).sorted().toList());
  }

  /** Counts an answer to {@code ConfirmFromMemory}. */
  public RemoteWrite answered(MemberId standby, Answer answer) {
    return answer instanceof Answer.ConfirmsFromMemory
        ? new RemoteWrite(unready.stream().filter(it -> !it.equals(standby)).toList())
        : this;
  }

  public boolean isSafe() {
    return unready.isEmpty();
  }
}
