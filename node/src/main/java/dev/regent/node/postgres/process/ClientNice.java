package dev.regent.node.postgres.process;

/**
 * Chooses the nice value of the processes that work for clients; see sched(7).
 *
 * @param processes the number of the postmaster's children
 */
record ClientNice(int processes, int cpus, int nodeNice) {
  /** This is the lowest value, so it leaves every client as it is. */
  static final int INHERITED = -20;

  static final int MAX = 19;

  /** This stands for {@code SCHED_IDLE}, which weighs a fifth as much as {@link #MAX}. */
  static final int IDLE = MAX + 1;

  static final int MANY_PROCESSES = 128;

  /** Each step of the nice value divides the weight of a process by this factor. */
  private static final double STEP = 1.25;

  /** The clients on a CPU may together weigh this many times as much as a thread of the node. */
  private static final int ALLOWED_WEIGHT = 4;

  /** If all clients wake up at once, the node can still react behind this many times its weight. */
  private static final int ALLOWED_SUDDEN_WEIGHT = 16;

  /** Behind this many times its weight, the node reacts too late for the default lease. */
  private static final int CROWDED_WEIGHT = 8;

  /** In a control group of its own, PostgreSQL loses nothing against other programs. */
  static int inOwnGroup(int processes, boolean mayIdle) {
    if (processes < MANY_PROCESSES) {
      return INHERITED;
    }
    return mayIdle ? IDLE : MAX;
  }

  /** Beside other programs, the clients give up only the weight that would starve the node. */
  int besideOthers(double runnable, boolean mayIdle) {
    int ahead = processes < MANY_PROCESSES ? INHERITED : limit(processes, ALLOWED_SUDDEN_WEIGHT);
    return Math.min(Math.max(ahead, limit(runnable, ALLOWED_WEIGHT)), mayIdle ? IDLE : MAX);
  }

  /** Whether clients with this nice value would delay the heartbeats if they all woke up. */
  boolean isCrowdedAt(int nice) {
    return processes >= MANY_PROCESSES && nice < limit(processes, CROWDED_WEIGHT);
  }

  /** Returns the nice value at which these clients have about this weight on each CPU. */
  private int limit(double clients, int weight) {
    double excess = clients / cpus / weight;
    return excess <= 1 ? INHERITED : nodeNice + (int) (Math.log(excess) / Math.log(STEP));
  }
}
