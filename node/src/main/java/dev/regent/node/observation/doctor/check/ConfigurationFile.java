package dev.regent.node.observation.doctor.check;

import com.typesafe.config.Config;
import dev.regent.node.api.Check;
import dev.regent.node.settings.Mistake;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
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
  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    try {
      Config config = file.get();
      SettingsReader.read(config);
      for (Mistake warning : SettingsReader.mistakes(config)) {
        findings.add(
            Finding.warning(
                ProblemCode.CONFIG_INVALID,
                "regent reload would reject the configuration file: " + warning.withoutQuotation(),
                "correct application.conf, then run regent reload"));
      }
    } catch (SettingsException e) {
      findings.add(
          Finding.warning(
              ProblemCode.CONFIG_INVALID,
              "this node would not start again with its configuration file: "
                  + e.withoutQuotation(),
              "correct application.conf, then run regent reload"));
    }
    trouble.get().ifPresent(findings::add);

    return findings;
  }
}
