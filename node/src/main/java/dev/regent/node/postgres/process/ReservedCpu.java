package dev.regent.node.postgres.process;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.Libc;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Keeps one CPU free of clients, where that costs PostgreSQL no throughput. Linux can starve a
 * thread behind hundreds of runnable processes on the same CPU, whatever their priority, if their
 * group is throttled or if they all exit. Not thread-safe.
 */
final class ReservedCpu implements AutoCloseable {
  private static final int MASK_BYTES = 1024;

  private final MethodHandle setAffinity = Libc.function("sched_setaffinity");
  private final ByteBuffer mask = ByteBuffer.allocateDirect(MASK_BYTES);
  private final long address = Libc.addressOf(mask);

  private final String postmaster;
  private final BitSet all;
  private final BitSet reserved = new BitSet();
  private final BitSet others;
  private BitSet ofClients;
  private BitSet ofNode;

  ReservedCpu(long postmaster) throws IOException {
    this.postmaster = Long.toString(postmaster);
    if ((int) Libc.call(Libc.function("sched_getaffinity"), 0, MASK_BYTES, address) != 0) {
      throw new IOException("the kernel rejects sched_getaffinity");
    }
    all = BitSet.valueOf(mask);
    // The choice is random, so that the servers of one machine do not all avoid the same CPU.
    reserved.set(all.stream().toArray()[ThreadLocalRandom.current().nextInt(all.cardinality())]);
    others = (BitSet) all.clone();
    if (all.cardinality() > 1) {
      others.andNot(reserved);
    }
    ofClients = all;
    ofNode = all;
  }

  /**
   * Keeps all clients off the reserved CPU while the limit, which is in CPUs, lets them use no more
   * than the others anyway. Returns whether that has changed.
   *
   * @param pids the clients' processes. They are read only after a change
   */
  boolean update(double limit, Stream<String> pids) throws IOException {
    BitSet wanted = limit <= others.cardinality() ? others : all;
    if (wanted.equals(ofClients)) {
      return false;
    }
    apply(wanted, pids);
    ofClients = wanted;
    return true;
  }

  int cpusOfClients() {
    return ofClients.cardinality();
  }

  boolean excludesClients() {
    return !ofClients.equals(all);
  }

  /** Keeps one process off the reserved CPU, or treats it like the other clients. */
  void exclude(String pid, boolean isExcluded) throws IOException {
    apply(isExcluded ? others : ofClients, Stream.of(pid));
  }

  /** Gives a process the CPUs that the node has now. */
  void keepWithNode(String pid) throws IOException {
    apply(ofNode, Stream.of(pid));
  }

  /**
   * Binds the node's threads and its programs, such as {@code nft}, to the reserved CPU, or
   * releases them. The kernel would otherwise move them to the clients' CPUs. New programs inherit
   * the binding, so release the threads when the peak or the server has ended.
   *
   * @param companions the processes that commits and health checks wait for
   */
  void bindNode(boolean isBound, Stream<String> companions) throws IOException {
    BitSet wanted = isBound ? reserved : all;
    if (!wanted.equals(ofNode)) {
      apply(wanted, companions);
    }
    // The second pass finds the threads that have inherited the old value during the first.
    for (int pass = 0; pass < 2 && !wanted.equals(ofNode); pass++) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
        apply(wanted, threads.flatMap(this::withPrograms));
      }
    }
    ofNode = wanted;
  }

  private Stream<String> withPrograms(Path thread) {
    return Stream.concat(Stream.of(thread.toFile().getName()), Processes.children(thread).stream())
        .filter(id -> !id.equals(postmaster));
  }

  @Override
  public void close() throws IOException {
    bindNode(false, Stream.of());
  }

  private void apply(BitSet cpus, Stream<String> ids) throws IOException {
    mask.put(0, new byte[MASK_BYTES]).put(0, cpus.toByteArray());
    for (String id : (Iterable<String>) ids::iterator) {
      var unused = Libc.call(setAffinity, Long.parseLong(id), MASK_BYTES, address);
    }
  }
}
