package dev.regent.node.addon.fleet.clusters;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.settings.ConfigurationText;
import dev.regent.node.settings.SettingsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The compressed tar archive in which {@code regent setup} packs an arbiter's configuration and
 * certificates. The archive is untrusted, so only the expected files are read and only the settings
 * that apply to an arbiter are used.
 *
 * @param files the contents, by path in the archive
 */
public record Bundle(Map<String, byte[]> files) {
  private static final String CONFIGURATION = "application.conf";

  /** The file that names the member that the bundle is for. */
  private static final String MACHINE = "machine.conf";

  private static final String TLS = "tls/";

  private static final int BLOCK = 512;
  private static final int SIZE_AT = 124;
  private static final int SIZE_LENGTH = 12;
  private static final int NAME_LENGTH = 100;
  private static final int TYPE_AT = 156;
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_ENTRIES = 1000;
  private static final int OCTAL = 8;

  public Bundle {
    files = Map.copyOf(files);
  }

  /**
   * Reads an archive.
   *
   * @throws IOException if it cannot be read or is not a compressed tar archive
   */
  public static Bundle read(InputStream archive) throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    try (GZIPInputStream in = new GZIPInputStream(archive)) {
      byte[] header = in.readNBytes(BLOCK);
      for (int i = 0; i < MAX_ENTRIES && header.length == BLOCK && header[0] != 0; i++) {
        String path = text(header, 0, NAME_LENGTH).replaceFirst("^\\./", "");
        long size = size(header);
        if (header[TYPE_AT] == '0' && isExpected(path) && size <= MAX_FILE_BYTES) {
          files.put(path, in.readNBytes((int) size));
        } else {
          in.skipNBytes(size);
        }
        in.skipNBytes((BLOCK - size % BLOCK) % BLOCK);
        header = in.readNBytes(BLOCK);
      }
    }
    return new Bundle(files);
  }

  private static boolean isExpected(String path) {
    return path.equals(CONFIGURATION)
        || path.equals(MACHINE)
        || Credentials.FILES.stream().anyMatch(file -> path.equals(TLS + file));
  }

  private static long size(byte[] header) throws IOException {
    try {
      return Long.parseUnsignedLong(text(header, SIZE_AT, SIZE_LENGTH).strip(), OCTAL);
    } catch (NumberFormatException e) {
      throw new IOException("not a bundle from regent setup", e);
    }
  }

  private static String text(byte[] header, int from, int length) {
    int end = from;
    while (end < from + length && header[end] != 0) {
      end++;
    }
    return new String(header, from, end - from, StandardCharsets.UTF_8);
  }

  /**
   * Adds the cluster to a shared arbiter's directory. A failure leaves that directory unchanged.
   *
   * @param name the name to use in that directory, or null to use the cluster's own name
   * @throws SettingsException if the bundle is not for an arbiter or conflicts with another cluster
   */
  public ClusterFile unpack(ClusterFiles folder, @Nullable String name) throws IOException {
    Config config = configuration();
    String called = name == null ? config.getString("regent.cluster") : name;
    if (!ClusterFiles.isName(called)) {
      throw new SettingsException(
          "--name %s: use only A-Z, a-z, 0-9, '.', '_' and '-'".formatted(called));
    }
    if (folder.versions().containsKey(called)) {
      throw new SettingsException(
          "a cluster named %s already exists: choose another name with --name".formatted(called));
    }
    String moving = folder.moving().get(called);
    // A cluster of this name is being moved away, and its arbiter may already run at the
    // destination. Two arbiters must never vote as the same member.
    if (moving != null) {
      throw new SettingsException(
          ("%s is being moved to %2$s: complete that move first with regent arbiter"
                  + " move %1$s --to %2$s")
              .formatted(called, moving));
    }
    Path home = folder.home(called);
    Path draft = folder.path().resolve(called + ".new");
    boolean known = Files.exists(home);
    try {
      Durable.write(draft, ArbiterSettings.render(config));
      ClusterFile added = ClusterFile.read(called, draft, home);
      Optional<String> conflict = folder.conflictOf(added);
      if (conflict.isPresent()) {
        throw new SettingsException(conflict.get());
      }
      writeCertificates(home);
      Durable.rename(draft, folder.file(called));
      return added;
    } catch (IOException | SettingsException e) {
      Durable.delete(draft);
      if (!known) {
        Durable.deleteTree(home);
      }
      throw e;
    }
  }

  private void writeCertificates(Path home) throws IOException {
    OwnerOnly.makeFolder(home);
    OwnerOnly.makeFolder(home.resolve("tls"));
    for (String file : Credentials.FILES) {
      byte[] content = files.get(TLS + file);
      // A bundle may have no certificates. The arbiter then runs without TLS, or fails to start if
      // TLS is required.
      if (content != null) {
        Durable.write(home.resolve("tls").resolve(file), content);
      }
    }
  }

  private Config configuration() {
    try {
      return ArbiterSettings.extract(parse(MACHINE).withFallback(parse(CONFIGURATION)));
    } catch (ConfigException e) {
      throw new SettingsException(ConfigurationText.explain(e).text());
    }
  }

  private Config parse(String file) {
    byte[] content = files.get(file);
    if (content == null) {
      throw new SettingsException("not a bundle from regent setup: it does not contain " + file);
    }
    return ConfigFactory.parseString(
        new String(content, StandardCharsets.UTF_8),
        ConfigParseOptions.defaults().setIncluder(new NoIncluder()).setOriginDescription(file));
  }
}
