package dev.regent.node.addon.backup.rollback;

/** The command's conversation with the operator. */
public interface Dialog {
  /** Reports a step or a consequence. May be called from any thread. */
  void tell(String sentence);

  /** Asks the question, unless the operator has agreed in advance. */
  boolean confirm(String question);
}
