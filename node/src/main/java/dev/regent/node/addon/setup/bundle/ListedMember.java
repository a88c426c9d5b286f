package dev.regent.node.addon.setup.bundle;

import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.protocol.values.MemberId;

/** A member as the operator names it. The file {@code members} has one line for each. */
public record ListedMember(String role, String name, String host) {
  public static final String DATA = "data";
  public static final String ARBITER = "arbiter";

  /** Parses {@code NAME=HOST}. */
  public static ListedMember parse(String role, String text) {
    if (!role.equals(DATA) && !role.equals(ARBITER)) {
      throw new SetupException("'%s' is not a role: use data or arbiter", role);
    }
    if (!text.matches("[^=]+=[\\w.:%\\[\\]-]+")) {
      throw new SetupException("'%s' is not of the form NAME=HOST", text);
    }
    String[] parts = text.split("=", 2);
    try {
      return new ListedMember(role, new MemberId(parts[0]).name(), parts[1]);
    } catch (IllegalArgumentException e) {
      throw new SetupException(String.valueOf(e.getMessage()));
    }
  }

  static ListedMember ofLine(String line) {
    String[] words = line.strip().split("\\s+", -1);
    if (words.length != 3) {
      throw new SetupException("the line '%s' of the file members is not ROLE NAME HOST", line);
    }
    return new ListedMember(words[0], words[1], words[2]);
  }

  public boolean isData() {
    return role.equals(DATA);
  }

  String line() {
    return "%s %s %s\n".formatted(role, name, host);
  }

  /** Returns this member's entry in the list {@code regent.members}. */
  public String entry(Ports ports) {
    return "{name = \"%s\", role = %s, host = \"%s\"%s}"
        .formatted(name, role, host, ports.asFields());
  }
}
