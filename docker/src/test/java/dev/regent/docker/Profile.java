package dev.regent.docker;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.ARBITER_NEW;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static dev.regent.docker.Member.PG_SLAVE_NEW;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Sets of members: those of docker-compose.yml alone, with its profile, or with another file. */
enum Profile {
  NONE,
  QUORUM,

  /** The volume of {@code pg-slave} is small, and does not outlive its container. */
  SMALL_DISK,

  /** {@code pg-slave-new} is in another site, behind a slow network link. */
  TWO_SITES,

  /** Each member is in its own availability zone, behind a link whose quality a test sets. */
  ZONES,

  /** All volumes are small, and a subscriber runs next to the members. */
  OPERATIONS,
  /** Like {@link #OPERATIONS}, but each member's volume is one of the {@link LoopDisks}. */
  POWER_CUTS;

  List<Member> members() {
    return switch (this) {
      case NONE, SMALL_DISK, ZONES, OPERATIONS, POWER_CUTS -> List.of(PG_MASTER, PG_SLAVE, ARBITER);
      case QUORUM -> List.of(PG_MASTER, PG_SLAVE, ARBITER, PG_SLAVE_NEW, ARBITER_NEW);
      case TWO_SITES -> List.of(PG_MASTER, PG_SLAVE, ARBITER, PG_SLAVE_NEW);
    };
  }

  List<Member> data() {
    return members().stream().filter(Member::hasData).toList();
  }

  /** All data members but that one. */
  List<Member> dataBut(Member one) {
    return data().stream().filter(member -> member != one).toList();
  }

  /** Returns the options of {@code docker compose} for this profile. */
  List<String> options(Path root) {
    Stream<String> files = files(root).stream().flatMap(file -> Stream.of("--file", file));
    return this == QUORUM ? List.of("--profile", "quorum") : files.toList();
  }

  /** Returns the Compose files of this profile. */
  List<String> files(Path root) {
    String usual = root.resolve("docker-compose.yml").toString();
    return switch (this) {
      case NONE, QUORUM -> List.of(usual);
      case SMALL_DISK -> List.of(usual, beside(root, "small-disk.yml"));
      case TWO_SITES -> List.of(usual, beside(root, "two-sites.yml"));
      case ZONES -> List.of(usual, beside(root, "zones.yml"));
      case OPERATIONS ->
          Files.isDirectory(root.resolve("target/postgresql/18"))
              ? List.of(usual, beside(root, "operations.yml"), beside(root, "two-versions.yml"))
              : List.of(usual, beside(root, "operations.yml"));
      case POWER_CUTS ->
          Stream.concat(OPERATIONS.files(root).stream(), Stream.of(beside(root, "power-cuts.yml")))
              .toList();
    };
  }

  private static String beside(Path root, String file) {
    return root.resolve("docker/src/test/resources").resolve(file).toString();
  }
}
