package dev.regent.node.wording;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Finds the names of test methods and architecture rules, and turns them into sentences. */
final class TestNames {
  /**
   * Words that are avoided only in names. Prose has legitimate uses for them that a pattern cannot
   * tell apart.
   */
  static final List<Paraphrase> DIALECT =
      List.of(
          new Paraphrase(
              "^(who|whom|whose|what|whatever|where|why|it|its|those|so|not)",
              "(begin with the subject: a standby, the primary, a command)",
              "whoIsAddedIsRecorded",
              "aStandbyWhoseWalIsGoneIsCloned"),
          new Paraphrase(
              "whom(ever)?|(some|no|any|every)bodys|(of|to|by|for|drop|ends) who",
              "(name the actor: a member, a client, an operator)",
              "aRequestToWhoCannotBeElectedIsIgnored",
              "anOperatorWhoLeavesLosesAccess"),
          new Paraphrase(
              "strangers?|namesakes?",
              "non-member; untrusted client; foreign",
              "aStrangerIsRefused",
              "aNonMemberIsRefused"),
          new Paraphrase(
              "(an|each|every|no|repeated|accepted|rejected) order|orders|is ordered",
              "command; request",
              "anOrderNeedsTheToken",
              "argumentsArePassedInOrder"),
          new Paraphrase("room", "disk space", "aMemberWaitsForRoom", "headroomIsKept"),
          new Paraphrase(
              "(?<!gossip |any )rings?(?! conf)",
              "gossip; gossip ring",
              "thePortOutlivesTheRing",
              "threeMembersFormOneGossipRing"),
          new Paraphrase(
              "(is|are) said|go(es)? on(?=\\.)",
              "is reported; continues",
              "aMistakeIsSaidOnce",
              "theStatusSaysWhy"),
          new Paraphrase(
              "the own", "the local; its own", "theOwnWitnessPromises", "theOwnerIsNamed"));

  /**
   * A test annotation, then the name in the next declaration. A declaration begins a line or
   * follows the annotation directly, which excludes the text in the arguments of other annotations.
   */
  private static final Pattern DECLARATION =
      Pattern.compile(
          """
          ^\\ *+@(?:Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate|ArchTest)\\b
          (?:.*+\\n)*?\\ *+
          (?:(?:public|static|final)\\ )*(?:void|ArchRule|\\w+<Dynamic\\w+>)\\s+(\\w+)
          """,
          Pattern.COMMENTS | Pattern.MULTILINE);

  private static final Pattern SAFETY_RULES = Pattern.compile("^s\\d+(AndS\\d+)*");

  private static final Pattern WORD_BOUNDARY =
      Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|(?<=[a-z])(?=[0-9])");

  private TestNames() {}

  static List<String> in(String source) {
    return DECLARATION.matcher(source).results().map(match -> match.group(1)).toList();
  }

  /** Returns the name as a lowercase sentence, without the safety rules that it begins with. */
  static String sentence(String name) {
    String words = SAFETY_RULES.matcher(name).replaceFirst("");
    return WORD_BOUNDARY.matcher(words).replaceAll(" ").toLowerCase(Locale.ROOT) + ".";
  }
}
