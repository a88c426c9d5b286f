package dev.regent.node.addresses;

import dev.regent.node.disk.Durable;
import dev.regent.node.runtime.AddressBook;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Stores the last addresses of the members' names, so that a node or a command can start without a
 * name server. Each line has a name, the result of its last lookup, and its addresses.
 */
public record AddressFile(Path witnessDirectory) {
  private static final String NAME = "addresses";
  private static final String FAILING = "failing";
  private static final int MAX_BYTES = 1 << 16;

  /** Adds the stored entries to this process's {@link AddressBook}. */
  public void restore() {
    read().forEach(AddressBook.ofProcess()::restore);
  }

  /** Skips whatever it cannot read, because the name server has the same information. */
  Map<String, AddressBook.Entry> read() {
    Map<String, AddressBook.Entry> entries = new TreeMap<>();
    try (InputStream file = Files.newInputStream(witnessDirectory.resolve(NAME))) {
      new String(file.readNBytes(MAX_BYTES), StandardCharsets.UTF_8)
          .lines()
          .map(line -> List.of(line.split(" ", -1)))
          .forEach(words -> parse(words).ifPresent(it -> entries.put(words.getFirst(), it)));
    } catch (IOException e) {
      // A cluster without host names has no such file.
    }
    return entries;
  }

  private static Optional<AddressBook.Entry> parse(List<String> words) {
    if (words.size() < 3 || !words.stream().skip(2).allMatch(AddressBook::isAddress)) {
      return Optional.empty();
    }
    try {
      List<InetAddress> addresses = new ArrayList<>();
      for (String text : words.subList(2, words.size())) {
        byte[] bytes = InetAddress.getByName(text).getAddress();
        addresses.add(InetAddress.getByAddress(words.getFirst(), bytes));
      }
      return Optional.of(new AddressBook.Entry(addresses, words.get(1).equals(FAILING)));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  void write(Map<String, AddressBook.Entry> entries) throws IOException {
    Durable.write(
        witnessDirectory.resolve(NAME),
        entries.entrySet().stream()
            .filter(each -> !each.getValue().addresses().isEmpty())
            .map(each -> line(each.getKey(), each.getValue()))
            .collect(Collectors.joining()));
  }

  private static String line(String name, AddressBook.Entry entry) {
    return "%s %s %s\n"
        .formatted(name, entry.failing() ? FAILING : "resolved", String.join(" ", entry.texts()));
  }
}
