package dev.regent.node.addon.pooler.filter;

import dev.regent.node.addon.pooler.filter.Dialect.Encoding;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Follows the {@link Dialect} of one server session, from the messages of both directions.
 *
 * <p>PostgreSQL reports a changed setting only just before ReadyForQuery. In a pipeline, an earlier
 * statement or the end of its transaction may have changed a setting that is not reported yet.
 * Every value that the session has had or was asked for since it was last idle is then possible.
 */
final class SessionDialect {
  private static final String STRINGS = "standard_conforming_strings";
  private static final String ENCODING = "client_encoding";

  private final Set<Boolean> possibleStrings = new HashSet<>();
  private final Set<Encoding> possibleEncodings = EnumSet.noneOf(Encoding.class);
  private String clientEncoding = "";
  private String serverEncoding = "";
  private Dialect reported = Dialect.DEFAULT;
  private Optional<Dialect> atLogin = Optional.empty();

  /** The number of ReadyForQuery messages that are due. The first one ends the login. */
  private int unanswered = 1;

  private int syncsSinceExecute;
  private boolean needsSync;

  /** Returns the dialects in which the next message may be read, with the reported one first. */
  synchronized List<Dialect> possible() {
    if (unanswered == 0 && !needsSync) {
      return List.of(reported);
    }
    List<Dialect> all = new ArrayList<>(List.of(reported));
    for (boolean strings : possibleStrings) {
      possibleEncodings.stream()
          .map(encoding -> new Dialect(strings, encoding))
          .filter(dialect -> !dialect.equals(reported))
          .forEach(all::add);
    }
    return all;
  }

  /** Notes the type of a client's message, before the message is checked and forwarded. */
  synchronized void requested(int type) {
    switch (type) {
      case 'P', 'B', 'E' -> {
        needsSync = true;
        syncsSinceExecute = 0;
      }
      case 'Q', 'F', 'S' -> {
        needsSync = false;
        syncsSinceExecute = type == 'S' ? syncsSinceExecute + 1 : 0;
        unanswered++;
      }
      case 'c', 'f' -> { // PostgreSQL does not answer a Sync that arrives during COPY FROM STDIN.
        needsSync |= syncsSinceExecute > 0;
        unanswered = Math.max(0, unanswered - syncsSinceExecute);
        syncsSinceExecute = 0;
      }
      default -> {}
    }
  }

  /** Notes that a statement sets a parameter. The value is empty if it is not a constant. */
  synchronized void maySet(String parameter, Optional<String> value) {
    if (parameter.equals(STRINGS)) {
      possibleStrings.addAll(
          value.flatMap(SqlTokens::parseBoolean).map(Set::of).orElse(Set.of(true, false)));
    } else if (parameter.equals(ENCODING)) {
      possibleEncodings.addAll(
          value
              .map(name -> Set.of(Encoding.of(name, serverEncoding)))
              .orElse(Set.of(Encoding.values())));
    }
  }

  /** Notes that a statement resets parameters. */
  synchronized void mayReset() {
    atLogin.ifPresent(this::addPossible);
  }

  /** Notes a ParameterStatus message. */
  synchronized void report(String parameter, String value) {
    clientEncoding = parameter.equals(ENCODING) ? value : clientEncoding;
    serverEncoding = parameter.equals("server_encoding") ? value : serverEncoding;
    reported =
        new Dialect(
            parameter.equals(STRINGS) ? value.equals("on") : reported.hasStandardStrings(),
            Encoding.of(clientEncoding, serverEncoding));
  }

  /** Notes a ReadyForQuery message, before the message is forwarded. */
  synchronized void ready(boolean isInTransaction) {
    atLogin = atLogin.or(() -> Optional.of(reported));
    unanswered = Math.max(0, unanswered - 1);
    if (unanswered == 0 && !needsSync && !isInTransaction) {
      possibleStrings.clear();
      possibleEncodings.clear();
    }
    addPossible(reported);
  }

  private void addPossible(Dialect dialect) {
    possibleStrings.add(dialect.hasStandardStrings());
    possibleEncodings.add(dialect.encoding());
  }
}
