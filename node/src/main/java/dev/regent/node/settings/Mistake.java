package dev.regent.node.settings;

import com.typesafe.config.ConfigOrigin;
import java.util.Optional;

/**
 * One problem in a configuration. Neither text contains a value that may hold a secret.
 *
 * @param text the description for an operator, which may quote the file
 * @param withoutQuotation the description for a reader without credentials, which has only the
 *     setting, its location and the reason
 * @param origin where the wrong value comes from; empty if the problem is not about one value
 */
public record Mistake(String text, String withoutQuotation, Optional<ConfigOrigin> origin) {
  Mistake(String text, String withoutQuotation) {
    this(text, withoutQuotation, Optional.empty());
  }

  /** Creates a description that quotes nothing. */
  static Mistake of(String text) {
    return new Mistake(text, text);
  }

  /** Puts the same prefix before both texts. */
  public Mistake after(String prefix) {
    return new Mistake(prefix + text, prefix + withoutQuotation, origin);
  }
}
