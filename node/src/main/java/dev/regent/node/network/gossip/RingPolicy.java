package dev.regent.node.network.gossip;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which gossip ring this node should be in. A ring is a Pekko cluster in which members
 * monitor each other. The decision is a pure function of state and event.
 *
 * <p>Every ring has a number. A member may form a ring only after a majority of the witnesses has
 * granted it a number, and each number is granted once. A node that learns of a ring with a higher
 * number moves to that ring. All members that can reach each other therefore end up in one ring.
 */
record RingPolicy(RingMembers ringMembers) {
  /**
   * Before it forms a ring, each member waits this much longer than its predecessor in the member
   * list. The extra time lets the member notice a ring that another member is already forming.
   */
  static final Duration STAGGER = Duration.ofMillis(300);

  static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  static final Duration FORMING_DELAY = Duration.ofSeconds(2);
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  /**
   * A node leaves its ring if this many consecutive checks find the node separated. A node is
   * separated if its ring contains only a minority, while members outside the ring answer.
   * Together, the checks take longer than gossip needs to recover from a network outage or to
   * complete a join, so neither of those makes the node leave.
   */
  static final int SEPARATED_ROUNDS = 8;

  /** The state of this node's membership in a ring. */
  sealed interface Standing {
    /** The ring that this node is in; 0 if it is in none. */
    default long ring() {
      return 0;
    }
  }

  /**
   * The {@link RingSystem} is being replaced. All events are ignored until the new one is ready.
   */
  record Renewing() implements Standing {}

  /**
   * The node is in no ring, and asks the witnesses whether one exists.
   *
   * @param promised the highest ring number that any witness had granted in the last round; empty
   *     before the first round
   */
  record Outside(OptionalLong promised) implements Standing {}

  /** The node has asked the witnesses to grant it this number for a new ring. */
  record Claiming(long number) implements Standing {}

  /** The node is forming or joining this ring. */
  record Entering(long number) implements Standing {}

  /**
   * The node is in a ring.
   *
   * @param separatedRounds the number of consecutive checks in which the ring had only a minority
   *     while a member outside the ring answered
   */
  record Inside(long ring, int separatedRounds) implements Standing {}

  sealed interface Event {}

  /** A new ring system is ready, and has not joined a ring yet. */
  record Renewed() implements Event {}

  /**
   * The witnesses have answered an inquiry.
   *
   * @param answers their answers, including that of this node's own witness
   * @param reached the members that this node reaches by gossip, including itself
   */
  record Heard(Map<MemberId, Answer.Known> answers, Set<MemberId> reached) implements Event {}

  /** The witnesses' answers to a claim. */
  record Claimed(Map<MemberId, Answer> answers) implements Event {}

  /** This node has joined a ring and has the status "up" in it. */
  record Entered() implements Event {}

  /**
   * The node did not reach the status "up" in the ring in time.
   *
   * @param welcomed whether a ring has already accepted this node. If so, the current ring system
   *     cannot join another ring and must be replaced
   */
  record Overdue(boolean welcomed) implements Event {}

  /**
   * This node was expelled from its ring. Its current {@link RingSystem} cannot join another one.
   */
  record Expelled(String reason) implements Event {}

  sealed interface Move {}

  record Nothing() implements Move {}

  record Ask(Duration after) implements Move {}

  record Claim(long number) implements Move {}

  record Form() implements Move {}

  record Join(List<MemberId> through) implements Move {}

  /** Leaves the ring, and replaces the ring system. */
  record Renew(String reason) implements Move {}

  record Transition(Standing next, Move move) {}

  private record Step(Standing standing, Event event) {}

  /** Rows are tried in order and the first match wins. */
  Transition decide(Standing standing, Event event) {
    return switch (new Step(standing, event)) {
      case Step(Renewing s, Renewed e) -> ask(Duration.ZERO);
      case Step(Renewing s, Event e) -> new Transition(s, new Nothing());
      case Step(Standing s, Expelled e) ->
          renew("this node was expelled from the gossip ring: " + e.reason());

      case Step(Outside s, Heard e) when highest(e) > 0 -> join(e);
      // Without a majority no claim can succeed.
      case Step(Outside s, Heard e) when !ringMembers.isMajority(e.answers().keySet()) ->
          ask(RETRY_DELAY);
      case Step(Outside s, Heard e) when s.promised().isEmpty() -> again(promised(e), stagger());
      // Another member has claimed a number meanwhile, and is about to form its ring.
      case Step(Outside s, Heard e) when promised(e) > s.promised().getAsLong() ->
          again(promised(e), FORMING_DELAY.plus(stagger()));
      case Step(Outside s, Heard e) -> {
        long number = s.promised().getAsLong() + 1;
        yield new Transition(new Claiming(number), new Claim(number));
      }

      case Step(Claiming s, Claimed e) when ringMembers.isMajority(granting(s.number(), e)) ->
          new Transition(new Entering(s.number()), new Form());
      case Step(Claiming s, Claimed e) -> ask(RETRY_DELAY.plus(stagger()));

      case Step(Entering s, Entered e) -> stay(s.number(), 0);
      case Step(Entering s, Overdue e) when e.welcomed() ->
          renew("ring %d did not admit this node in time".formatted(s.number()));
      case Step(Entering s, Overdue e) -> new Transition(s, new Ask(Duration.ZERO));
      case Step(Entering s, Heard e) when highest(e) > 0 -> join(e);
      case Step(Entering s, Heard e) -> renew("no member is in ring %d".formatted(s.number()));

      case Step(Inside s, Heard e) when highest(e) > s.ring() ->
          renew("ring %d is newer than ring %d".formatted(highest(e), s.ring()));
      case Step(Inside s, Heard e)
          when isSeparated(e) && s.separatedRounds() + 1 >= SEPARATED_ROUNDS ->
          renew(
              "ring %d contains only %s, although %s are reachable"
                  .formatted(s.ring(), e.reached(), e.answers().keySet()));
      case Step(Inside s, Heard e) -> stay(s.ring(), isSeparated(e) ? s.separatedRounds() + 1 : 0);

      case Step(Standing s, Event e) -> new Transition(s, new Nothing());
    };
  }

  /** Whether all members are in this node's ring, in which case no other ring can exist. */
  boolean isWhole(Standing standing, Set<MemberId> reached) {
    return standing instanceof Inside(long ring, int separatedRounds)
        && separatedRounds == 0
        && reached.containsAll(ringMembers.members());
  }

  /** Members further down the list wait longer, so that only one forms a ring. */
  private Duration stagger() {
    return STAGGER.multipliedBy(ringMembers.position());
  }

  private static Transition ask(Duration after) {
    return new Transition(new Outside(OptionalLong.empty()), new Ask(after));
  }

  private static Transition again(long promised, Duration after) {
    return new Transition(new Outside(OptionalLong.of(promised)), new Ask(after));
  }

  private static Transition renew(String reason) {
    return new Transition(new Renewing(), new Renew(reason));
  }

  private static Transition stay(long ring, int separatedRounds) {
    return new Transition(new Inside(ring, separatedRounds), new Ask(CHECK_INTERVAL));
  }

  /**
   * Joins the ring with the highest number, with the other members of that ring as seed nodes. This
   * node is never a seed node, because a Pekko node that joins itself forms a new ring.
   */
  private Transition join(Heard heard) {
    long ring = highest(heard);
    List<MemberId> through =
        ringMembers.members().stream()
            .filter(member -> !member.equals(ringMembers.me()))
            .filter(member -> isIn(ring, heard.answers().get(member)))
            .toList();
    return through.isEmpty()
        // Only this node's own witness still reports that ring, and its report is out of date.
        ? ask(RETRY_DELAY)
        : new Transition(new Entering(ring), new Join(through));
  }

  private static boolean isIn(long ring, Answer.@Nullable Known known) {
    return known != null && known.ring() == ring;
  }

  private static long highest(Heard heard) {
    return heard.answers().values().stream().mapToLong(Answer.Known::ring).max().orElse(0);
  }

  private static long promised(Heard heard) {
    return heard.answers().values().stream().mapToLong(Answer.Known::promisedRing).max().orElse(0);
  }

  private static Collection<MemberId> granting(long number, Claimed claimed) {
    Answer granted = new Answer.RingGranted(number);
    return claimed.answers().entrySet().stream()
        .filter(entry -> entry.getValue().equals(granted))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Whether this node's ring contains only a minority while members outside the ring answer. A node
   * in the majority's ring stays there, because the other nodes will join it.
   */
  private boolean isSeparated(Heard heard) {
    return !ringMembers.isMajority(heard.reached())
        && !heard.reached().containsAll(heard.answers().keySet());
  }
}
