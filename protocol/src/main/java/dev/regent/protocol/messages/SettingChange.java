package dev.regent.protocol.messages;

import dev.regent.protocol.values.MemberId;

/**
 * The result for one setting after a member has reloaded its configuration.
 *
 * @param setting its key below {@code regent}; empty if the result concerns the whole file
 * @param value the new value in the file; empty if the setting was removed
 * @param reason an explanation; may be empty
 */
public record SettingChange(
    MemberId member, String setting, String value, Result result, String reason) {

  /** Whether the new value is used. */
  public enum Result {
    IN_FORCE,
    /** The value takes effect automatically when the other members are ready. */
    WAITS,
    NEEDS_POSTGRES_RESTART,
    NEEDS_NODE_RESTART,
    /** The value was rejected, and the previous one stays in effect. */
    REFUSED,
    /** The environment, a cluster setting or Regent overrides the value in the file. */
    OVERRIDDEN,
    /** Another member's file has a different value. */
    DIFFERS
  }
}
