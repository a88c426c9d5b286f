package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.repository.BackupSettings.Location;
import dev.regent.node.settings.Section;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the location of a repository. */
final class Locations {
  private static final String KEY = "repository";
  private static final String PATH = "/[^\\p{Cntrl}?]*";
  private static final String VALUE = "[\\w.:\\[\\]-]+";
  private static final Pattern ON_MEMBER =
      Pattern.compile("(?<member>[a-z][a-z0-9-]{0,39}):(?!//)(?<path>%s)".formatted(PATH));
  private static final Pattern BUCKET =
      Pattern.compile(
          "s3://(?<name>[\\w.-]+)(?<path>%s)?(\\?(?<query>%s(&%2$s)*+))?"
              .formatted(PATH, "(endpoint|region)=" + VALUE));
  private static final Pattern SFTP =
      Pattern.compile(
          "sftp://(?<user>\\w[\\w.-]*)@(?<host>\\w[\\w.-]*|\\[[\\p{XDigit}:.]+])(:(?<port>[1-9]\\d{0,4}))?(?<path>%s)"
              .formatted(PATH));
  private static final Pattern AZURE =
      Pattern.compile(
          "azure://(?<account>[a-z0-9]{3,24})/(?<container>[a-z0-9-]{3,63})(?<path>%s)?(\\?endpoint=(?<endpoint>%s))?"
              .formatted(PATH, VALUE));
  private static final int MAX_PORT = 65_535;

  private Locations() {}

  /** Reads the key {@code repository} of a block. Returns empty if it is empty or invalid. */
  static Optional<Location> read(Section section) {
    String text = section.text(KEY).strip();
    Optional<Location> location = parse(text);
    if (location.isEmpty() && !text.isEmpty()) {
      section.reportError(KEY, expected(text));
    }
    return location;
  }

  private static Optional<Location> parse(String text) {
    Matcher member = ON_MEMBER.matcher(text);
    Matcher bucket = BUCKET.matcher(text);
    Matcher sftp = SFTP.matcher(text);
    Matcher azure = AZURE.matcher(text);
    if (text.matches(PATH)) {
      return Optional.of(new Location.Directory(Path.of(text).normalize()));
    } else if (bucket.matches()) {
      return Optional.of(bucket(bucket));
    } else if (member.matches()) {
      return Optional.of(
          new Location.OnMember(new MemberId(member.group("member")), Path.of(path(member))));
    } else if (sftp.matches()) {
      int port =
          sftp.group("port") == null
              ? Location.Sftp.DEFAULT_PORT
              : Integer.parseInt(sftp.group("port"));
      return port > MAX_PORT
          ? Optional.empty()
          : Optional.of(
              new Location.Sftp(sftp.group("user"), sftp.group("host"), port, path(sftp)));
    } else if (azure.matches()) {
      return Optional.of(
          new Location.Azure(
              azure.group("account"),
              azure.group("container"),
              path(azure),
              Optional.ofNullable(azure.group("endpoint"))));
    }
    return Optional.empty();
  }

  private static String expected(String text) {
    if (text.startsWith("sftp:")) {
      return "\"sftp://USER@HOST:PORT/PATH\" is expected, without a password; the port is optional";
    } else if (text.startsWith("azure:")) {
      return "\"azure://ACCOUNT/CONTAINER/PATH?endpoint=HOST:PORT\" is expected, without a key; the endpoint is optional";
    } else if (text.matches("(?s).*//.*@.*")) {
      return "the URL must not contain keys: write \"s3://BUCKET/PATH\", and put the keys into the"
          + " files s3-key and s3-secret in regent.postgres.secrets";
    }
    return "one of \"/DIRECTORY\", \"ARBITER:/DIRECTORY\", \"s3://BUCKET/PATH?endpoint=HOST:PORT&region=REGION\", \"sftp://USER@HOST/PATH\" and \"azure://ACCOUNT/CONTAINER/PATH\" is expected";
  }

  private static Location bucket(Matcher url) {
    Map<String, String> query = new HashMap<>();
    if (url.group("query") != null) {
      for (String parameter : url.group("query").split("&", -1)) {
        String[] parts = parameter.split("=", 2);
        query.put(parts[0], parts[1]);
      }
    }
    return new Location.Bucket(
        url.group("name"),
        path(url),
        Optional.ofNullable(query.get("endpoint")),
        query.getOrDefault("region", "us-east-1"));
  }

  private static String path(Matcher url) {
    return Path.of(Optional.ofNullable(url.group("path")).orElse("/")).normalize().toString();
  }

  /** Whether two repositories would share their files, or the locks of an arbiter's server. */
  static boolean overlap(Location one, Location other) {
    if (one instanceof Location.OnMember first && other instanceof Location.OnMember second) {
      return first.member().equals(second.member());
    } else if (one instanceof Location.Bucket first && other instanceof Location.Bucket second) {
      return first.endpoint().equals(second.endpoint())
          && first.toString().equals(second.toString());
    } else if (one instanceof Location.Sftp first && other instanceof Location.Sftp second) {
      return first.equals(
          new Location.Sftp(first.user(), second.host(), second.port(), second.path()));
    }
    return one.equals(other);
  }
}
