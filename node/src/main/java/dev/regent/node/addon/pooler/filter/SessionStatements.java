package dev.regent.node.addon.pooler.filter;

import dev.regent.node.addon.pooler.filter.SqlTokens.Kind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;

/**
 * Finds statements whose effect would be lost silently in transaction pooling: {@code SET}, {@code
 * LISTEN} and session-level advisory locks. Statements that create cursors, prepared statements or
 * temporary tables are allowed, because PostgreSQL reports an error if a client uses such an object
 * after it is gone.
 */
final class SessionStatements {
  private static final Set<String> LOCKS =
      Set.of(
          "pg_advisory_lock",
          "pg_advisory_lock_shared",
          "pg_try_advisory_lock",
          "pg_try_advisory_lock_shared");

  private static final Set<String> FALSE = Set.of("false", "f", "off", "no", "n", "0");

  /** These forms of SET last only until the end of the transaction. */
  private static final Set<String> TRANSACTION_FORMS =
      Set.of("local", "transaction", "constraints");

  /**
   * These forms of {@code SET SESSION CHARACTERISTICS} are allowed. They only repeat PostgreSQL's
   * defaults, and drivers and connection pools send them when they connect.
   */
  private static final Set<String> DEFAULT_CHARACTERISTICS =
      Set.of("as transaction isolation level read committed", "as transaction read write");

  private static final int MAX_TEXT_LENGTH = 100;

  /**
   * Limits the memory that checking a statement can use. PostgreSQL rejects far deeper nesting
   * anyway.
   */
  private static final int MAX_NESTED_CALLS = 100;

  private final SqlTokens tokens;
  private final Set<String> allowed;
  private final Deque<SetConfig> calls = new ArrayDeque<>();
  private int depth;

  /** A call of {@code set_config} whose arguments are being read. */
  private static final class SetConfig {
    final int depth;
    final String parameter;
    int commas;

    SetConfig(int depth, String parameter) {
      this.depth = depth;
      this.parameter = parameter;
    }
  }

  private SessionStatements(SqlTokens tokens, Set<String> allowed) {
    this.tokens = tokens;
    this.allowed = allowed;
  }

  /**
   * Describes the first statement that changes such session state, for example as {@code SET
   * search_path}.
   *
   * @param allowed the parameters that may be set, in lower case
   */
  static Optional<String> findIn(SqlTokens.Source sql, Set<String> allowed) throws IOException {
    return new SessionStatements(new SqlTokens(sql), allowed).find();
  }

  private Optional<String> find() throws IOException {
    Optional<String> found = readStatementStart();
    while (found.isEmpty() && tokens.kind() != Kind.END) {
      found = tokens.accept(";") ? readStatementStart() : readExpressionToken();
    }
    return found;
  }

  private Optional<String> readStatementStart() throws IOException {
    if (tokens.accept("listen")) {
      return Optional.of("LISTEN");
    }
    return tokens.accept("set") ? readSet() : Optional.empty();
  }

  private Optional<String> readSet() throws IOException {
    String name = readName();
    if (name.equals("session")) {
      name = readName();
    }
    if (name.isEmpty() || TRANSACTION_FORMS.contains(name)) {
      return Optional.empty();
    }
    if (name.equals("characteristics")) {
      return DEFAULT_CHARACTERISTICS.contains(readRest())
          ? Optional.empty()
          : Optional.of("SET SESSION CHARACTERISTICS");
    }
    String parameter =
        switch (name) {
          case "time" -> "timezone";
          case "names" -> "client_encoding";
          case "schema" -> "search_path";
          case "authorization" -> "session_authorization";
          default -> name;
        };
    if (tokens.is("to") || tokens.is("=")) {
      tokens.advance();
    }
    boolean resets = tokens.is("default") || (parameter.equals("role") && tokens.is("none"));
    return resets || allowed.contains(parameter)
        ? Optional.empty()
        : Optional.of("SET " + parameter);
  }

  /** Reads a name such as {@code work_mem} or {@code app.tenant}. */
  private String readName() throws IOException {
    StringBuilder name = new StringBuilder();
    while (tokens.kind() == Kind.WORD && name.length() < MAX_TEXT_LENGTH) {
      name.append(tokens.text());
      tokens.advance();
      if (!tokens.accept(".")) {
        break;
      }
      name.append('.');
    }
    return name.toString();
  }

  /** Reads the rest of a short statement. */
  private String readRest() throws IOException {
    StringBuilder words = new StringBuilder();
    while (tokens.kind() != Kind.END && !tokens.is(";") && words.length() < MAX_TEXT_LENGTH) {
      words.append(' ').append(tokens.text());
      tokens.advance();
    }
    return words.toString().strip();
  }

  private Optional<String> readExpressionToken() throws IOException {
    if (tokens.kind() == Kind.WORD) {
      String word = tokens.text();
      tokens.advance();
      if (LOCKS.contains(word) && tokens.is("(")) {
        return Optional.of(word + "()");
      }
      if (word.equals("set_config") && calls.size() < MAX_NESTED_CALLS && tokens.accept("(")) {
        calls.push(new SetConfig(++depth, tokens.kind() == Kind.STRING ? tokens.text() : ""));
      }
      return Optional.empty();
    }
    SetConfig call = calls.peek();
    boolean isInCall = call != null && call.depth == depth;
    if (call != null && isInCall && tokens.accept(",")) {
      boolean isForSession = ++call.commas == 2 && FALSE.contains(tokens.text());
      return isForSession && !allowed.contains(call.parameter)
          ? Optional.of(("SET " + call.parameter).strip() + " by set_config()")
          : Optional.empty();
    }
    if (tokens.is("(") || tokens.is("[")) {
      depth++;
    } else if (tokens.is(")") || tokens.is("]")) {
      depth--;
      if (isInCall) {
        calls.pop();
      }
    }
    tokens.advance();
    return Optional.empty();
  }
}
