package dev.regent.node.addon.setup.bundle;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.parser.ConfigDocumentFactory;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.settings.PostgresSettings.Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes {@code application.conf} for a new cluster, and adds members to an existing one. */
public record ClusterConfiguration(
    String cluster, List<ListedMember> members, Ports ports, BackupRepository repository) {
  public static final String FILE = "application.conf";

  /** The file with the settings that are specific to one machine. */
  public static final String MACHINE = "machine.conf";

  private static final String HIDDEN = "#hidden-by-setup#";

  /** The order of the fields of a member. The setup script of 0.3.0 depends on it. */
  private static final List<String> FIELDS =
      List.of("name", "role", "host", "", "port", "ring-port", "management-port", "postgres-port");

  /**
   * Returns the text of the file.
   *
   * @param binaries the directory with PostgreSQL's programs
   * @param certificate the server certificate that an adopted database presents to its clients
   * @param settings the block {@code settings}, or an empty text
   */
  public String render(String binaries, Optional<Certificate> certificate, String settings) {
    String backup =
        repository.isSet()
            ? "backup.repository = %s\nbackup.port = %d\n"
                .formatted(quoted(repository.location()), ports.http() + 1)
            : "";
    String ssl =
        certificate
            .map(
                files ->
                    "ssl-cert-file = %s\nssl-key-file = %s\n"
                        .formatted(quoted(files.file()), quoted(files.key())))
            .orElse("");
    return """
        # The cluster's configuration, which is the same on every member. Settings that are not listed have their defaults.
        # After a change, copy this file to every member and run `regent reload`.
        regent {
          cluster = %1$s
        %2$s%3$s  postgres {
            binaries = %4$s
            secrets = %5$s/secrets
            trigger-file = %6$s/promote_me
        %7$s  }
          tls.folder = %5$s/tls
        }
        # The settings that are specific to this machine.
        include required("machine.conf")
        """
        .formatted(
            quoted(cluster),
            ("members = " + list(members.stream().map(each -> each.entry(ports)))).indent(2),
            backup.indent(2),
            quoted(binaries),
            Host.CONFIGURATION,
            Host.STATE,
            (ssl + settings).indent(4));
  }

  /**
   * Returns the text with this member at the end of the member list. All other settings and
   * comments stay as they are.
   *
   * @param parsed the configuration that the text describes
   */
  public static String withMember(String text, Config parsed, ListedMember added, Ports ports) {
    Stream<String> others =
        parsed.getObjectList("regent.members").stream()
            .filter(each -> !each.toConfig().getString("name").equals(added.name()))
            .map(ClusterConfiguration::entry);
    // The library would drop the parentheses of an include directive, so it sees each as a comment.
    return ConfigDocumentFactory.parseString(text.replaceAll("(?m)^\\h*include\\h", HIDDEN + "$0"))
        .withValueText("regent.members", list(Stream.concat(others, Stream.of(added.entry(ports)))))
        .render()
        .replace(HIDDEN, "");
  }

  /** Adds these lines to a text that {@link #render} has returned. */
  public static String withSettings(String text, List<String> lines) {
    int end = text.lastIndexOf("# The settings that are specific to this machine.");
    return text.substring(0, end)
        + lines.stream().map(line -> line + "\n").collect(Collectors.joining())
        + text.substring(end);
  }

  /** Returns the value as a HOCON string. */
  public static String quoted(Object value) {
    return ConfigUtil.quoteString(value.toString());
  }

  private static String list(Stream<String> entries) {
    return entries.collect(Collectors.joining("\n  ", "[\n  ", "\n]"));
  }

  private static String entry(ConfigObject member) {
    return member.entrySet().stream()
        .sorted(
            Comparator.comparing(
                field -> FIELDS.indexOf(FIELDS.contains(field.getKey()) ? field.getKey() : "")))
        .map(field -> field.getKey() + " = " + value(field.getKey(), field.getValue()))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  private static String value(String key, ConfigValue value) {
    return key.equals("role")
        ? value.unwrapped().toString()
        : value.render(ConfigRenderOptions.concise());
  }
}
