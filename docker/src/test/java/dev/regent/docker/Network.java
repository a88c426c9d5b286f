package dev.regent.docker;

import java.time.Duration;
import java.time.Instant;

/** The links between members, cut by a separate firewall table in a member's container. */
public record Network(Profile profile) {
  /**
   * Drops all packets between these members. Clients have other addresses and still reach them.
   *
   * @return the time of the cut
   */
  public Instant cut(Member one, Member... others) {
    StringBuilder rules =
        new StringBuilder(
            """
            add table inet chaos
            add chain inet chaos arriving { type filter hook input priority -300; }
            add chain inet chaos leaving { type filter hook output priority -300; }
            """);
    for (Member other : others) {
      rules.append("add rule inet chaos arriving ip saddr %s drop%n".formatted(other.address()));
      rules.append("add rule inet chaos leaving ip daddr %s drop%n".formatted(other.address()));
    }
    return Compose.nft(one, rules.toString());
  }

  /**
   * Cuts a member off from all others.
   *
   * @return the time of the cut
   */
  public Instant isolate(Member member) {
    return cut(
        member, profile.members().stream().filter(other -> other != member).toArray(Member[]::new));
  }

  /** Drops a member's gossip, both ways, and nothing else. */
  void cutGossip(Member member) {
    Compose.nft(
        member,
        """
        add table inet chaos
        add chain inet chaos arriving { type filter hook input priority -300; }
        add chain inet chaos leaving { type filter hook output priority -300; }
        add rule inet chaos arriving tcp dport 7356 drop
        add rule inet chaos leaving tcp dport 7356 drop
        """);
  }

  /**
   * Sets the round-trip time and the packet loss between any two members of {@link Profile#ZONES}.
   * A packet passes the links of both its sender and its receiver, with 25 % jitter on each.
   */
  void separate(Duration roundTrip, double loss) {
    String link = "%s 0.25 %s".formatted(roundTrip.toNanos() / 4e9, loss / 2);
    for (Member member : profile.members()) {
      String line = Compose.container("line-" + member.service());
      Program.docker("exec", line, "sh", "-ec", "echo %s >/tmp/link; kill -HUP 1".formatted(link));
    }
  }

  /** Removes all cuts of a member. */
  public void heal(Member member) {
    Compose.nft(member, "add table inet chaos\ndelete table inet chaos");
  }
}
