package dev.regent.node.runtime;

import static java.net.spi.InetAddressResolver.LookupPolicy.IPV4;
import static java.net.spi.InetAddressResolver.LookupPolicy.IPV4_FIRST;
import static java.net.spi.InetAddressResolver.LookupPolicy.IPV6;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The last known addresses of the members' host names. No method waits for a name server: using a
 * name refreshes it in the background, and a failed lookup keeps its addresses. Thread-safe.
 */
public final class AddressBook {
  static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  /** A name that has never resolved probably belongs to a member that is about to start. */
  static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  /** A lookup that takes longer has waited for a name server that does not answer. */
  static final Duration SLOW_LOOKUP = Duration.ofSeconds(4);

  private static final int THREADS = 16;
  private static final Pattern ADDRESS =
      Pattern.compile("((25[0-5]|(2[0-4]|1?\\d)?\\d)(\\.(?!$)|$)){4}|[\\[\\p{XDigit}]*:.*");
  private static final AddressBook OF_PROCESS =
      new AddressBook(
          AddressBook::askSystem,
          Threads.boundedPool("name lookup", THREADS, Duration.ofSeconds(1)),
          System::nanoTime);

  /** The operating system's resolver, once {@link AddressBookResolver} has received it. */
  static volatile @Nullable InetAddressResolver system;

  private final Resolver resolver;
  private final Executor lookups;
  private final LongSupplier clock;
  private final Map<String, Name> names = new ConcurrentHashMap<>();

  interface Resolver {
    List<InetAddress> resolve(String name) throws UnknownHostException;
  }

  /**
   * What is known about a host.
   *
   * @param addresses empty if the name has never resolved
   * @param failing whether the last lookup failed, or is or was slow
   */
  public record Entry(List<InetAddress> addresses, boolean failing) {
    /** Returns the addresses as PostgreSQL and nftables expect them. */
    public List<String> texts() {
      return addresses.stream().map(it -> it.getHostAddress().replaceAll("%.*", "")).toList();
    }
  }

  AddressBook(Resolver resolver, Executor lookups, LongSupplier clock) {
    this.resolver = resolver;
    this.lookups = lookups;
    this.clock = clock;
  }

  public static AddressBook ofProcess() {
    return OF_PROCESS;
  }

  /** Whether the host is an IP address instead of a name. */
  public static boolean isAddress(String host) {
    return ADDRESS.matcher(host).matches();
  }

  /** Returns what is known about a member's host, and remembers its name from now on. */
  public Entry of(String host) {
    if (!isAddress(host)) {
      return names.computeIfAbsent(host, Name::new).use();
    }
    try {
      return new Entry(List.of(InetAddress.getByName(host)), false);
    } catch (UnknownHostException e) {
      return new Entry(List.of(), true);
    }
  }

  /** Returns the first known address of a member's host, or else the host itself. */
  public String addressOrName(String host) {
    return isAddress(host) ? host : of(host).texts().stream().findFirst().orElse(host);
  }

  /** Adds an entry that was stored earlier, unless the name has resolved since. */
  public void restore(String name, Entry stored) {
    names.computeIfAbsent(name, Name::new).restore(stored);
  }

  /** Returns the addresses of a name that this book knows, without adding other names. */
  Optional<List<InetAddress>> find(String name) {
    return Optional.ofNullable(names.get(name))
        .map(it -> it.use().addresses())
        .filter(addresses -> !addresses.isEmpty());
  }

  private final class Name {
    private final String name;
    private Entry entry = new Entry(List.of(), false);
    private boolean isLookingUp;
    private final Deadline slow = Deadline.after(SLOW_LOOKUP, clock);
    private Deadline nextLookup = Deadline.after(Duration.ZERO, clock);

    Name(String name) {
      this.name = name;
    }

    synchronized Entry use() {
      if (isLookingUp && slow.hasPassed()) {
        entry = new Entry(entry.addresses(), true);
      } else if (!isLookingUp && nextLookup.hasPassed()) {
        isLookingUp = true;
        slow.renew();
        lookups.execute(this::lookUp);
      }
      return entry;
    }

    synchronized void restore(Entry stored) {
      entry = entry.addresses().isEmpty() ? stored : entry;
    }

    private void lookUp() {
      List<InetAddress> found = List.of();
      try {
        found = resolver.resolve(name);
      } catch (UnknownHostException e) {
        // The entry records the failure.
      } finally {
        update(found);
      }
    }

    private synchronized void update(List<InetAddress> found) {
      // A name server that rotates its answers does not move the name.
      boolean isSame = found.isEmpty() || Set.copyOf(found).equals(Set.copyOf(entry.addresses()));
      entry = new Entry(isSame ? entry.addresses() : found, found.isEmpty() || slow.hasPassed());
      Duration interval = entry.addresses().isEmpty() ? RETRY_INTERVAL : REFRESH_INTERVAL;
      nextLookup = Deadline.after(interval, clock);
      isLookingUp = false;
    }
  }

  /** Bypasses {@link InetAddress}, which makes all users of a name wait for a running lookup. */
  private static List<InetAddress> askSystem(String name) throws UnknownHostException {
    if (system == null) {
      var unused = InetAddress.getByName("localhost"); // The first lookup loads the resolvers.
    }
    InetAddressResolver resolver = system;
    return resolver == null
        ? List.of(InetAddress.getAllByName(name))
        : resolver.lookupByName(name, LookupPolicy.of(IPV4 | IPV6 | IPV4_FIRST)).toList();
  }
}
