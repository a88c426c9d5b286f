package dev.regent.node.wording;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A phrase that this project avoids because readers search for a standard term instead.
 *
 * @param expression matches the phrase only where it has that meaning. It matches whole words in
 *     any case, and a space also matches a line break
 * @param replacement the standard term
 * @param rejected a sentence that the pattern must match
 * @param accepted a similar sentence that no pattern may match
 */
record Paraphrase(String expression, String replacement, String rejected, String accepted) {
  static final List<Paraphrase> ALL =
      List.of(
          new Paraphrase(
              "mend(s|ed|ing)?",
              "fix; a problem",
              "There is something to mend.",
              "Amend the commit."),
          new Paraphrase(
              "heed(s|ed|ing)?", "note; honor", "Heed the warning.", "Note the warning."),
          new Paraphrase("anew", "again; from scratch", "It connects anew.", "It has a new name."),
          new Paraphrase(
              "(stands?|stood) (in(?! for| the way)|there|here)",
              "is in",
              "The reason stands in the log.",
              "A fake stands in for the server."),
          new Paraphrase(
              "(stands?|stood|standing) still",
              "hangs; is paused",
              "The node stands still.",
              "The rule still stands."),
          new Paraphrase(
              "((no|makes?|has|have|is|of|little|enough|more|less|much|takes?|needs?|the|without) room|room (for|on))",
              "disk space; capacity",
              "The standby has no room.",
              "Leave headroom in the server room."),
          new Paraphrase(
              "(line between (the |two )?(sites|members)|line to (another|the other) site|cut line|line is cut(?! off| at))",
              "network link",
              "The line between the sites fails.",
              "The line is cut at 80 characters."),
          new Paraphrase(
              "(stop(s|ped)?|end(s|ed)?|shuts? down|close[sd]?) in order(?! to| of)",
              "gracefully",
              "It is stopped in order.",
              "It stops in order to upgrade."),
          new Paraphrase(
              "(node|process|arbiter|guard|JVM) (ends|has ended|is to end)(?! (the|a|an|its|all|every|it|them|this|that|their|PostgreSQL)\\b)",
              "exits",
              "The node ends with status 3.",
              "The node ends the session."),
          new Paraphrase(
              "(operator's orders?|(an|the|no) order (is|was) (accepted|given|rejected|refused|carried)|(gives?|gave|takes?|accepts?|sends?|forwards?|rejects?|refuses?) (an order|(the |no )?orders)(?! of| in| that))",
              "command; request",
              "Any node takes an order.",
              "It sends them in the given order."),
          new Paraphrase(
              "(?<!\\\")declin(e|es|ed|ing)(?!\\\")",
              "reject",
              "The primary declines it.",
              "{\"result\": \"declined\"}"),
          new Paraphrase(
              "((on|opens?|serves?|shows?|watch(es)?) the page(?! (of|header|cache|that|on|about)\\b)|(member|cluster|arbiter|node)'s page|the page of all)",
              "the web UI",
              "Open the page in a browser.",
              "It verifies the page's checksum."),
          new Paraphrase(
              "go(es|ing)? back to yesterday",
              "point-in-time recovery",
              "Go back to yesterday.",
              "Go back to step 2."),
          new Paraphrase(
              "cop(y|ies) in (another|the other) site",
              "disaster recovery site; remote standby",
              "Keep a copy in another site.",
              "Keep a copy in another directory."),
          new Paraphrase(
              "lag(s|ging)? on purpose",
              "delayed standby",
              "A copy may lag on purpose.",
              "The standby lags."),
          new Paraphrase(
              "address that leads to the primary",
              "virtual IP",
              "Use an address that leads to the primary.",
              "Use the address of the primary."),
          new Paraphrase(
              "one (member|machine|node|host|server) after (the other|another)",
              "rolling restart; one at a time",
              "Restart one member after the other.",
              "One position is after the other."),
          new Paraphrase(
              "readers? of changes",
              "logical replication consumer; CDC client",
              "Readers of changes wait.",
              "Readers of this page."),
          new Paraphrase(
              "(sorting rules|rules to sort by)",
              "collation",
              "The sorting rules differ.",
              "Sorting is slow."),
          new Paraphrase(
              "mov(e|es|ed|ing) in(?=[.,:;]|\\s+(an? |your |the )?(existing )?database)",
              "migrate",
              "Move in an existing database.",
              "The record moves in three steps."),
          new Paraphrase(
              "signs and what to do",
              "troubleshooting",
              "Signs and what to do",
              "It shows signs of life."),
          new Paraphrase(
              "remove that cause",
              "(name the cause and the command that fixes it)",
              "Then remove that cause.",
              "Remove that file."),
          new Paraphrase(
              "by (itself|themselves)",
              "automatically; without intervention; unexpectedly; alone",
              "The member resumes by itself.",
              "The node itself answers."),
          new Paraphrase(
              "for good(?=[.,:;)]|\\s+(and|or|if|when)\\b)",
              "permanently",
              "The site is lost for good.",
              "Use SSDs for good performance."),
          new Paraphrase(
              "all the same(?=[.,:;)])",
              "still; nevertheless",
              "It is rewound all the same.",
              "Give them all the same list."),
          new Paraphrase(
              "all the while",
              "the whole time; may still",
              "Clients are served all the while.",
              "Wait for a while."),
          new Paraphrase(
              "(?<!user |[\\\"'=:/-])(somebody|nobody|anybody|everybody|whoever)(?![\\\"':])",
              "(name the actor: you, an operator, no member, any client)",
              "Nobody is elected.",
              "It runs as user nobody."));

  /** Matches any paraphrase. One pass with it is much faster than one pass per pattern. */
  static final Pattern ANY = anyOf(ALL);

  static Pattern anyOf(List<Paraphrase> phrases) {
    return words(phrases.stream().map(Paraphrase::expression).collect(Collectors.joining("|")));
  }

  Pattern pattern() {
    return words(expression);
  }

  private static Pattern words(String expression) {
    return Pattern.compile(
        "(?<![a-z0-9_])(?=[a-z])(?:" + expression.replace(" ", "\\s{1,40}") + ")\\b",
        Pattern.CASE_INSENSITIVE);
  }
}
