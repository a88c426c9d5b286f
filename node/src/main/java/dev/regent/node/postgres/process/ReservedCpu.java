package dev.regent.node.postgres.process;

import dev.regent.node.runtime.Libc;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Keeps PostgreSQL off one CPU if the CPU limit of its control group lets it use no more than the
 * others anyway. In a throttled group, Linux can starve a thread for minutes behind hundreds of
 * runnable processes on the same CPU, whatever their priority. Not thread-safe.
 */
final class ReservedCpu {
  private static final int MASK_BYTES = 1024;

  private final MethodHandle getAffinity = Libc.function("sched_getaffinity");
  private final MethodHandle setAffinity = Libc.function("sched_setaffinity");
  private final ByteBuffer mask = ByteBuffer.allocateDirect(MASK_BYTES);

  /** The choice is random, so that the servers of one machine do not all avoid the same CPU. */
  private final int choice = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);

  private BitSet applied;

  ReservedCpu() throws IOException {
    applied = own();
  }

  /**
   * Follows a change of the limit, which is in CPUs, and returns whether that had an effect.
   *
   * @param pids the server's processes. They are read only after a change
   */
  boolean update(double limit, Stream<String> pids) throws IOException {
    BitSet wanted = own();
    if (limit <= wanted.cardinality() - 1) {
      wanted.clear(wanted.stream().toArray()[choice % wanted.cardinality()]);
    }
    if (wanted.equals(applied)) {
      return false;
    }
    mask.put(0, new byte[MASK_BYTES]).put(0, wanted.toByteArray());
    long address = Libc.addressOf(mask);
    for (String pid : (Iterable<String>) pids::iterator) {
      var unused = Libc.call(setAffinity, Long.parseLong(pid), MASK_BYTES, address);
    }
    applied = wanted;
    return true;
  }

  private BitSet own() throws IOException {
    if ((int) Libc.call(getAffinity, 0, MASK_BYTES, Libc.addressOf(mask)) != 0) {
      throw new IOException("the kernel rejects sched_getaffinity");
    }
    return BitSet.valueOf(mask);
  }
}
