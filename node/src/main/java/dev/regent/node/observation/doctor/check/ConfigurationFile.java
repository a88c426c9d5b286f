package dev.regent.node.observation.doctor.check;

import com.typesafe.config.Config;
import dev.regent.node.api.Check;
import dev.regent.node.settings.Mistake;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks that the node and its PostgreSQL would start with the current configuration file. The
 * findings need no credentials, so they never quote the file.
 *
 * @param file reads the file again
 * @param trouble why PostgreSQL has rejected the file's settings, if it has
 */
public record ConfigurationFile(Supplier<Config> file, Supplier<Optional<Finding>> trouble)
    implements Check {
  private static final String REMEDY = "correct application.conf, then run regent reload";

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    for (Mistake mistake : mistakes(file)) {
      findings.add(
          Finding.warning(
              ProblemCode.CONFIG_INVALID,
              mistake.withoutQuotation(),
              REMEDY + "; until then, that command shows the wrong key and value on this member"));
    }
    trouble.get().ifPresent(findings::add);
    return findings;
  }

  /** Adds the key and the value to a finding of this check, if this file has the same mistake. */
  public static Finding withQuotation(Finding finding, Supplier<Config> file) {
    return mistakes(file).stream()
        .filter(it -> it.withoutQuotation().startsWith(finding.problem()))
        .findFirst()
        .map(it -> finding.withProblem(PlainText.of(it.text())).withRemedy(REMEDY))
        .orElse(finding);
  }

  private static List<Mistake> mistakes(Supplier<Config> file) {
    try {
      Config config = file.get();
      SettingsReader.read(config);
      return SettingsReader.mistakes(config).stream()
          .map(it -> it.after("regent reload would reject the configuration file: "))
          .toList();
    } catch (SettingsException e) {
      return List.of(
          new Mistake(String.valueOf(e.getMessage()), e.withoutQuotation(), Optional.empty())
              .after("this node would not start again with its configuration file: "));
    }
  }
}
