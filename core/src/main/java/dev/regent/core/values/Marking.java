package dev.regent.core.values;

/**
 * How a data member's own connections to PostgreSQL are told from those of clients (S10).
 *
 * @param marksConnections whether the member marks them. Otherwise the other members' fences must
 *     admit its whole machine
 * @param needsReservedPorts whether its fence recognizes members only by a source port from 512 to
 *     1023, as in Regent 0.4.0
 */
public record Marking(boolean marksConnections, boolean needsReservedPorts) {
  /** The marking of a member with the nftables fence of this version. */
  public static final Marking USUAL = new Marking(true, false);
}
