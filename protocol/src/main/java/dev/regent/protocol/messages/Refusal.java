package dev.regent.protocol.messages;

/** Why a member refused a request. */
public enum Refusal {
  /** The sender belongs to another cluster, or is not a member. */
  STRANGER("the sender belongs to another cluster or is not a member"),
  /** The witness has lost its record, and must first ask the other members. */
  NO_RECORD("this witness lost its record and has not yet heard from every other member"),
  /** The witness has just restarted, and a lease that it granted earlier may still be running. */
  JUST_STARTED("this witness has just started and withholds its vote for one lease"),
  /** The witness received a heartbeat from the primary within the lease. */
  REACHES_PRIMARY("this witness reaches the primary"),
  /** The witness has promised a higher epoch, or has voted for another candidate in this epoch. */
  PROMISED("this witness has promised a higher epoch, or has voted for another candidate"),
  /** The witness has a newer cluster state. */
  OUTDATED("this witness has a newer cluster state"),
  /** The primary of this epoch has resigned. */
  RESIGNED("the primary of this epoch resigned"),
  /** The member cannot execute the request at the moment. */
  UNABLE("this member cannot execute the request now");

  private final String sentence;

  Refusal(String sentence) {
    this.sentence = sentence;
  }

  /** Returns the reason as text for log messages. */
  public String sentence() {
    return sentence;
  }
}
