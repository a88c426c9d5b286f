package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.settings.syntax.ValueLimits;
import dev.regent.node.settings.syntax.Variables;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads the configuration block {@code regent { … }}. A configuration with any error is rejected as
 * a whole.
 */
public final class SettingsReader {
  private static final String TLS = "regent.tls.enabled";
  private static final String CERTIFICATES = "regent.tls.folder";

  private static final ConfigParseOptions MUST_EXIST =
      ConfigParseOptions.defaults().setAllowMissing(false);

  private static final ConfigParseOptions MEMBER =
      ConfigParseOptions.defaults()
          .setSyntax(ConfigSyntax.JSON)
          .setOriginDescription("the new member");

  private SettingsReader() {}

  /**
   * Reads the configuration file from disk. This method skips the libraries' defaults, because
   * loading them would slow down every command.
   *
   * <p>This method does not change the configuration that {@link ConfigFactory#load()} has cached.
   * Gossip uses the cached configuration when it restarts. Gossip can therefore restart even if the
   * file has become invalid since the node started.
   *
   * @throws SettingsException if the file cannot be read
   */
  public static Config loadOwn() {
    return loadOwn(Optional.ofNullable(System.getProperty("config.file")).map(Path::of));
  }

  static Config loadOwn(Optional<Path> file) {
    return loadOwn(file, ConfigFactory.defaultOverrides(), ConfigFactory.empty());
  }

  /**
   * Loads a file that is not this process's own configuration, and therefore ignores system
   * properties.
   *
   * @param extraDefaults defaults that take precedence over reference.conf
   */
  public static Config loadOther(Path file, Config extraDefaults) {
    return loadOwn(Optional.of(file), ConfigFactory.empty(), extraDefaults);
  }

  /** Adds the defaults and resolves substitutions, without reading the environment. */
  public static Config withDefaults(Config written) {
    return written.withFallback(Defaults.FILE).resolve(ConfigResolveOptions.noSystem());
  }

  /**
   * Reads a file and merges it with Regent's own defaults.
   *
   * @param overrides settings that take precedence over the file
   * @param extraDefaults defaults that take precedence over reference.conf
   */
  private static Config loadOwn(Optional<Path> file, Config overrides, Config extraDefaults) {
    String place = file.map(Path::toString).orElse("the configuration");
    try {
      Config config = parse(file, overrides, extraDefaults);
      Optional<ConfigValue> deep = ValueLimits.tooDeep(config.root());
      if (deep.isEmpty()) {
        return config;
      }
      place = "a value" + Section.origin(deep.get());
    } catch (StackOverflowError e) {
      // The library has no limit, and only it sees the included files and the substitutions.
    }
    throw new SettingsException(place + ": " + ValueLimits.TOO_DEEP);
  }

  private static Config parse(Optional<Path> file, Config overrides, Config extraDefaults) {
    if (file.filter(Files::notExists).isPresent()) {
      throw new SettingsException(
          "%s does not exist: if this machine is not a member yet, run regent setup"
              .formatted(file.get()));
    }
    Optional<ConfigurationText> text = file.flatMap(ConfigurationText::of);
    Optional<String> mistake = text.flatMap(ConfigurationText::errorMessage);
    if (mistake.isPresent()) {
      throw new SettingsException(mistake.get(), readLeniently(text));
    }
    try {
      return readOver(extraDefaults.withFallback(Defaults.FILE), file, overrides);
    } catch (ConfigException.UnresolvedSubstitution e) {
      return loadAll(file, overrides, extraDefaults); // The file refers to a default of a library.
    } catch (ConfigException e) {
      throw new SettingsException(
          List.of(ConfigurationText.explain(e)), Optional.of(readLeniently(text)));
    }
  }

  /**
   * The settings that could be read from a possibly invalid configuration. They are complete enough
   * to find the members' addresses.
   *
   * @param mistake why a node would not start with this configuration, or empty if it would
   */
  public record Lenient(NodeSettings settings, Optional<String> mistake) {}

  /**
   * Reads as much of a configuration as possible, ignoring errors. An unreadable setting gets its
   * default or a placeholder.
   *
   * @param configuration loads the configuration, like {@link #loadOwn}, and may throw
   */
  public static Lenient readLeniently(Supplier<Config> configuration) {
    Config config;
    String mistake;
    try {
      config = configuration.get();
      try {
        return new Lenient(read(config), Optional.empty());
      } catch (SettingsException e) {
        mistake = String.valueOf(e.getMessage());
      }
    } catch (SettingsException e) {
      mistake = String.valueOf(e.getMessage());
      config = e.parseablePart().orElseGet(() -> readLeniently(Optional.empty()));
    }
    return new Lenient(new SettingsDraft(config, new Problems()).settings(), Optional.of(mistake));
  }

  private static Config readLeniently(Optional<ConfigurationText> text) {
    Config defaults = ConfigFactory.defaultOverrides().withFallback(Defaults.FILE);
    try {
      return resolve(
          ConfigFactory.defaultOverrides()
              .withFallback(
                  text.map(ConfigurationText::parseIgnoringErrors).orElse(ConfigFactory.empty()))
              .withFallback(defaults));
    } catch (ConfigException e) {
      return resolve(defaults);
    }
  }

  private static Config loadAll(Optional<Path> file, Config overrides, Config extraDefaults) {
    try {
      return readOver(
          extraDefaults.withFallback(ConfigFactory.defaultReferenceUnresolved()), file, overrides);
    } catch (ConfigException e) {
      throw new SettingsException(List.of(ConfigurationText.explain(e)));
    }
  }

  private static Config readOver(Config defaults, Optional<Path> file, Config overrides) {
    Config application =
        file.map(it -> ConfigFactory.parseFile(it.toFile(), MUST_EXIST))
            .orElseGet(ConfigFactory::defaultApplication);
    return plainWithoutCertificates(
        resolve(overrides.withFallback(application).withFallback(defaults)));
  }

  private static Config resolve(Config config) {
    return new Variables(ConfigFactory.systemEnvironment().root()).resolve(config);
  }

  /**
   * Disables TLS for a deployment with an older Compose file, which mounts no certificates into the
   * container and must keep working.
   *
   * <p>Such a deployment is recognized by two conditions. The configuration sets neither {@code
   * tls.enabled} nor {@code tls.folder}, and the certificate directory is missing although its
   * parent exists. In all other cases, and on a member that has had certificates, missing
   * certificates remain an error.
   */
  static Config plainWithoutCertificates(Config config) {
    if (!config.hasPath(TLS) || !config.hasPath(CERTIFICATES)) {
      return config; // SettingsDraft reports the missing key.
    }
    boolean unmentioned =
        FormerNames.isDefault(config.getValue(TLS))
            && FormerNames.isDefault(config.getValue(CERTIFICATES));
    Path folder = Path.of(config.getString(CERTIFICATES));
    boolean missing = unmentioned && Files.exists(folder.getParent()) && !Files.exists(folder);
    return missing
            && !Files.exists(Path.of(config.getString("regent.witness.directory"), Tls.SPARE))
        ? config.withValue(TLS, ConfigValueFactory.fromAnyRef(false, "no folder " + folder))
        : config;
  }

  /**
   * Reads one entry of the member list, given as JSON: {@code {name, role, host, …}}.
   *
   * @throws SettingsException listing every unknown key and invalid value
   */
  public static Member configured(String member) {
    Problems problems = new Problems();
    Member configured;
    try {
      Config block = ConfigFactory.parseString(member, MEMBER);
      configured = ConfiguredMembers.one(Section.of(block, problems));
    } catch (ConfigException e) {
      throw new SettingsException(List.of(ConfigurationText.explain(e)));
    }
    problems.throwIfInvalid();
    throwIfAny(problems.warnings());
    return configured;
  }

  /**
   * Reads and validates the settings as a node does at startup, which tolerates {@link #warnings}.
   *
   * @param config a resolved configuration with defaults, as {@link #loadOwn()} returns it
   * @throws SettingsException listing every unknown key and invalid value or, if there are none,
   *     every conflict between values
   */
  public static NodeSettings read(Config config) {
    Problems problems = new Problems();
    SettingsDraft draft = new SettingsDraft(config, problems);
    if (problems.errors().isEmpty()) {
      draft.check();
    }
    if (!problems.errors().isEmpty()) {
      problems.warnings().addAll(MisreadLines.in(config));
    }
    problems.throwIfInvalid();
    // Only a valid configuration reaches other programs, which may then quote it.
    WrittenSettings.of(config).values().forEach(SecretSettings::remember);
    return draft.settings();
  }

  /** Like {@link #read}, but also throws if there are {@link #warnings}. A reload uses this. */
  public static NodeSettings readStrictly(Config config) {
    NodeSettings settings = read(config);
    throwIfAny(mistakes(config));
    return settings;
  }

  /**
   * Returns a warning and a correction for each line that probably does not mean what its author
   * intended. Such lines are not errors at startup. Earlier releases accepted them, and a node must
   * still start after Regent has been upgraded.
   */
  public static List<String> warnings(Config config) {
    return mistakes(config).stream().map(Mistake::text).toList();
  }

  /** Returns the {@link #warnings}, each also in a form that does not quote the file. */
  public static List<Mistake> mistakes(Config config) {
    Problems problems = new Problems();
    var unused = new SettingsDraft(config, problems);
    problems.warnings().addAll(MisreadLines.in(config));
    problems.warnings().addAll(AddOnSettings.warnings(config));
    return List.copyOf(problems.warnings());
  }

  /**
   * Returns the {@code host:port} at which clients outside the members' network reach each data
   * member.
   *
   * @throws SettingsException if the member list is invalid
   */
  public static Map<MemberId, String> published(Config config) {
    Problems problems = new Problems();
    Map<MemberId, String> published =
        new ConfiguredMembers(Section.of(config, problems).section("regent")).published();
    problems.throwIfInvalid();
    return published;
  }

  private static void throwIfAny(List<Mistake> problems) {
    if (!problems.isEmpty()) {
      throw new SettingsException(problems);
    }
  }
}
