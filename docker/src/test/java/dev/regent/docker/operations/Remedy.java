package dev.regent.docker.operations;

import dev.regent.docker.Member;

/** The problem codes that need an operator, each with the fix from the manual. */
enum Remedy {
  SLOT_LOST,
  SLOT_DIVERGED,
  WAL_KEPT,
  DATA_SET_ASIDE;

  void apply(Operator operator, Member member) {
    Deployment deployment = operator.deployment;
    operator.note("fixing %s on %s".formatted(this, member));
    switch (this) {
      case SLOT_LOST, SLOT_DIVERGED -> {
        deployment.subscriber.resynchronize();
        deployment.sql(
            deployment.primary(),
            "alter role regent reset regent."
                + (this == SLOT_LOST ? "lost_slots" : "diverged_slots"));
      }
      // A member may report both problems, and the first fix then leaves nothing to delete.
      case WAL_KEPT, DATA_SET_ASIDE ->
          deployment.onDisk(member, "rm -rf data.kept/* disk.*/*.kept/*");
    }
  }
}
