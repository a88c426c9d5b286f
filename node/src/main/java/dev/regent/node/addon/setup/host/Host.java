package dev.regent.node.addon.setup.host;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.api.AddOn;
import dev.regent.node.disk.Durable;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The machine that is being set up.
 *
 * @param root the root of its file system, which is a temporary directory in tests
 * @param addOns the add-ons with which a node runs on it
 * @param output prints one line for the operator
 */
public record Host(
    Path root,
    Programs programs,
    Network network,
    Map<String, String> environment,
    List<AddOn> addOns,
    Consumer<String> output) {
  /** Configuration management tools search the output for this sentence. Do not reword it. */
  public static final String UNCHANGED = "Nothing was changed.";

  public static final String CONFIGURATION = "/etc/regent";
  public static final String STATE = "/var/lib/regent";

  /** Returns the machine on which this process runs. */
  public static Host local(List<AddOn> addOns, Consumer<String> output) {
    return new Host(
        Path.of("/"),
        new LocalPrograms(Map.of()),
        new LocalNetwork(),
        System.getenv(),
        addOns,
        output);
  }

  /** Locates an absolute path of this machine. */
  public Path path(Object absolute) {
    Path path = Path.of(absolute.toString());
    return path.startsWith(root) ? path : root.resolve(path.toString().replaceFirst("^/", ""));
  }

  /** Locates a file in the member's configuration directory. */
  public Path configuration(String name) {
    return path(CONFIGURATION).resolve(name);
  }

  /** Prints a line, which is formatted like {@link String#formatted}. */
  public void say(String format, Object... arguments) {
    output.accept(format.formatted(arguments));
  }

  /** Whether setup runs in a container, where Docker starts the member instead of systemd. */
  public boolean isContainer() {
    return !Files.isDirectory(path("/run/systemd/system"));
  }

  /** Returns the command with which the operator runs setup here. */
  public String setupCommand() {
    return isContainer() ? "docker compose run --rm setup" : "regent setup";
  }

  /** Returns the command that installs a package here. */
  public String installCommand(String name) {
    return (Files.exists(path("/usr/bin/dnf")) ? "dnf install " : "apt install ") + name;
  }

  /** Whether the program is on the search path. */
  public boolean has(String program) throws IOException {
    return programs.run("sh", "-c", "command -v \"$0\"", program).succeeded();
  }

  /** Returns the members in {@code regent status}. There are none if no node answers. */
  public JsonNode reportedMembers() throws IOException {
    String status = programs.run("regent", "status", "--json").text();
    return PlainJson.mapper().readTree(status).path("members");
  }

  /** Returns the directory with the programs of this version, in Debian's or the PGDG layout. */
  public Optional<String> postgresPrograms(int version) {
    return Stream.of("/usr/lib/postgresql/" + version + "/bin", "/usr/pgsql-" + version + "/bin")
        .filter(folder -> Files.isExecutable(path(folder).resolve("postgres")))
        .findFirst();
  }

  /** Returns the supported major versions of PostgreSQL that are installed, newest first. */
  public List<Integer> postgresVersions() {
    return IntStream.rangeClosed(KnownVersions.OLDEST, KnownVersions.NEWEST)
        .filter(version -> postgresPrograms(version).isPresent())
        .boxed()
        .toList()
        .reversed();
  }

  /** Lets the user postgres read this directory tree, but not change it. */
  public void shareWithPostgres(Path folder) throws IOException {
    programs.run("chown", "-R", "root:postgres", folder.toString()).orFail();
    programs.run("chmod", "-R", "u=rwX,g=rX,o=", folder.toString()).orFail();
  }

  /** Copies the contents of a directory into another one, and flushes them to disk. */
  public void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    programs.run("cp", "-r", from + "/.", to.toString()).orFail();
    Durable.syncTree(to);
  }
}
