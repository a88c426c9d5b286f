package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.runtime.OwnCode;
import java.net.MalformedURLException;
import java.net.URL;
import java.util.Set;

/** Regent's own reference.conf, which declares every setting. */
final class Defaults {
  /** The parsed file, with its substitutions unresolved. */
  static final Config FILE = ConfigFactory.parseURL(locate());

  private Defaults() {}

  /** Returns the keys directly below {@code regent}, including the blocks of the add-ons. */
  static Set<String> keys() {
    return FILE.getObject("regent").keySet();
  }

  /**
   * Locates Regent's own reference.conf in the JAR or directory that contains this class. A class
   * path search would be slower, because many libraries also have a reference.conf.
   */
  private static URL locate() {
    try {
      return OwnCode.resource("reference.conf").toURL();
    } catch (MalformedURLException e) {
      throw new IllegalStateException(e);
    }
  }
}
