package dev.regent.playground.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The user that runs the cluster's processes: the caller or, if that is root, a user without
 * privileges, because PostgreSQL refuses to run as root.
 *
 * @param name the user's name
 * @param prefix the words to put before a command so that it runs as that user
 */
public record Account(String name, List<String> prefix) {

  /** Copies the list. */
  public Account {
    prefix = List.copyOf(prefix);
  }

  /**
   * Chooses the account for this machine.
   *
   * @throws MachineException if there is no suitable account
   */
  public static Account choose() {
    String caller = System.getProperty("user.name", "");
    if (!caller.equals("root")) {
      return new Account(caller, List.of());
    }
    if (Programs.find("setpriv").isEmpty()) {
      throw new MachineException(
          "PostgreSQL refuses to run as root, and there is no setpriv (util-linux) here to"
              + " run it as another user: start the demo as an ordinary user");
    }
    return Stream.of(System.getenv("SUDO_USER"), "postgres", "nobody")
        .filter(name -> name != null && !name.equals("root"))
        .flatMap(name -> unprivileged(name).stream())
        .findFirst()
        .orElseThrow(
            () ->
                new MachineException(
                    "PostgreSQL refuses to run as root, and this machine has neither a"
                        + " user postgres nor a user 'nobody': start the demo as an ordinary user"));
  }

  private static Optional<Account> unprivileged(String name) {
    Programs.Outcome user = Programs.run(List.of("id", "-u", name));
    Programs.Outcome group = Programs.run(List.of("id", "-g", name));
    if (!user.succeeded() || !group.succeeded() || user.output().equals("0")) {
      return Optional.empty();
    }
    return Optional.of(
        new Account(
            name,
            List.of(
                "setpriv",
                "--reuid=" + user.output(),
                "--regid=" + group.output(),
                "--clear-groups",
                "--")));
  }

  /** Whether this user differs from the caller. */
  public boolean isAnother() {
    return !prefix.isEmpty();
  }

  /** Wraps a command so that it runs as this user. */
  public List<String> command(List<String> command) {
    List<String> all = new ArrayList<>(prefix);
    all.addAll(command);
    return all;
  }

  /**
   * Wraps a command so that it runs as this user in a separate process session, which a terminal's
   * Ctrl-C does not reach.
   */
  public List<String> detachedCommand(List<String> command) {
    List<String> all = new ArrayList<>();
    if (Programs.find("setsid").isPresent()) {
      all.add("setsid");
    }
    all.addAll(command(command));
    return all;
  }

  /**
   * Runs the program as this user to check that it works.
   *
   * @throws MachineException with the program's output or the error, if it fails
   */
  public void check(List<String> program) {
    Programs.Outcome outcome = Programs.run(command(program));
    if (!outcome.succeeded()) {
      throw new MachineException(
          "user %s cannot run %s: %s".formatted(name, program.getFirst(), outcome.output()));
    }
  }

  /** Creates a folder that this user owns and that no other user can read. */
  public void makeFolder(Path folder) {
    try {
      Files.createDirectory(folder);
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    takeOwnership(folder);
  }

  /** Makes this user the owner of a newly created folder and its files. */
  public void takeOwnership(Path folder) {
    if (!isAnother()) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      UserPrincipal owner =
          folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name);
      // Change the folder last, so that its new owner cannot add files during the walk.
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(owner);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
