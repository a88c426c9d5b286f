package dev.regent.node.settings;

/** The settings that this node currently uses. {@code regent reload} changes some of them. */
public final class SettingsInForce {
  private volatile WrittenSettings now;

  /** Starts with the settings that the node read at startup. */
  public SettingsInForce(WrittenSettings now) {
    this.now = now;
  }

  public WrittenSettings now() {
    return now;
  }

  /** Whether the certificate with this name is listed in {@code management.former-operators}. */
  public boolean isFormerOperator(String name) {
    // The value is a JSON array of strings.
    return now.value("management.former-operators").contains('"' + name + '"');
  }

  public void replaceBy(WrittenSettings next) {
    now = next;
  }
}
