package dev.regent.node.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The mount points that this process sees. Comparing device numbers would miss bind mounts, which
 * Docker and systemd create. All methods expect paths without symbolic links.
 */
public final class Mounts {
  /** The directory that ext4 creates at the root of a file system. Only root can read it. */
  public static final String LOST_AND_FOUND = "lost+found";

  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private final Map<String, Boolean> readOnly = new LinkedHashMap<>();

  /** Parses text in the format of {@code /proc/self/mountinfo}. */
  public Mounts(String mountinfo) {
    for (String line : mountinfo.lines().toList()) {
      String[] fields = line.split(" ", -1);
      if (fields.length > 5) {
        // A later mount at the same path hides an earlier one.
        readOnly.put(unescape(fields[4]), List.of(fields[5].split(",", -1)).contains("ro"));
      }
    }
  }

  /** Reads the current mount points; none if the operating system does not list them. */
  public static Mounts current() {
    try {
      byte[] text = Files.readAllBytes(Path.of("/proc/self/mountinfo"));
      return new Mounts(new String(text, StandardCharsets.UTF_8));
    } catch (IOException e) {
      return new Mounts("");
    }
  }

  private static String unescape(String field) {
    return OCTAL_ESCAPE
        .matcher(field)
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
  }

  public boolean isMountPoint(Path directory) {
    return readOnly.containsKey(directory.toString());
  }

  /** Returns a mount point inside the directory, if there is one. */
  public Optional<String> inside(Path directory) {
    return readOnly.keySet().stream().filter(it -> it.startsWith(directory + "/")).findFirst();
  }

  /** Whether the mount that contains the path is read-only. */
  public boolean isReadOnly(Path path) {
    for (Path each = path; each != null; each = each.getParent()) {
      Boolean found = readOnly.get(each.toString());
      if (found != null) {
        return found;
      }
    }
    return false;
  }
}
