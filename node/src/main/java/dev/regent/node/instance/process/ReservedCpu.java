package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.runtime.Libc;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Keeps PostgreSQL's processes off one CPU, and can bind the node to it. Not thread-safe. */
final class ReservedCpu implements AutoCloseable {
  private static final int MASK_BYTES = 1024;
  private static final int GUESTS = 16;

  /** So many processes cannot starve a node with priority, even if they all share its CPU. */
  private static final int HARMLESS = 100;

  private static final String THIS_THREAD = "0";

  private enum Place {
    /** The title is read in the next update, by which a member has logged in. */
    NEW,
    /** Had not logged in by then, and stays off the node's CPU. */
    LOGGING_IN,
    EXCLUDED,
    GUEST,
    UNRESTRICTED,
    WITH_NODE
  }

  private final MethodHandle setAffinity = Libc.function("sched_setaffinity");
  private final ByteBuffer mask = ByteBuffer.allocateDirect(MASK_BYTES);
  private final long address = Libc.addressOf(mask);

  private final String postmaster;
  private final int count;

  /** The mask that leaves a process as unrestricted as the node was. */
  private final BitSet all;

  private final BitSet reserved = new BitSet();
  private final BitSet others;
  private final Map<String, Place> places = new HashMap<>();
  private BitSet ofNode;

  ReservedCpu(long postmaster) throws IOException {
    this.postmaster = Long.toString(postmaster);
    BitSet usable = affinity();
    count = usable.cardinality();
    all = unrestricted(usable);
    // The choice is random, so that the servers of one machine do not all avoid the same CPU.
    reserved.set(usable.stream().toArray()[ThreadLocalRandom.current().nextInt(count)]);
    others = (BitSet) all.clone();
    others.andNot(reserved);
    ofNode = all;
  }

  private BitSet affinity() throws IOException {
    mask.put(0, new byte[MASK_BYTES]);
    if ((int) Libc.call(Libc.function("sched_getaffinity"), 0, MASK_BYTES, address) != 0) {
      throw new IOException("the kernel rejects sched_getaffinity");
    }
    return BitSet.valueOf(mask);
  }

  /**
   * Returns a mask with every possible CPU, unless the operator has set an affinity. The kernel
   * remembers a mask, so one with only today's CPUs would exclude those that are added later.
   */
  private BitSet unrestricted(BitSet usable) throws IOException {
    BitSet every = new BitSet();
    every.set(0, MASK_BYTES * Byte.SIZE);
    apply(every, Stream.of(THIS_THREAD));
    if (affinity().equals(usable)) {
      return every;
    }
    apply(usable, Stream.of(THIS_THREAD));
    return usable;
  }

  /** Whether a process may use this CPU after the release, even if it does not exist yet. */
  boolean releases(int cpu) {
    return all.get(cpu);
  }

  /** Returns the number of CPUs that remain for PostgreSQL. */
  int remaining() {
    return count - 1;
  }

  boolean isReserved() {
    return !places.isEmpty();
  }

  /**
   * Moves the postmaster's children off the reserved CPU. New ones are moved before any title is
   * read, because that takes much longer.
   *
   * @param bindsNode whether the node runs only on that CPU. The kernel would otherwise move it to
   *     the crowded ones
   */
  void reserve(List<String> children, boolean bindsNode) throws IOException {
    places.keySet().retainAll(Set.copyOf(children));
    List<String> unread = at(Place.NEW).toList();
    apply(others, children.stream().filter(pid -> places.putIfAbsent(pid, Place.NEW) == null));
    bindNode(bindsNode ? reserved : all);
    for (String pid : unread) {
      Place place = Processes.title(pid).map(ReservedCpu::placeOf).orElse(Place.EXCLUDED);
      move(Stream.of(pid), place, place == Place.WITH_NODE ? ofNode : others);
    }
  }

  private static Place placeOf(String title) {
    if (ProcessTitles.ON_COMMIT_PATH.matcher(title).matches()) {
      return Place.WITH_NODE;
    }
    return ProcessTitles.isLoggingIn(title) ? Place.LOGGING_IN : Place.EXCLUDED;
  }

  /**
   * Shares the reserved CPU of a node with priority. A small number of sessions may use every CPU,
   * so that they do not wait behind a connection storm. Of a large number, a few keep it in use.
   */
  void share() throws IOException {
    if (at(Place.EXCLUDED, Place.GUEST, Place.UNRESTRICTED).count() <= HARMLESS) {
      move(at(Place.EXCLUDED, Place.GUEST), Place.UNRESTRICTED, all);
    } else {
      move(at(Place.UNRESTRICTED), Place.EXCLUDED, others);
      move(at(Place.EXCLUDED).limit(GUESTS - at(Place.GUEST).count()), Place.GUEST, reserved);
    }
  }

  /** Gives all CPUs back to the postmaster's children and to the node. */
  void release(List<String> children) throws IOException {
    apply(all, children.stream().filter(places::containsKey));
    places.clear();
    bindNode(all);
  }

  /** A new server would otherwise inherit the node's single CPU. */
  @Override
  public void close() throws IOException {
    release(List.of());
  }

  private Stream<String> at(Place... wanted) {
    Set<Place> any = Set.of(wanted);
    return places.keySet().stream().filter(pid -> any.contains(places.get(pid)));
  }

  private void move(Stream<String> pids, Place place, BitSet cpus) throws IOException {
    List<String> moved = pids.toList();
    moved.forEach(pid -> places.put(pid, place));
    apply(cpus, moved.stream());
  }

  /** Also binds the node's programs, such as {@code nft}. */
  private void bindNode(BitSet cpus) throws IOException {
    if (cpus.equals(ofNode)) {
      return;
    }
    ofNode = cpus;
    apply(cpus, at(Place.WITH_NODE));
    // The second pass finds the threads that have inherited the old value during the first.
    for (int pass = 0; pass < 2; pass++) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
        apply(cpus, threads.flatMap(this::withPrograms));
      }
    }
  }

  private Stream<String> withPrograms(Path thread) {
    return Stream.concat(Stream.of(thread.toFile().getName()), Processes.children(thread).stream())
        .filter(id -> !id.equals(postmaster));
  }

  /** A failure is ignored, because some processes have always exited in the meantime. */
  private void apply(BitSet cpus, Stream<String> ids) throws IOException {
    mask.put(0, new byte[MASK_BYTES]).put(0, cpus.toByteArray());
    for (String id : ids.toList()) {
      var unused = Libc.call(setAffinity, Long.parseLong(id), MASK_BYTES, address);
    }
  }
}
