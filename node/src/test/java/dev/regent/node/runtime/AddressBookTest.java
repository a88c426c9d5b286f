package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressBookTest {
  private static final String NAME = "pg-1";

  private final Queue<Runnable> lookups = new ArrayDeque<>();
  private List<String> answer = List.of();
  private Duration lookupTime = Duration.ZERO;
  private long now;
  private final AddressBook book = new AddressBook(this::resolve, lookups::add, () -> now);

  @Test
  void nameServerThatHangsDelaysNoCallerAndGetsOneQuestion() {
    refresh("192.0.2.1");
    for (int second = 0; second < 60; second++) {
      now += Duration.ofSeconds(1).toNanos();
      assertThat(book.addressOrName(NAME)).isEqualTo("192.0.2.1");
    }
    assertThat(lookups).hasSize(1);
    assertThat(book.of(NAME).failing()).isTrue();
  }

  @Test
  void vanishedNameKeepsItsAddressUntilItMoves() {
    refresh("192.0.2.1");
    assertThat(refresh().texts()).containsExactly("192.0.2.1");
    assertThat(book.of(NAME).failing()).isTrue();
    assertThat(refresh("192.0.2.2").texts()).containsExactly("192.0.2.2");
    assertThat(book.of(NAME).failing()).isFalse();
  }

  @Test
  void rotatedAnswerIsNoChange() {
    AddressBook.Entry first = refresh("192.0.2.1", "192.0.2.2");
    assertThat(refresh("192.0.2.2", "192.0.2.1")).isEqualTo(first);
  }

  @Test
  void slowAnswerIsUsedAndCountsAsFailing() {
    lookupTime = Duration.ofSeconds(5);
    assertThat(refresh("192.0.2.1").failing()).isTrue();
    assertThat(book.addressOrName(NAME)).isEqualTo("192.0.2.1");
  }

  @Test
  void unknownNameIsRetriedSoonerThanAKnownOneIsRefreshed() {
    refresh();
    assertThat(book.addressOrName(NAME)).isEqualTo(NAME);
    now += AddressBook.RETRY_INTERVAL.toNanos();
    assertThat(book.find(NAME)).isEmpty();
    answer = List.of("192.0.2.1");
    lookups.remove().run();
    now += AddressBook.RETRY_INTERVAL.toNanos();
    assertThat(book.find(NAME)).isPresent();
    assertThat(lookups).isEmpty();
  }

  @Test
  void storedAddressDoesNotReplaceAResolvedOne() {
    AddressBook.Entry stored = book.of("192.0.2.9");
    book.restore(NAME, stored);
    assertThat(book.of(NAME)).isEqualTo(stored);
    refresh("192.0.2.1");
    book.restore(NAME, stored);
    assertThat(book.addressOrName(NAME)).isEqualTo("192.0.2.1");
  }

  @Test
  void otherNamesAreNotRemembered() {
    assertThat(book.find("hooks.example")).isEmpty();
    assertThat(lookups).isEmpty();
  }

  @Test
  void javaResolvesAMembersNameFromTheBook() throws UnknownHostException {
    AddressBook.ofProcess().restore("stored.invalid", book.of("192.0.2.9"));
    assertThat(InetAddress.getAllByName("stored.invalid"))
        .extracting(InetAddress::getHostAddress)
        .containsExactly("192.0.2.9");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.255, true",
    "fd00::1, true",
    "[::1], true",
    "10.0.0.256, false",
    "10.0.0, false",
    "10.0.0.1., false",
    "10.0.0.1.example, false",
    "db, false",
    "host:1, false"
  })
  void addressesAreDistinguishedFromHostNames(String host, boolean isAddress) {
    assertThat(AddressBook.isAddress(host)).isEqualTo(isAddress);
  }

  private AddressBook.Entry refresh(String... addresses) {
    answer = List.of(addresses);
    now += AddressBook.REFRESH_INTERVAL.toNanos();
    book.of(NAME);
    lookups.remove().run();
    return book.of(NAME);
  }

  private List<InetAddress> resolve(String name) throws UnknownHostException {
    now += lookupTime.toNanos();
    List<InetAddress> found = new ArrayList<>();
    for (String address : answer) {
      found.add(InetAddress.getByName(address));
    }
    if (found.isEmpty()) {
      throw new UnknownHostException(name);
    }
    return found;
  }
}
