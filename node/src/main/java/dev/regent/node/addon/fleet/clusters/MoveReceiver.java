package dev.regent.node.addon.fleet.clusters;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The receiving side of {@code regent arbiter move}. A cluster's files are collected in a staging
 * directory and then renamed, so an interrupted move delivers either all of them or none.
 */
public record MoveReceiver(ClusterFiles folder, Arbiter arbiter) implements Destination {
  /**
   * The directory with one subdirectory per unfinished move. A subdirectory is named {@code ID.new}
   * while files are being written, and is renamed to the move's ID when it is complete.
   */
  private static final String MOVES = ".moves";

  private static final String IDENTITY = "identity";
  private static final String HOME = "home";
  private static final String CONFIGURATION = "cluster.conf";
  private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");
  private static final Pattern FILE = Pattern.compile("(tls|witness)/[A-Za-z0-9][A-Za-z0-9._-]*");

  /** The shared arbiter process that serves the cluster directory. */
  public interface Arbiter {
    /** Returns the reason why the arbiter cannot accept this cluster, or empty if it can. */
    Optional<String> objection(ClusterFile cluster);

    /**
     * Waits until the members can reach the cluster's arbiter. Returns the problem if they cannot.
     */
    Optional<String> trouble(ClusterFile cluster);
  }

  @Override
  public About about() throws IOException {
    OwnerOnly.makeFolder(moves());
    Path identity = moves().resolve(IDENTITY);
    if (!Files.exists(identity)) {
      Durable.write(identity, UUID.randomUUID().toString());
    }
    return new About(Files.readString(identity), List.copyOf(folder.versions().keySet()));
  }

  @Override
  public boolean prepare(Move move) throws IOException {
    if (Files.isDirectory(arrived(move))) {
      install(move);
      return true;
    }
    Path draft = createDraft(move);
    try {
      Durable.write(draft.resolve(CONFIGURATION), move.configuration());
      ClusterFile cluster =
          ClusterFile.read(
              move.cluster(), draft.resolve(CONFIGURATION), folder.home(move.cluster()));
      Optional<String> objection =
          taken(move).or(() -> arbiter.objection(cluster)).or(() -> conflict(cluster));
      if (objection.isPresent()) {
        throw new SettingsException(objection.get());
      }
    } finally {
      Durable.deleteTree(draft);
    }
    return false;
  }

  private Optional<String> conflict(ClusterFile cluster) {
    try {
      return folder.conflictOf(cluster);
    } catch (IOException e) {
      return Optional.of(Failures.describe(e));
    }
  }

  /** Returns the reason why the cluster's name is not available, or empty if it is. */
  private Optional<String> taken(Move move) throws IOException {
    if (folder.versions().containsKey(move.cluster())) {
      return Optional.of("a cluster named %s already exists".formatted(move.cluster()));
    }
    Path home = folder.home(move.cluster());
    return Files.exists(home.resolve("witness"))
        ? Optional.of(
            ("%s contains the witness record of an earlier arbiter: move that directory"
                    + " elsewhere")
                .formatted(home))
        : Optional.empty();
  }

  @Override
  public void receive(Move move, Map<String, byte[]> files) throws IOException {
    if (!Files.isDirectory(arrived(move))) {
      Optional<String> taken = taken(move);
      if (taken.isPresent()) {
        throw new SettingsException(taken.get());
      }
      Path draft = createDraft(move);
      Path home = draft.resolve(HOME);
      OwnerOnly.makeFolder(home);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        if (!FILE.matcher(file.getKey()).matches()) {
          throw new SettingsException("unexpected file in the move: " + file.getKey());
        }
        Path path = home.resolve(file.getKey());
        OwnerOnly.makeFolder(path.resolveSibling(""));
        Durable.write(path, file.getValue());
      }
      Durable.write(draft.resolve(CONFIGURATION), move.configuration());
      Durable.syncTree(draft);
      Durable.rename(draft, arrived(move));
    }
    install(move);
  }

  /** Moves the received files into place, which makes the arbiter start. Idempotent. */
  private void install(Move move) throws IOException {
    Path home = arrived(move).resolve(HOME);
    if (Files.exists(home)) {
      Durable.deleteTree(folder.home(move.cluster()));
      Durable.rename(home, folder.home(move.cluster()));
    }
    Path configuration = arrived(move).resolve(CONFIGURATION);
    if (Files.exists(configuration)) {
      Durable.rename(configuration, folder.file(move.cluster()));
    }
  }

  @Override
  public Optional<String> trouble(Move move) {
    // The file is missing if the cluster has since been moved on to yet another host.
    return Files.exists(folder.file(move.cluster()))
        ? arbiter.trouble(folder.read(move.cluster()))
        : Optional.empty();
  }

  @Override
  public void forget(Move move) throws IOException {
    Durable.deleteTree(arrived(move));
  }

  private Path createDraft(Move move) throws IOException {
    Path draft = moves().resolve(checked(move).id() + ".new");
    Durable.deleteTree(draft);
    OwnerOnly.makeFolder(draft);
    return draft;
  }

  private Path arrived(Move move) {
    return moves().resolve(checked(move).id());
  }

  /** Validates a move, because it comes from another host and its fields are used in paths. */
  private static Move checked(Move move) {
    if (!ID.matcher(move.id()).matches() || !ClusterFiles.isName(move.cluster())) {
      throw new SettingsException("invalid move ID or cluster name: " + move.cluster());
    }
    return move;
  }

  private Path moves() {
    return folder.path().resolve(MOVES);
  }
}
