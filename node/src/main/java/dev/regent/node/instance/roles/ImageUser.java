package dev.regent.node.instance.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;

import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.settings.ImageVariables;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the superuser and the database that are named by the environment variables of the
 * official PostgreSQL Docker image.
 */
public final class ImageUser {
  private static final Logger LOG = LoggerFactory.getLogger(ImageUser.class);

  /** The names that every new cluster has, both as a role and as a database. */
  private static final Set<String> EXISTING = Set.of(ImageVariables.SUPERUSER, "app");

  private static final Set<String> RESERVED_DATABASES =
      Set.of(MEMBERS_DATABASE, "template0", "template1");

  private final String user;
  private final Optional<String> password;
  private final String database;

  /**
   * Reads and checks the variables.
   *
   * @throws IOException if they cannot be used; the message says how to correct them
   */
  public ImageUser(ImageVariables variables) throws IOException {
    user = variables.user();
    password = variables.password();
    database = variables.database();
    if (user.equals(HostAuthentication.SUPERVISOR) || HostAuthentication.MEMBERS.contains(user)) {
      throw new IOException(
          "the role %s is reserved for the cluster's members: choose another POSTGRES_USER"
              .formatted(user));
    }
    if (RESERVED_DATABASES.contains(database)) {
      throw new IOException(
          "the database %s is reserved: choose another POSTGRES_DB".formatted(database));
    }
    if ((user + database).chars().anyMatch(Character::isISOControl)) {
      throw new IOException(
          "POSTGRES_USER or POSTGRES_DB contains a line break or another control"
              + " character: remove it");
    }
  }

  /**
   * Creates the superuser and the database in a new database cluster that already has Regent's own
   * roles.
   */
  public void create(SingleUser server, Path directory) throws IOException, InterruptedException {
    List<String> statements = new ArrayList<>();
    if (password.isPresent()) {
      statements.add(
          "%s role %s superuser login password '%s'"
              .formatted(
                  EXISTING.contains(user) ? "alter" : "create",
                  Quoted.identifier(user),
                  ScramVerifier.of(password.get())));
    }
    if (!EXISTING.contains(database)) {
      statements.add(
          "create database %s owner %s"
              .formatted(Quoted.identifier(database), Quoted.identifier(user)));
    }
    if (!statements.isEmpty()) {
      server.run(directory, "postgres", statements);
      LOG.info(
          "the new cluster has the superuser {} and the database {}, as the POSTGRES_*"
              + " variables specify",
          user,
          database);
    }
  }
}
