package dev.regent.node.postgres.supervisors;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the command lines of the services that mention a supervisor from systemd's files. */
record ServiceUnits(MachineFiles files) {
  private static final String OWN = "/etc/systemd/system";

  /** The directories of units. A file in a later one replaces that in an earlier one. */
  private static final List<String> FOLDERS =
      List.of(
          "/lib/systemd/system", "/usr/lib/systemd/system", "/usr/local/lib/systemd/system", OWN);

  private static final String SERVICE = ".service";
  private static final Pattern MENTION = Pattern.compile("patroni|repmgrd|pg_autoctl");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");

  List<Launch> all() {
    Map<String, Path> units = new TreeMap<>();
    for (String folder : FOLDERS) {
      files.list(files.path(folder), "*" + SERVICE).forEach(it -> units.put(nameOf(it), it));
    }
    Set<String> enabled =
        files.matching(OWN + "/*.{wants,requires}/*" + SERVICE).stream()
            .map(ServiceUnits::nameOf)
            .collect(Collectors.toSet());
    List<Launch> found = new ArrayList<>();
    units.forEach(
        (name, file) -> {
          String text = files.read(file) + dropIns(name);
          if (MENTION.matcher(text).find()) {
            for (String instance : instances(name, text, enabled)) {
              String own = instance.equals(name) ? "" : dropIns(instance);
              found.add(launch(instance, text + own, enabled.contains(instance)));
            }
          }
        });
    if (!units.containsKey("repmgrd")) {
      debianRepmgr().ifPresent(found::add);
    }
    return found;
  }

  private static String nameOf(Path unit) {
    String file = String.valueOf(unit.getFileName());
    return file.substring(0, file.length() - SERVICE.length());
  }

  private Path dropInFolder(String unit) {
    return files.path(OWN).resolve(unit + SERVICE + ".d");
  }

  private String dropIns(String unit) {
    return files.list(dropInFolder(unit), "*.conf").stream()
        .map(file -> "\n" + files.read(file))
        .collect(Collectors.joining());
  }

  /** A template has the instances that are enabled, and those that have a configuration file. */
  private Set<String> instances(String name, String text, Set<String> enabled) {
    if (!name.endsWith("@")) {
      return Set.of(name);
    }
    Set<String> instances = new TreeSet<>();
    enabled.stream().filter(unit -> unit.startsWith(name)).forEach(instances::add);
    for (String word : words(last(text, "ExecStart"))) {
      Matcher parts = Pattern.compile("(/[\\w/.-]*/)([\\w.-]*)%i([\\w.-]*)").matcher(word);
      if (parts.matches()) {
        for (Path file : files.matching(word.replace("%i", "*"))) {
          String found = String.valueOf(file.getFileName());
          int end = found.length() - parts.group(3).length();
          instances.add(name + found.substring(parts.group(2).length(), end));
        }
      }
    }
    return instances;
  }

  private Launch launch(String unit, String template, boolean enabled) {
    String instance = unit.substring(unit.indexOf('@') + 1);
    String text = template.replace("%i", instance).replace("%I", instance.replace('-', '/'));
    Map<String, String> environment = new HashMap<>();
    for (String line : values(text, "Environment")) {
      Launch.addVariables(environment, words(line).toArray(String[]::new));
    }
    for (String file : values(text, "EnvironmentFile")) {
      environment.putAll(variablesIn(file.replaceFirst("^-", "")));
    }
    String command =
        VARIABLE
            .matcher(last(text, "ExecStart").replaceFirst("^[-@+!:]+", ""))
            .replaceAll(it -> Matcher.quoteReplacement(environment.getOrDefault(it.group(1), "")));
    return new Launch(
        words(command),
        environment,
        files.path(last(text, "WorkingDirectory")),
        Optional.of(unit),
        enabled && !isBlocked(unit),
        Optional.empty());
  }

  /** Debian starts repmgrd with an init script, for which systemd generates a unit. */
  private Optional<Launch> debianRepmgr() {
    Map<String, String> defaults = variablesIn("/etc/default/repmgrd");
    boolean enabled =
        defaults.getOrDefault("REPMGRD_ENABLED", "").matches("[Yy].*")
            && !files.matching("/etc/rc[2-5].d/S*repmgrd").isEmpty();
    return Optional.ofNullable(defaults.get("REPMGRD_CONF"))
        .map(
            file ->
                new Launch(
                    List.of("repmgrd", "-f", file),
                    Map.of(),
                    files.root(),
                    Optional.of("repmgrd"),
                    enabled && !isBlocked("repmgrd"),
                    Optional.empty()));
  }

  private boolean isBlocked(String unit) {
    return Files.exists(dropInFolder(unit).resolve(Supervisor.DROP_IN));
  }

  private Map<String, String> variablesIn(String file) {
    Map<String, String> variables = new HashMap<>();
    Launch.addVariables(
        variables, files.read(files.path(file)).replaceAll("[\"']", "").split("\n", -1));
    return variables;
  }

  private static List<String> values(String text, String key) {
    return SupervisorKind.values("^\\h*" + key + "\\h*=(.*)", text.replace("\\\n", " "));
  }

  private static String last(String text, String key) {
    List<String> all = values(text, key);
    return all.isEmpty() ? "" : all.getLast();
  }

  private static List<String> words(String line) {
    return Stream.of(line.replaceAll("[\"']", "").split("\\s+", -1))
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
