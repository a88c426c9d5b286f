package dev.regent.node.fencing;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A message between the node and its guard, sent as one line. A reply repeats the number of its
 * request.
 *
 * @param value a time by {@link System#nanoTime}; 0 if the message has none
 */
record GuardLine(Command command, long number, long value) {
  private static final Pattern FORM = Pattern.compile("([a-z]+) (\\d{1,18}) (-?\\d{1,19})");

  /** The kind of request or reply. */
  enum Command {
    /** Request to suspend PostgreSQL at this time. The reply confirms it. */
    LEASE,
    /** Reply to {@link #LEASE} if the requested lease has already expired. */
    OVER,
    /** Request to end the lease and leave PostgreSQL running. */
    RELEASE,
    /**
     * Request for the current time on the guard's clock. Also the negative reply to {@link #SINCE}.
     */
    LOOK,
    /** Asks whether PostgreSQL was suspended at or after this time. */
    SINCE,
    /** Reply to {@link #LOOK} while PostgreSQL is suspended, and to {@link #SINCE} if it was. */
    SUSPENDED,
    /** Report that the lease ended and PostgreSQL was killed. */
    KILLED
  }

  String render() {
    return command.name().toLowerCase(Locale.ROOT) + " " + number + " " + value + "\n";
  }

  /** Parses a line; empty for other output of the process. */
  static Optional<GuardLine> parse(String text) {
    Matcher matcher = FORM.matcher(text);
    return matcher.matches() && new BigInteger(matcher.group(3)).bitLength() < Long.SIZE
        ? Arrays.stream(Command.values())
            .filter(command -> command.name().toLowerCase(Locale.ROOT).equals(matcher.group(1)))
            .findFirst()
            .map(
                command ->
                    new GuardLine(
                        command,
                        Long.parseLong(matcher.group(2)),
                        Long.parseLong(matcher.group(3))))
        : Optional.empty();
  }
}
