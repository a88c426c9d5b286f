package dev.regent.node.addon.pooler.filter;

import java.util.List;
import java.util.Optional;

/**
 * What the filter has found in the SQL of one message.
 *
 * @param rejected the first statement that needs a session, for example {@code SET search_path}
 * @param conditions the expressions that only PostgreSQL can evaluate
 * @param isUnterminated whether the text ends inside quotes or a comment
 */
record Verdict(Optional<String> rejected, List<Condition> conditions, boolean isUnterminated) {
  /**
   * The third argument of a call of {@code set_config}. The call needs a session unless this
   * argument is true.
   *
   * @param start the offset of the argument's first byte
   * @param end the offset of the parenthesis after the argument
   */
  record Condition(int start, int end, String statement) {}

  /**
   * Combines the verdicts for all dialects in which PostgreSQL may read a message. A dialect in
   * which the text is unterminated does not count, because PostgreSQL would execute none of it.
   */
  static Verdict combine(List<Verdict> all) {
    List<Verdict> valid = all.stream().filter(it -> !it.isUnterminated).distinct().toList();
    if (valid.size() <= 1) {
      return valid.isEmpty() ? new Verdict(Optional.empty(), List.of(), true) : valid.getFirst();
    }
    return valid.stream()
        .filter(it -> it.rejected.isPresent())
        .findFirst()
        .orElse(new Verdict(Optional.of("SET by set_config()"), List.of(), false));
  }

  /** Returns the statement to reject if PostgreSQL cannot be made to test the conditions. */
  Optional<String> rejectedOrUndecided() {
    return rejected.or(() -> conditions.stream().map(Condition::statement).findFirst());
  }
}
