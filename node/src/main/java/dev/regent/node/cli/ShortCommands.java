package dev.regent.node.cli;

import com.typesafe.config.Config;
import dev.regent.node.api.AddOn;
import dev.regent.node.cli.command.ErrorOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.http.CommandRoutes;
import dev.regent.node.runtime.Threads;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Runs short, non-interactive commands inside the node on behalf of the {@code regent} script,
 * which saves starting a JVM. The commands behave as they do in their own process and get no extra
 * privileges.
 *
 * <p>Each line of the response starts with {@code out} for standard output or {@code err} for
 * standard error. The last line gives the exit status, as in {@code exit 0}.
 */
public final class ShortCommands implements CommandRoutes.Commands {
  private static final Set<String> READING =
      Set.of("status", "url", "history", "events", "doctor", "explain");
  private static final Set<String> WRITING = Set.of("pause", "resume", "reload");

  /**
   * Commands that retry until they take effect. If such a command does not succeed quickly inside
   * the node, the script runs it again in a separate process, which the user can interrupt.
   */
  private static final Set<String> REPEATED = Set.of("pause", "resume");

  /**
   * Options with which a command runs until it is interrupted, or writes a file and uses
   * credentials, which must be the caller's own.
   */
  private static final Set<String> OWN_PROCESS = Set.of("--follow", "--watch", "--report");

  private static final int MAX_CONCURRENT = 2;

  private final List<AddOn> addOns;
  private final Supplier<Config> configuration;

  /** Limits the number of concurrent commands. A permit is released before the response is sent. */
  private final Semaphore free = new Semaphore(MAX_CONCURRENT);

  private final Executor threads = Threads.cachedPool("command", Duration.ofMinutes(1));

  /** Creates the runner. The configuration is read again for each command. */
  public ShortCommands(List<AddOn> addOns, Supplier<Config> configuration) {
    this.addOns = addOns;
    this.configuration = configuration;
  }

  @Override
  public CompletionStage<Optional<String>> run(
      boolean order, List<String> words, boolean terminal) {
    boolean here =
        !words.isEmpty()
            && ((order ? WRITING : READING).contains(words.getFirst())
                || (!order && !Regent.isCommand(words.getFirst(), addOns)))
            && words.stream().noneMatch(word -> OWN_PROCESS.contains(word.replaceFirst("=.*", "")));
    return here && free.tryAcquire()
        ? CompletableFuture.supplyAsync(
            () -> {
              try {
                return execute(words, terminal);
              } finally {
                free.release();
              }
            },
            threads)
        : CompletableFuture.completedStage(Optional.empty());
  }

  private Optional<String> execute(List<String> words, boolean terminal) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    ErrorOutput errors = new ErrorOutput(err);
    CommandLine line =
        Regent.commandLine(
                words.getFirst(),
                (settings, written) -> ExitStatus.USAGE, // A node cannot be started from here.
                addOns,
                configuration)
            // An @file argument would let local users read the node's files.
            .setExpandAtFiles(false)
            .setOut(new PrintWriter(out))
            .setErr(errors);
    int status = line.execute(complete(words, terminal).toArray(String[]::new));
    // An error in the configuration may quote a file that the caller may not read.
    boolean runInOwnProcess =
        errors.hasConfigurationError()
            || (status == ExitStatus.NOT_DONE && REPEATED.contains(words.getFirst()));
    return runInOwnProcess
        ? Optional.empty()
        : Optional.of(
            Stream.concat(marked("out ", out), marked("err ", err))
                .collect(Collectors.joining("", "", "exit " + status + "\n")));
  }

  /**
   * Adds the options that a command needs when it runs inside the node. {@code status} gets {@code
   * --colours} to match the caller's terminal, and {@code pause} and {@code resume} get a short
   * {@code --timeout}. If the command is unknown, only its name is kept, because the error message
   * needs nothing else.
   */
  private List<String> complete(List<String> words, boolean terminal) {
    return switch (words.getFirst()) {
      case "status" -> with(words, "--colours", terminal ? "always" : "never");
      case "pause", "resume" -> with(words, "--timeout", "2");
      default -> Regent.isCommand(words.getFirst(), addOns) ? words : words.subList(0, 1);
    };
  }

  /** Adds an option unless the user has already given it. */
  private static List<String> with(List<String> words, String option, String value) {
    return words.stream().anyMatch(word -> word.startsWith(option))
        ? words
        : Stream.concat(words.stream(), Stream.of(option + "=" + value)).toList();
  }

  private static Stream<String> marked(String mark, StringWriter lines) {
    return lines.toString().lines().map(line -> mark + line + "\n");
  }
}
