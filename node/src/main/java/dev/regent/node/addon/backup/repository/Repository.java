package dev.regent.node.addon.backup.repository;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.catalog.WalFiles;
import dev.regent.node.disk.GeneratedFile;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Lines;
import dev.regent.protocol.text.BoundedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The cluster's pgBackRest repository. Using it requires neither a node nor a data directory. */
public final class Repository {
  private static final int UPLOAD_CHECKS = 10;
  private static final Duration UPLOAD_CHECK_INTERVAL = Duration.ofSeconds(2);

  /** Matches a history file or a complete segment in the listing of the archive. */
  private static final Pattern ARCHIVED =
      Pattern.compile(
          "[\\d.]+-(?<system>\\d{1,9})/(?:(?<history>[0-7][0-9A-F]{7})\\.history"
              + "|[0-9A-F]{16}/(?<segment>[0-7][0-9A-F]{23})-[0-9a-f]{40}(?:\\.\\w+)?)");

  /** Matches a hand-written {@code restore_command} that calls pgBackRest directly. */
  private static final Pattern HAND_WRITTEN =
      Pattern.compile("\\s*(?<program>(?:/\\S*/)?pgbackrest)\\s.*archive-get.*");

  private static final Pattern SELECTING_OPTION =
      Pattern.compile("--(stanza|config|config-path|config-include-path)[= ]+[\"']?([^\\s\"']+)");

  private final String description;
  private final PgBackRest pgBackRest;
  private final String stanza;
  private final BackupSettings settings;
  private final PgBackRestWalArchive wal;

  private Repository(
      String description, List<String> words, String stanza, BackupSettings settings) {
    this.description = description;
    this.pgBackRest =
        new PgBackRest(
            words,
            Map.of(),
            System.getenv().keySet().stream().filter(settings::withholds).toList(),
            new StallWatch.Limits(
                settings.schedule().stallLimit(), settings.isOnArbiter() ? settings.port() : 0));
    this.stanza = stanza;
    this.settings = settings;
    this.wal = new PgBackRestWalArchive(pgBackRest, settings.folder());
  }

  /**
   * Opens the repository for a command such as {@code regent backup}. The command writes its own
   * pgBackRest configuration file, not the file that {@code archive_command} uses. An edited
   * setting therefore cannot affect archiving before {@code regent reload}. If {@code
   * regent.backup.repository} is not set, the operator's own pgBackRest configuration is used, as
   * named in {@code restore_command}.
   */
  public static Repository of(BackupSettings settings) throws IOException {
    return settings.repository().isPresent()
        ? configureManaged(
            settings, makeFolder(settings).resolve(settings.fileName(BackupSettings.COMMAND_FILE)))
        : handWritten(settings);
  }

  /** Opens the repository for the node, and writes the file that {@code archive_command} uses. */
  public static Repository ofNode(BackupSettings settings) throws IOException {
    makeFolder(settings);
    return configureManaged(settings, settings.configurationFile());
  }

  /** Creates the directory for pgBackRest's files and for restored copies, and returns it. */
  public static Path makeFolder(BackupSettings settings) throws IOException {
    Path folder = settings.folder();
    Files.createDirectories(folder.resolveSibling(""));
    OwnerOnly.makeFolder(folder);
    return folder;
  }

  private static Repository configureManaged(BackupSettings settings, Path file)
      throws IOException {
    BackupSettings.Location location = settings.repository().orElseThrow();
    // The node reports an edit that this keeps.
    var unused =
        new GeneratedFile(file).replace(new PgBackRestOptions(settings).ofClient(location));
    return new Repository(
        location.toString(),
        List.of(settings.program(), "--config=" + file, "--stanza=" + settings.stanza()),
        settings.stanza(),
        settings);
  }

  private static Repository handWritten(BackupSettings settings) throws IOException {
    String command = settings.node().postgres().own().getOrDefault("restore_command", "");
    Matcher call = HAND_WRITTEN.matcher(command);
    Map<String, String> options = new HashMap<>();
    SELECTING_OPTION
        .matcher(command)
        .results()
        .forEach(it -> options.put(it.group(1), it.group(2)));
    String stanza = options.get("stanza");
    if (!call.matches() || stanza == null) {
      throw new BackupException(
          "no backup repository is configured: set regent.backup.repository on every member"
              + " (docs/backup/backups.md)");
    }
    List<String> words = new ArrayList<>(List.of(call.group("program")));
    options.forEach((name, value) -> words.add("--" + name + "=" + value));
    makeFolder(settings);
    return new Repository("of stanza " + stanza, words, stanza, settings);
  }

  /**
   * Returns the program. Its sessions ignore the settings for applications, unless the operator's
   * own configuration chooses the role, which may not be allowed to override them.
   */
  public PgBackRest pgBackRest() {
    return settings.repository().isEmpty()
        ? pgBackRest
        : pgBackRest.with(
            "PGOPTIONS", Sessions.overrides(settings.node().postgres().dataDirectory()));
  }

  public BackupSettings settings() {
    return settings;
  }

  /** Lists the backups. Fails if the repository cannot be reached. */
  public Stanza stanza() throws IOException, InterruptedException {
    Stanza.Parser parser = new Stanza.Parser();
    return parser.finish(info("--io-timeout=15", parser::add));
  }

  private JsonNode info(String option, Consumer<JsonNode> backups)
      throws IOException, InterruptedException {
    InfoReader info = new InfoReader(backups);
    try {
      pgBackRest.run(List.of("info", "--output=json", option), info);
    } catch (BackupException e) {
      throw new BackupException(
          unreadable() + PgBackRest.oneLine(String.valueOf(e.getMessage())) + alternative(), e);
    }
    if (info.failure().isPresent()) {
      throw BackupException.reported(
          unreadable(), PgBackRest.oneLine(info.failure().get()) + alternative());
    }
    return info.stanza();
  }

  private String alternative() {
    return settings.second().isPresent()
        ? " (to restore from the second repository, add --repository second)"
        : "";
  }

  private String unreadable() {
    return "the backup repository %s cannot be read: ".formatted(description);
  }

  /**
   * Lists the backups and the archive, and reads the first and last WAL of the timelines. If the
   * archive may lack a segment only because its upload is in progress, waits for that upload.
   */
  public Catalog catalog() throws IOException, InterruptedException {
    Stanza info = stanza();
    Map<ArchivedSystem, WalFiles> first = list(info);
    Catalog catalog = new Catalog(info, first, wal);
    if (!settings.archivesInParallel() || catalog.reach().isEmpty()) {
      return catalog;
    }
    for (int i = 0; i < UPLOAD_CHECKS && !catalog.reachesEnd(); i++) {
      Deadline.pause(UPLOAD_CHECK_INTERVAL);
      Map<ArchivedSystem, WalFiles> files = list(info);
      // Under load, every listing may end with new uploads in progress.
      files.forEach((system, it) -> it.dropRangesAfter(first.getOrDefault(system, new WalFiles())));
      catalog = new Catalog(info, files, wal);
    }
    return catalog;
  }

  /** Lists the archive of a stanza once. */
  public Catalog catalog(Stanza info) throws IOException, InterruptedException {
    return new Catalog(info, list(info), wal);
  }

  /** Downloads a file of the archive into an unused scratch directory. */
  public Path fetch(ArchivedSystem system, String name, Scratch scratch)
      throws IOException, InterruptedException {
    return wal.fetch(system, name, scratch);
  }

  /** Lists the archived files of one database system. */
  public WalFiles files(Stanza info, ArchivedSystem system)
      throws IOException, InterruptedException {
    return list(info).getOrDefault(system, new WalFiles());
  }

  private Map<ArchivedSystem, WalFiles> list(Stanza info) throws IOException, InterruptedException {
    Map<ArchivedSystem, WalFiles> files = new HashMap<>();
    if (info.exists()) {
      pgBackRest.run(
          List.of("repo-ls", "--recurse", "archive/" + stanza),
          new Lines(line -> add(line, info, files)));
    }
    return files;
  }

  /** Whether the stanza has ever had this backup. pgBackRest keeps a record of expired backups. */
  public boolean hasHad(String label) throws IOException, InterruptedException {
    BoundedText names = new BoundedText();
    pgBackRest.run(
        List.of(
            "repo-ls",
            "--recurse",
            "--filter=" + label,
            "backup/%s/backup.history".formatted(stanza)),
        in -> in.transferTo(names));
    return names.toString().contains(label + ".manifest");
  }

  private static void add(String line, Stanza info, Map<ArchivedSystem, WalFiles> files) {
    Matcher name = ARCHIVED.matcher(line);
    ArchivedSystem system =
        name.matches() ? info.systems().get(Integer.parseInt(name.group("system"))) : null;
    if (system == null) {
      return;
    }
    WalFiles own = files.computeIfAbsent(system, it -> new WalFiles());
    int archiveId = Integer.parseInt(name.group("system"));
    if (name.group("history") != null) {
      int timeline = Integer.parseInt(name.group("history"), 16);
      own.addHistory(timeline);
      own.addArchive(timeline, archiveId);
    } else {
      WalSegment segment = WalSegment.named(name.group("segment"), info.segmentSize());
      own.addSegment(segment.timeline(), segment.number());
      own.addArchive(segment.timeline(), archiveId);
    }
  }

  /** Returns the original location of each tablespace in a backup, by its OID. */
  public Map<String, Path> tablespaces(Backup backup) throws IOException, InterruptedException {
    Map<String, Path> locations = new HashMap<>();
    List<JsonNode> listed = new ArrayList<>();
    info("--set=" + backup.label(), it -> it.path("tablespace").forEach(listed::add));
    for (JsonNode each : listed) {
      locations.put(each.path("oid").asText(), Path.of(each.path("destination").asText()));
    }
    return locations;
  }

  /** Returns the OID of each database in a backup, by its name. */
  public Map<String, String> databases(Backup backup) throws IOException, InterruptedException {
    Map<String, String> oids = new HashMap<>();
    info(
        "--set=" + backup.label(),
        it ->
            it.path("database-ref")
                .forEach(db -> oids.put(db.path("name").asText(), db.path("oid").asText())));
    return oids;
  }

  @Override
  public String toString() {
    return description;
  }
}
