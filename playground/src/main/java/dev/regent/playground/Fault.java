package dev.regent.playground;

import dev.regent.playground.cluster.Member;

/** A fault of the primary, and how to undo it. */
enum Fault {
  stop("asked to stop (SIGTERM): a planned handover") {
    @Override
    void inject(Member primary) {
      primary.stop();
    }
  },
  kill("SIGKILL to its node and to its PostgreSQL, as if the machine were gone") {
    @Override
    void inject(Member primary) {
      primary.kill();
    }
  },
  hang("SIGSTOP to its node, so that it hangs: its guard process must block clients") {
    @Override
    void inject(Member primary) {
      primary.freeze();
    }

    @Override
    String undo(Member old) {
      old.thaw();
      return "its node runs again (SIGCONT)";
    }
  },
  crash("SIGKILL to its PostgreSQL server only") {
    @Override
    void inject(Member primary) {
      primary.crashPostgres();
    }

    @Override
    String undo(Member old) {
      return "its node has restarted PostgreSQL";
    }

    @Override
    boolean recoversAutomatically() {
      return true;
    }
  };

  private final String sentence;

  Fault(String sentence) {
    this.sentence = sentence;
  }

  abstract void inject(Member primary);

  /** Undoes the fault and returns a description of what was done. */
  String undo(Member old) {
    old.start();
    return "its node is restarted";
  }

  boolean recoversAutomatically() {
    return false;
  }

  /** Whether the standby takes over only after the lease has expired. */
  boolean waitsForLease() {
    return this == kill || this == hang;
  }

  String sentence() {
    return sentence;
  }
}
