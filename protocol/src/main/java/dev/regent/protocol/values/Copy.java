package dev.regent.protocol.values;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One data directory of a member, identified by a random id (S4). The id changes with each initdb,
 * clone, rewind or restore. Under {@code remote_write}, a standby's id also changes with each
 * reboot. A member that gets a new directory keeps its name, but has a new copy.
 */
public record Copy(MemberId member, String id) implements Comparable<Copy> {
  private static final Pattern ALLOWED = Pattern.compile("[0-9a-f]{16}");

  /** Rejects ids that are not 16 hexadecimal digits. */
  public Copy {
    if (!ALLOWED.matcher(id).matches()) {
      throw new IllegalArgumentException("copy id \"" + id + "\": 16 hexadecimal digits expected");
    }
  }

  /**
   * Returns the {@code application_name} that a standby with this data directory uses for
   * streaming. The name includes the copy id, so that a new clone does not match {@code
   * synchronous_standby_names} until it is added there (S4, S7).
   */
  public String applicationName() {
    return member.name() + "_" + id;
  }

  /** Returns the member's copy that streams under this {@code application_name}, if any. */
  public static Optional<Copy> named(String applicationName, MemberId member) {
    String prefix = member.name() + "_";
    return Optional.of(applicationName)
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .filter(ALLOWED.asMatchPredicate())
        .map(id -> new Copy(member, id));
  }

  @Override
  public int compareTo(Copy other) {
    int byMember = member.compareTo(other.member);
    return byMember == 0 ? id.compareTo(other.id) : byMember;
  }

  @Override
  public String toString() {
    return applicationName();
  }
}
