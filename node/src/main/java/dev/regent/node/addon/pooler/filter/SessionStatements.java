package dev.regent.node.addon.pooler.filter;

import dev.regent.node.addon.pooler.filter.SqlTokens.Kind;
import dev.regent.node.addon.pooler.filter.SqlTokens.Token;
import dev.regent.node.addon.pooler.filter.Verdict.Condition;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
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

  /** After these keywords, a name with parentheses is a table, an alias or a signature. */
  private static final Set<String> NOT_BEFORE_CALL =
      Set.of(
          "into",
          "table",
          "exists",
          "references",
          "copy",
          "analyze",
          "as",
          "with",
          "recursive",
          "function");

  /** These statements name functions, but call none. */
  private static final Set<String> WITHOUT_CALLS = Set.of("grant", "revoke", "comment", "drop");

  /** Creating or altering these objects stores their expressions without evaluating them. */
  private static final Set<String> DEFINITIONS =
      Set.of("function", "procedure", "routine", "view", "rule", "policy", "trigger", "index");

  private static final Set<String> CREATE_OPTIONS =
      Set.of("or", "replace", "temp", "temporary", "recursive", "constraint", "unique");

  /**
   * These forms of {@code SET SESSION CHARACTERISTICS} are allowed. They only repeat PostgreSQL's
   * defaults, and drivers and connection pools send them when they connect.
   */
  private static final Set<String> DEFAULT_CHARACTERISTICS =
      Set.of("as transaction isolation level read committed", "as transaction read write");

  private static final int MAX_TEXT_LENGTH = 100;

  /** Limits the memory that checking a message can use. Further calls are rejected. */
  private static final int MAX_CALLS = 10_000;

  private final SqlTokens tokens;
  private final Set<String> allowed;
  private final SessionDialect session;
  private final Deque<SetConfigCall> calls = new ArrayDeque<>();
  private final List<Condition> conditions = new ArrayList<>();
  private Optional<String> rejected = Optional.empty();
  private Token token;
  private Token previous;

  /** The number of open brackets. */
  private int depth;

  private SessionStatements(SqlTokens tokens, Set<String> allowed, SessionDialect session)
      throws IOException {
    this.tokens = tokens;
    this.allowed = allowed;
    this.session = session;
    token = tokens.next();
    previous = token;
  }

  /**
   * Checks all statements of a message, and tells the session which settings they may change.
   *
   * @param allowed the parameters that may be set, in lower case
   */
  static Verdict check(SqlTokens tokens, Set<String> allowed, SessionDialect session)
      throws IOException {
    SessionStatements statements = new SessionStatements(tokens, allowed, session);
    do {
      statements.readStatement();
    } while (statements.accept(";"));
    return new Verdict(statements.rejected, statements.conditions, tokens.isUnterminated());
  }

  private void readStatement() throws IOException {
    boolean isDdl = accept("create") || accept("alter");
    while (isDdl && CREATE_OPTIONS.contains(token.keyword())) {
      advance();
    }
    if ((isDdl ? DEFINITIONS : WITHOUT_CALLS).contains(token.keyword())) {
      skipDefinition();
    } else if (accept("listen")) {
      reject("LISTEN");
    } else if (accept("set")) {
      readSet();
    } else if (accept("reset") || accept("discard")) {
      session.mayReset();
    }
    while (!isAtStatementEnd()) {
      if (token.isName()) {
        readReference();
      } else {
        readSymbol(isDdl);
      }
    }
  }

  /** Each statement of a {@code BEGIN ATOMIC} body ends with a semicolon, and END follows them. */
  private void skipDefinition() throws IOException {
    boolean isRoutine = token.is("function") || token.is("procedure");
    while (!isAtStatementEnd()) {
      advance();
      if (isRoutine && depth == 0 && previous.is("begin") && accept("atomic")) {
        while (token.kind() != Kind.END && !accept("end")) {
          while (!isAtStatementEnd()) {
            advance();
          }
          advance();
        }
      }
    }
  }

  private void readSet() throws IOException {
    String name = readParameter();
    boolean isLocal = isKeyword(name, "local");
    if (isLocal || isKeyword(name, "session")) {
      name = readParameter();
    }
    if (isKeyword(name, "session")) {
      name = readParameter();
    }
    if (name.isEmpty() || isKeyword(name, "transaction") || isKeyword(name, "constraints")) {
      return;
    }
    if (isKeyword(name, "characteristics")) {
      if (!isLocal && !DEFAULT_CHARACTERISTICS.contains(readRest())) {
        reject("SET SESSION CHARACTERISTICS");
      }
      return;
    }
    String parameter =
        switch (name) {
          case "time" -> "timezone";
          case "names" -> "client_encoding";
          case "schema" -> "search_path";
          case "xml" -> "xmloption";
          case "authorization" -> "session_authorization";
          default -> name;
        };
    if (token.is("to") || token.is("=")) {
      advance();
    }
    if (token.is("default") || isAtStatementEnd()) {
      session.mayReset();
      return;
    }
    session.maySet(parameter, token.value());
    boolean resetsRole = parameter.equals("role") && token.text().equals("none");
    if (!isLocal && !resetsRole && !allowed.contains(parameter)) {
      reject("SET " + parameter);
    }
  }

  /** Whether the name that has just been read is this keyword, and not a quoted identifier. */
  private boolean isKeyword(String name, String keyword) {
    return name.equals(keyword) && previous.is(keyword);
  }

  /** Reads a name such as {@code work_mem} or {@code app.tenant}, whose case does not matter. */
  private String readParameter() throws IOException {
    StringBuilder name = new StringBuilder();
    while (token.isName() && name.length() < MAX_TEXT_LENGTH) {
      name.append(advance().text());
      if (!accept(".")) {
        break;
      }
      name.append('.');
    }
    return name.toString().toLowerCase(Locale.ROOT);
  }

  /** Reads the rest of a short statement. */
  private String readRest() throws IOException {
    StringBuilder words = new StringBuilder();
    while (!isAtStatementEnd() && words.length() < MAX_TEXT_LENGTH) {
      words.append(' ').append(advance().text());
    }
    return words.toString().strip();
  }

  /** Reads a name that may have a schema, and checks it if it is a built-in function or view. */
  private void readReference() throws IOException {
    Token before = previous;
    if (before.is("update")) {
      accept("only");
    }
    if (!token.isName()) {
      return;
    }
    String schema = "pg_catalog";
    String name = advance().text();
    while (accept(".") && token.isName()) {
      schema = name;
      name = advance().text();
    }
    if (!schema.equals("pg_catalog")) {
      return;
    }
    boolean isCall = token.is("(") && !NOT_BEFORE_CALL.contains(before.keyword());
    if (LOCKS.contains(name) && (isCall || before.is("."))) { // (1::bigint).f means f(1::bigint).
      reject(name + "()");
    } else if (name.equals("pg_settings") && before.is("update")) {
      reject("SET by UPDATE pg_settings");
    } else if (name.equals("set_config") && isCall) {
      advance();
      if (calls.size() + conditions.size() < MAX_CALLS) {
        calls.push(new SetConfigCall(depth));
      } else {
        reject("SET by set_config()");
      }
    }
  }

  private void readSymbol(boolean isDdl) throws IOException {
    SetConfigCall call = calls.peek();
    if (call == null || call.depth != depth || !(token.is(",") || token.is(")"))) {
      advance();
      return;
    }
    calls.pop(); // The token is not part of an argument.
    Token end = advance();
    call.endArgument(end);
    if (end.is(",")) {
      calls.push(call);
    } else if (call.isBuiltIn()) {
      checkCall(call, end, isDdl);
    }
  }

  /** DDL gets no condition, because PostgreSQL might store it as part of a default or a check. */
  private void checkCall(SetConfigCall call, Token end, boolean isDdl) {
    session.maySet(call.parameter(), call.value());
    if (call.isLocal().orElse(false)
        || (!call.parameter().isEmpty() && allowed.contains(call.parameter()))) {
      return;
    }
    String statement = ("SET " + call.parameter()).strip() + " by set_config()";
    if (isDdl || call.isLocal().isPresent()) {
      reject(statement);
    } else {
      conditions.add(new Condition(call.lastArgumentOffset(), end.offset(), statement));
    }
  }

  private void reject(String statement) {
    rejected = rejected.or(() -> Optional.of(statement));
  }

  /** The actions of a rule are separated by semicolons inside parentheses. */
  private boolean isAtStatementEnd() {
    return token.kind() == Kind.END || (depth <= 0 && token.is(";"));
  }

  /** Advances if the current token is this keyword or symbol, and returns whether it was. */
  private boolean accept(String keywordOrSymbol) throws IOException {
    boolean matches = token.is(keywordOrSymbol);
    if (matches) {
      advance();
    }
    return matches;
  }

  /** Moves to the next token, and returns the one that was current. */
  private Token advance() throws IOException {
    if (token.is("(") || token.is("[")) {
      depth++;
    } else if (token.is(")") || token.is("]")) {
      depth--;
    }
    if (!calls.isEmpty()) {
      calls.element().add(token);
    }
    previous = token;
    token = tokens.next();
    return previous;
  }
}
