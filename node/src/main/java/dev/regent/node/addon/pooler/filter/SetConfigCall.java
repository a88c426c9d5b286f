package dev.regent.node.addon.pooler.filter;

import dev.regent.node.addon.pooler.filter.SqlTokens.Kind;
import dev.regent.node.addon.pooler.filter.SqlTokens.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Collects the arguments of one call of {@code set_config}, and recognizes constants in them. */
final class SetConfigCall {
  /** Parentheses and these casts do not change the value of a constant. */
  private static final Set<String> CAST_TOKENS =
      Set.of(
          "(",
          ")",
          ":",
          ".",
          "cast",
          "as",
          "pg_catalog",
          "bool",
          "boolean",
          "text",
          "varchar",
          "name");

  /** The number of brackets that are open directly inside the call. */
  final int depth;

  private final List<Optional<String>> constants = new ArrayList<>();
  private Optional<String> constant = Optional.empty();
  private boolean isArgumentEmpty = true;
  private int lastArgumentOffset;

  SetConfigCall(int depth) {
    this.depth = depth;
  }

  void add(Token token) {
    if (token.kind() == Kind.STRING || !CAST_TOKENS.contains(token.text())) {
      boolean isLiteral = token.kind() == Kind.STRING || token.is("true") || token.is("false");
      constant = isArgumentEmpty && isLiteral ? token.value() : Optional.empty();
      isArgumentEmpty = false;
    }
  }

  /** Ends an argument at a comma or at the closing parenthesis. */
  void endArgument(Token end) {
    if (constants.size() <= 3) {
      constants.add(constant);
    }
    constant = Optional.empty();
    isArgumentEmpty = true;
    if (end.is(",")) {
      lastArgumentOffset = end.offset() + 1;
    }
  }

  /** Whether the call has the three arguments that the other methods require. */
  boolean isBuiltIn() {
    return constants.size() == 3;
  }

  /** Returns the parameter's name in lower case, or an empty string if it is not a constant. */
  String parameter() {
    return constants.get(0).orElse("").toLowerCase(Locale.ROOT);
  }

  Optional<String> value() {
    return constants.get(1);
  }

  Optional<Boolean> isLocal() {
    return constants.get(2).flatMap(SqlTokens::parseBoolean);
  }

  int lastArgumentOffset() {
    return lastArgumentOffset;
  }
}
