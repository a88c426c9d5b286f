package dev.regent.protocol.messages;

/**
 * One setting of one member, for {@code regent config show}. The fields {@code source} and {@code
 * state} are strings, so that a later version of Regent can add values.
 *
 * @param setting the key below {@code regent}
 * @param value the configured value; empty if the setting is not set
 * @param source {@code cluster}, {@code file}, {@code environment}, {@code derived} or {@code
 *     default}
 * @param origin the file and line, the variable, or the setting from which the value is derived
 * @param overrides the value and the location of a line that the cluster setting overrides, or
 *     empty
 * @param state {@code in-force}, or why the member does not use the value
 * @param reason the value that the member uses instead, or an explanation; may be empty
 */
public record SettingValue(
    String member,
    String setting,
    String value,
    String source,
    String origin,
    String overrides,
    String state,
    String reason) {
  public static final String CLUSTER = "cluster";
  public static final String DERIVED = "derived";
  public static final String DEFAULT = "default";

  public static final String IN_FORCE = "in-force";

  /** The state of a cluster setting that the member has stored but could not apply. */
  public static final String NOT_APPLIED = "not-applied";

  /** Describes a setting that the member's configuration does not mention. */
  public static SettingValue notSet(String member, String setting) {
    return new SettingValue(member, setting, "", DEFAULT, "", "", IN_FORCE, "");
  }
}
