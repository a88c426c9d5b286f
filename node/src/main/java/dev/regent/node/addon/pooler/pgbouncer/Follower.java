package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.ChangeLog;
import dev.regent.node.addon.pooler.polling.DoctorReplies;
import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.addon.pooler.polling.MemberSource;
import dev.regent.node.addon.pooler.polling.MemberWatch;
import dev.regent.node.addon.pooler.polling.PgBouncerVersion;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeps PgBouncer running and connected to the current primary, and applies changes in the
 * operator's configuration files.
 */
public final class Follower {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final Duration FILE_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Every reachable member has answered its first health check within this time. */
  private static final Duration FIRST_ANSWERS = Duration.ofMillis(600);

  /** Limits how long the start of PgBouncer waits for the primary's roles. */
  private static final Duration FIRST_ROLES = Duration.ofSeconds(5);

  private final MemberSource members;
  private final PoolerSettings settings;
  private final DoctorReplies doctor;
  private final MemberWatch watch;
  private final PgBouncerProgram program;
  private final PoolerFiles files;
  private final PgBouncer bouncer;
  private final Consumer<String> log;
  private final ChangeLog routeLog;
  private final ChangeLog fileLog;
  private final ChangeLog filterLog;
  private final ChangeLog resetLog;
  private volatile Optional<Endpoint> primary = Optional.empty();
  private List<Endpoint> loggedMembers = List.of();

  private Follower(
      PgBouncerProgram program,
      MemberSource members,
      PoolerSettings settings,
      Consumer<String> log) {
    this.program = program;
    this.members = members;
    this.files = new PoolerFiles(settings, program.version(), log);
    this.settings = settings;
    this.doctor = new DoctorReplies(settings.port(), program.version(), this::checkLogins);
    this.watch = MemberWatch.forPooler(doctor);
    this.bouncer = new PgBouncer(program, settings, files, watch::reportPaused);
    this.log = log;
    this.routeLog = new ChangeLog(log);
    this.fileLog = new ChangeLog(log);
    this.filterLog = new ChangeLog(log);
    this.resetLog = new ChangeLog(log);
  }

  /** Looks for the PgBouncer program in Debian's location and on the PATH. */
  public static Optional<Path> findProgram() {
    return PgBouncerProgram.find();
  }

  /**
   * Prepares a follower without starting it.
   *
   * @param program the PgBouncer program
   * @param log receives one message for each change
   */
  public static Follower of(
      Path program, MemberSource members, PoolerSettings settings, Consumer<String> log)
      throws IOException, InterruptedException {
    return new Follower(PgBouncerProgram.at(program), members, settings, log);
  }

  /** Runs until the thread is interrupted. PgBouncer keeps running until {@link #stop}. */
  public void run() throws IOException, InterruptedException {
    program
        .version()
        .limitation()
        .ifPresent(text -> log.accept(text + ". To fix that, " + PgBouncerVersion.REMEDY));
    files.use(files.readOperatorSettings());
    boolean isRunning = files.takeOver();
    files.update();
    if (files.hasNoUsers()) {
      log.accept(
          "no client can log in, because there are no password files: create %s for each role"
              .formatted(settings.passwords().resolve("ROLE")));
    }
    Deadline nextFileCheck = Deadline.after(FILE_CHECK_INTERVAL);
    loggedMembers = members.read();
    try (watch) {
      watch.watch(loggedMembers);
      Route route = Route.begin(loggedMembers.getFirst(), System::nanoTime);
      Deadline firstAnswers = Deadline.after(FIRST_ANSWERS);
      while (watch.admitting(POLL_INTERVAL).isEmpty() && !firstAnswers.hasPassed()) {
        // Wait for the first health checks. Without their results, this process would pause the
        // clients of a PgBouncer that is already running.
      }
      if (!isRunning && files.followsRoles()) {
        awaitRoles();
      }
      files.setTimeouts(watch.timeouts());
      files.update();
      while (true) {
        route =
            route.next(
                watch.admitting(POLL_INTERVAL),
                watch.isUpgrading(),
                watch.timeouts(),
                System::nanoTime);
        follow(route);
        if (nextFileCheck.hasPassed()) {
          nextFileCheck.renew();
          applyFileChanges();
        }
      }
    }
  }

  /** Reads the roles before PgBouncer starts, so that it rejects no valid password at first. */
  private void awaitRoles() throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(FIRST_ROLES);
    Optional<Endpoint> server = Optional.empty();
    while (server.isEmpty() && !deadline.hasPassed()) {
      server = watch.admitting(POLL_INTERVAL).stream().findFirst();
    }
    if (server.isPresent()) {
      files.refreshRoles(server.get());
    }
    while (files.roles.isRefreshing() && deadline.waitToRetry(POLL_INTERVAL)) {
      // The result is applied later if the primary is slow.
    }
  }

  /** Stops PgBouncer, which disconnects all clients. Any thread may call this. */
  public void stop() {
    bouncer.stop();
  }

  /**
   * Tests the logins for {@code regent doctor}, and returns why clients cannot connect through the
   * pooler. Runs in another thread.
   */
  private Optional<String> checkLogins() throws IOException {
    Optional<Endpoint> server = primary;
    PasswordFiles passwords = files.readPasswords();
    if (!passwords.rejected().isEmpty()) {
      return Optional.of(passwords.rejected());
    }
    if (server.isEmpty()) {
      return Optional.of("the pooler is still starting");
    }
    if (passwords.byRole().isEmpty()) {
      return Optional.of("the pooler has no password files");
    }
    return new LoginCheck(settings, files.effective(), passwords.byRole(), server.get())
        .run(files.roles.current())
        .or(files.roles::problem);
  }

  private void follow(Route route) throws InterruptedException {
    primary = Optional.of(route.server());
    try {
      bouncer.follow(route, watch.isUpgrading(), watch::isSameMember);
      routeLog.log(
          route.paused()
              ? "no primary is accepting connections: clients are waiting"
              : "routing clients to " + route.server());
    } catch (IOException e) {
      routeLog.log("cannot control PgBouncer, retrying: " + Failures.describe(e));
      Deadline.pause(RETRY_INTERVAL);
    }
  }

  /**
   * Applies changes in the operator's files. An error in one file does not keep the other files
   * from being applied.
   */
  private void applyFileChanges() throws InterruptedException {
    StringBuilder problems = new StringBuilder();
    try {
      watch.watch(members.read());
    } catch (IOException | IllegalArgumentException e) {
      problems.append("keeping the previous members: ").append(Failures.describe(e)).append(". ");
    }
    logMembers();
    try {
      files.useIfValid(files.readOperatorSettings(), program);
    } catch (IOException e) {
      problems
          .append("keeping the previous PgBouncer settings: ")
          .append(Failures.describe(e))
          .append(". ");
    }
    files.setTimeouts(watch.timeouts());
    try {
      if (files.update()) {
        bouncer.reload();
      }
      doctor.reportEdits(files.edits.inEffect(), files.edits.recentCopies());
      Optional<Endpoint> server = primary;
      if (server.isPresent()) {
        files.refreshRoles(server.get());
      }
      String rejected = files.readPasswords().rejected();
      problems.append(rejected.isEmpty() ? "" : rejected + ". ");
    } catch (IOException e) {
      problems
          .append("cannot update PgBouncer's files: ")
          .append(Failures.describe(e))
          .append(". ");
    }
    try {
      bouncer.checkAlive();
    } catch (IOException e) {
      problems.append(Failures.describe(e));
    }
    fileLog.log(problems.toString().strip());
    reportUnsafeSettings();
  }

  private void reportUnsafeSettings() {
    resetLog.log(
        files.overridesResetQuery()
            ? "using DISCARD ALL instead of the server_reset_query in your pgbouncer.ini, because one client's statements could otherwise reach another client: remove that line"
            : "");
    Optional<String> unfiltered = files.settingWithUnfilteredSharing();
    doctor.reportUnfiltered(unfiltered);
    filterLog.log(
        unfiltered
            .map(
                setting ->
                    "SET, LISTEN and session-level advisory locks are not rejected, because your pgbouncer.ini has "
                        + setting)
            .orElse(""));
  }

  /**
   * Logs the list of watched members when it changes. The list that the primary reports may differ
   * from the operator's list.
   */
  private void logMembers() {
    List<Endpoint> current = watch.watched();
    if (!current.equals(loggedMembers)) {
      loggedMembers = current;
      log.accept(
          "the data members are now "
              + current.stream().map(Endpoint::toString).collect(Collectors.joining(", ")));
    }
  }
}
