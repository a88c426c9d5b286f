package dev.regent.node.instance.adopt;

import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.FormerSettings;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.settings.SecretSettings;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the configuration files of a database that is to be adopted, and reports which settings
 * the adoption will change.
 *
 * @param encrypted whether PostgreSQL will use the member's TLS certificate
 */
record ConfigurationChecks(
    Path data, boolean encrypted, InheritedSettings inherited, Findings findings) {
  private static final Pattern INCLUDE =
      Pattern.compile("(?mi)^\\s*include(?:_dir|_if_exists)?[\\s=]+'?([^'\\n#]+)");
  private static final Pattern LOCALE =
      Pattern.compile("invalid value for parameter \"(lc_\\w+)\": \"(.*)\"");

  /**
   * Matches the settings made by ALTER SYSTEM. The {@code primary_*} settings are excluded, because
   * they are obsolete after the adoption and may contain a password.
   */
  private static final Pattern ALTERED = Pattern.compile("(?m)^(?!primary_)(\\w[\\w.]*) = .*");

  private static final List<String> CERTIFICATE = List.of("ssl_cert_file", "ssl_key_file");
  private static final List<String> FOR_CLIENTS =
      List.of("ssl_ca_file", "ssl_crl_file", "ssl_dh_params_file");

  /**
   * Runs all checks. Does nothing if the configuration files are missing, because {@code
   * AdoptionObstacles} reports that.
   */
  void runChecks(SystemChecks system) throws IOException, InterruptedException {
    if (!Files.isRegularFile(data.resolve(FormerConfiguration.MAIN))
        || !Files.isRegularFile(data.resolve(FormerConfiguration.HOSTS))) {
      return;
    }
    ofIncludes();
    try (ConfigurationCopy copy = inherited.files()) {
      copy.refused.forEach(this::refused);
      OfflineSettings files = copy.settings;
      Map<String, String> staying = new HashMap<>(FormerSettings.staying(files));
      List<String> overridden = inherited.overridden(files);
      ofAlterSystem(overridden);
      overridden.forEach(each -> findings.remarks.add("Regent overrides a setting: " + each));
      ofCertificates(files);
      ofLibraries(files, staying, system);
      if (!files.value("archive_mode").equals("off")) {
        String command = files.value("archive_command");
        findings.remarks.add("archive_command is kept, and must work on every data member");
        findings.remarks.add("Regent reports BACKUP_OVERDUE until your next base backup");
        ArchiveCommand.missingProgram(command)
            .ifPresent(
                program ->
                    findings.remarks.add(
                        "%s is not installed here: install it, or unarchived WAL will fill the disk"
                            .formatted(program)));
      }
      inherited
          .objection(copy, staying)
          .ifPresent(
              reason ->
                  findings.obstacles.add(
                      "PostgreSQL does not start with the database's settings: " + reason));
    }
    ofHosts();
  }

  /** Rejects includes from outside the data directory, because a clone would not have them. */
  private void ofIncludes() throws IOException {
    for (String name : List.of(FormerConfiguration.MAIN, FormerConfiguration.AUTO)) {
      Path file = data.resolve(name);
      String text = Files.isRegularFile(file) ? FormerConfiguration.read(file) : "";
      for (Matcher include = INCLUDE.matcher(text); include.find(); ) {
        Path included = data.resolve(include.group(1).strip()).normalize();
        if (!included.startsWith(data)) {
          findings.obstacles.add(
              "%s includes %s, which a clone would not have: move the file into the data directory"
                  .formatted(name, included));
        }
      }
    }
  }

  private void refused(String words) {
    Matcher locale = LOCALE.matcher(words);
    if (locale.matches()) {
      findings.missingLocale(locale.group(2), locale.group(1));
    } else {
      findings.obstacles.add("postgresql.conf: %s: correct that line".formatted(words));
    }
  }

  private void ofAlterSystem(List<String> overridden) throws IOException {
    Path file = data.resolve(FormerConfiguration.AUTO);
    if (!Files.isRegularFile(file)) {
      return;
    }
    List<String> kept = new ArrayList<>();
    for (Matcher line = ALTERED.matcher(FormerConfiguration.read(file)); line.find(); ) {
      if (overridden.stream().noneMatch(each -> each.startsWith(line.group(1) + " "))) {
        String value = line.group().substring(line.group().indexOf('=') + 1);
        boolean isSecret =
            SecretSettings.mayHoldSecret("postgres.settings." + line.group(1), value);
        kept.add(isSecret ? line.group(1) : line.group());
      }
    }
    if (!kept.isEmpty()) {
      findings.remarks.add("these ALTER SYSTEM settings are kept: " + Names.of(kept));
    }
  }

  private void ofCertificates(OfflineSettings files) throws IOException, InterruptedException {
    List<String> needed = new ArrayList<>();
    if (encrypted) {
      needed.addAll(FOR_CLIENTS);
    } else if (files.value("ssl").equals("on")) {
      needed.addAll(CERTIFICATE);
      needed.addAll(FOR_CLIENTS);
    }
    for (String name : needed) {
      String file = files.value(name);
      if (!file.isEmpty() && !data.resolve(file).normalize().startsWith(data)) {
        findings.remarks.add("%s = '%s' must exist on every data member".formatted(name, file));
      }
    }
  }

  /**
   * Reports preload libraries that are not installed. Also removes those libraries from {@code
   * staying}, which holds the settings that the adoption keeps. Otherwise the trial start with
   * these settings would fail on the missing library, and could not test the other settings.
   */
  private void ofLibraries(OfflineSettings files, Map<String, String> staying, SystemChecks system)
      throws IOException, InterruptedException {
    for (String name : List.of(FormerSettings.PRELOADED, "session_preload_libraries")) {
      String value = files.value(name);
      List<String> libraries = FormerSettings.libraries(staying.getOrDefault(name, value));
      List<String> there = new ArrayList<>();
      for (String library : libraries) {
        if (system.here().hasLibrary(library)) {
          there.add(library);
        } else {
          findings.obstacles.add(
              ("%s names %s, which is not installed here: install its package on every data"
                      + " member, or remove it from the setting")
                  .formatted(name, library));
        }
      }
      if (!there.equals(FormerSettings.libraries(value))) {
        staying.put(name, String.join(",", there));
      }
      if (!libraries.equals(FormerSettings.libraries(value))) {
        findings.remarks.add(
            "Regent sets %s = '%s' instead of '%s', because Regent does the work of the omitted libraries"
                .formatted(name, String.join(",", libraries), value));
      }
    }
  }

  private void ofHosts() throws IOException {
    Path file = data.resolve(FormerConfiguration.HOSTS);
    String former = FormerConfiguration.read(file);
    Names without = Names.of(HostAuthentication.withoutEffect(former));
    findings.remarks.add(
        "pg_hba.conf: the rules for clients are kept, after Regent's own rules"
            + (without.isEmpty()
                ? ""
                : ". These rules will have no effect, because clients connect over TCP, and rules for"
                    + " replication or for postgres belong in regent.postgres.hba: "
                    + without));
    if (!HostAuthentication.admitsOtherMachines(former)) {
      findings.remarks.add(
          "pg_hba.conf allows no remote clients: to allow them, add a rule such as"
              + " host all all all scram-sha-256 to regent.postgres.hba");
    }
  }
}
