package dev.regent.node.settings;

import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configured member list, and this node's own entry in it. */
final class ConfiguredMembers {
  static final String HOST = "[^\\s/,@?]+";

  static final String NAME = "[a-z][a-z0-9-]{0,39}";

  private static final String NAME_EXPECTED =
      "a name of up to 40 characters from a-z, 0-9 and '-' is expected, starting with a letter";

  /** With fewer than three members, one failure leaves no majority. */
  private static final int MIN_MEMBERS = 3;

  private static final int MIN_DATA_MEMBERS = 2;

  private static final int MAX_PRIORITY = 1000;

  private static final int PORT = 7355;
  private static final int RING_PORT = 7356;
  private static final int POSTGRES_PORT = 5432;
  private static final int MANAGEMENT_PORT = 7626;

  /** A placeholder for a missing or invalid member, used until the error is reported. */
  private static final Member PLACEHOLDER =
      new Member(
          new MemberId("nobody"),
          Role.ARBITER,
          "",
          PORT,
          RING_PORT,
          POSTGRES_PORT,
          MANAGEMENT_PORT,
          0,
          false,
          false);

  private final Section regent;
  private final List<Member> members;
  private final Map<MemberId, String> published = new LinkedHashMap<>();
  private final Map<MemberId, String> pages = new LinkedHashMap<>();
  private final String ownName;

  ConfiguredMembers(Section regent) {
    this.regent = regent;
    this.members =
        regent.sections("members").stream()
            .map(section -> member(section, published, pages))
            .toList();
    this.ownName = regent.text("member");
  }

  /** Reads a single member in the format of the member list. */
  static Member one(Section section) {
    return member(section, new LinkedHashMap<>(), new LinkedHashMap<>());
  }

  List<Member> all() {
    return members;
  }

  Map<MemberId, String> published() {
    return published;
  }

  Map<MemberId, String> pages() {
    return pages;
  }

  Member me() {
    return members.stream()
        .filter(member -> member.name().name().equals(ownName))
        .findFirst()
        .orElse(PLACEHOLDER);
  }

  /** Reports conflicts between the members. */
  void check() {
    if (members.isEmpty()) {
      regent.reportError(
          "members", "a list of {name, role, host} is expected, the same on every member");
      return;
    }
    // The cluster is created in the site of the first data member. The members of that site must
    // form a valid cluster without the other sites.
    Optional<Member> founder =
        members.stream().filter(member -> member.role() == Role.DATA).findFirst();
    String site = founder.map(Member::site).orElse("");
    List<Member> founding = members.stream().filter(member -> member.site().equals(site)).toList();
    String where =
        site.isEmpty() ? "" : "in site %s, where the cluster is created, ".formatted(site);
    long withData = founding.stream().filter(member -> member.role() == Role.DATA).count();
    if (withData == 0) {
      regent.reportError(
          "no member has role = data, so there would be no database: configure at least two");
    } else if (withData < MIN_DATA_MEMBERS) {
      regent.reportError(
          where
              + "only one member has role = data, so the primary would have no standby: configure at least two");
    }
    if (founding.size() < MIN_MEMBERS) {
      regent.reportError(
          where
              + ("with %d member(s), one failure leaves no majority: configure at least %d, one"
                      + " of which may be an arbiter")
                  .formatted(founding.size(), MIN_MEMBERS));
    }
    if (withData >= MIN_DATA_MEMBERS
        && founding.stream().filter(Member::promotable).count() < MIN_DATA_MEMBERS) {
      regent.reportError(
          "fewer than two members could become primary: remove nofailover or nosync from a data member");
    }
    if (founder.isPresent() && !founder.get().promotable()) {
      regent.reportError(
          "the first member with role = data creates the cluster, so it cannot have"
              + " nofailover or nosync");
    }
    checkDuplicates();
    checkMe();
  }

  private void checkMe() {
    String names =
        members.stream().map(member -> member.name().name()).collect(Collectors.joining(", "));
    if (ownName.isBlank()) {
      regent.reportError(
          "this node's member name is not set: set the environment variable REGENT_MEMBER or the"
              + " key regent.member to one of "
              + names);
    } else if (me().name().equals(PLACEHOLDER.name())) {
      regent.reportError("member", "not one of the members " + names);
    }
  }

  private void checkDuplicates() {
    members.stream()
        .collect(Collectors.groupingBy(Member::name, LinkedHashMap::new, Collectors.counting()))
        .forEach(
            (name, count) -> {
              if (count > 1) {
                regent.reportError("%d members have the name %s".formatted(count, name));
              }
            });
    Map<String, String> owners = new HashMap<>();
    for (Member member : members) {
      addresses(member)
          .forEach(
              (use, port) -> {
                String address = member.host().toLowerCase(Locale.ROOT) + ":" + port;
                String owner = "%s of %s".formatted(use, member.name());
                String other = owners.putIfAbsent(address, owner);
                if (other != null) {
                  regent.reportError(
                      "%s is used twice: as %s and as %s".formatted(address, other, owner));
                }
              });
    }
  }

  private static Map<String, Integer> addresses(Member member) {
    Map<String, Integer> addresses = new LinkedHashMap<>();
    addresses.put("port", member.port());
    addresses.put("ring-port", member.ringPort());
    addresses.put("management-port", member.managementPort());
    if (member.role() == Role.DATA) {
      addresses.put("postgres-port", member.postgresPort());
    }
    return addresses;
  }

  private static Member member(
      Section section, Map<MemberId, String> published, Map<MemberId, String> pages) {
    MemberId name = name(section);
    String role =
        section.choice("role", Stream.of(Role.values()).map(ConfiguredMembers::written).toList());
    Member member =
        new Member(
            name,
            role.equals(written(Role.DATA)) ? Role.DATA : Role.ARBITER,
            host(section),
            section.port("port", PORT),
            section.port("ring-port", RING_PORT),
            section.port("postgres-port", POSTGRES_PORT),
            section.port("management-port", MANAGEMENT_PORT),
            section.has("priority") ? section.integer("priority", 0, MAX_PRIORITY) : 0,
            role.equals(written(Role.DATA)) && !isSetIn(section, "nofailover", "nosync"),
            false,
            section.has("site") ? section.text("site", NAME, NAME_EXPECTED) : "");
    address(section, "published").ifPresent(address -> published.put(name, address));
    address(section, "published-page").ifPresent(address -> pages.put(name, address));
    section.rejectUnknownKeys();
    return member;
  }

  /**
   * Reads a host, without the brackets of an IPv6 address. It must be valid in a URI, because
   * members address each other by URIs.
   */
  private static String host(Section section) {
    String host =
        section
            .text("host", HOST, "an address or a host name is expected")
            .replaceFirst("^\\[(.*)]$", "$1");
    if (host.matches(HOST) && !isInUri(host.contains(":") ? "[" + host + "]" : host)) {
      section.reportError(
          "host", "an IP address or a valid host name is expected, without a port or underscores");
    }
    return host;
  }

  private static boolean isInUri(String host) {
    try {
      return new URI("regent://" + host).getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static Optional<String> address(Section section, String key) {
    return section.has(key)
        ? Optional.of(reachable(section.text(key, HOST + ":\\d{1,5}", "host:port is expected")))
        : Optional.empty();
  }

  /**
   * Corrects a published address that was built from a Docker Compose port variable.
   *
   * <p>The file application.conf expects the variable to hold only a port, and puts {@code
   * localhost:} before it. Compose also accepts {@code ADDRESS:PORT} as the value, which results in
   * {@code localhost:ADDRESS:PORT}. This method changes that result to {@code ADDRESS:PORT}, or to
   * {@code localhost:PORT} if the address is a loopback or wildcard address.
   */
  private static String reachable(String address) {
    return address
        .replaceFirst("^localhost:(?:127\\.0\\.0\\.1|0\\.0\\.0\\.0|\\[::1?]):", "localhost:")
        .replaceFirst("^localhost:(?=.+:\\d+$)", "");
  }

  /**
   * Whether any of these flags is true. The flags {@code nofailover} and {@code nosync} are
   * synonyms in Regent, because the synchronous standbys are exactly the standbys that may be
   * promoted.
   */
  private static boolean isSetIn(Section section, String... words) {
    boolean set = false;
    for (String word : words) {
      set |= section.has(word) && section.flag(word);
    }
    return set;
  }

  private static MemberId name(Section section) {
    String name = section.text("name", NAME, NAME_EXPECTED);
    return name.matches(NAME) ? new MemberId(name) : PLACEHOLDER.name();
  }

  private static String written(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }
}
