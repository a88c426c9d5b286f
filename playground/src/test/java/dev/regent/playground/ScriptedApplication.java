package dev.regent.playground;

import dev.regent.playground.cluster.Cluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A third-party application with its own database, driven by a script in {@code
 * src/test/applications}.
 *
 * <p>The script migrates the database and prints one line. It then reads requests, one per line: a
 * number, which it stores as an item through the application, or {@code list}. It answers each with
 * {@code ok} followed by all items that the application has, or with {@code error} and a message.
 */
final class ScriptedApplication implements AutoCloseable {
  private static final long ANSWER_TIMEOUT_SECONDS = 180;

  private final Software software;
  private final Address address;
  private final Cluster cluster;
  private final Path home;
  private final Set<String> acknowledged = new TreeSet<>();
  private Optional<Process> process = Optional.empty();
  private int lastItem;

  ScriptedApplication(Software software, Address address, Cluster cluster) throws IOException {
    this.software = software;
    this.address = address;
    this.cluster = cluster;
    home = Files.createDirectory(cluster.folder().resolve(database()));
    software.copyScriptTo(home);
    cluster.plan().account().takeOwnership(home);
  }

  String database() {
    return software.id() + "_" + address.name();
  }

  /** Stores one more item, and returns the error if that fails. */
  Optional<String> write() {
    String item = Integer.toString(++lastItem);
    String answer = ask(item);
    if (!answer.startsWith("ok")) {
      return Optional.of(answer);
    }
    acknowledged.add(item);
    return Optional.empty();
  }

  /** Returns the acknowledged items that the application does not have. */
  Set<String> missing() {
    String answer = ask("list");
    Set<String> missing = new TreeSet<>(acknowledged);
    if (answer.startsWith("ok")) {
      Stream.of(answer.split(" ", -1)).forEach(missing::remove);
    }
    return missing;
  }

  int acknowledged() {
    return acknowledged.size();
  }

  /** Starts the application if it does not run, as a service manager would. */
  private String ask(String request) {
    try {
      if (process.filter(Process::isAlive).isEmpty()) {
        process = Optional.of(start());
        String greeting = answer(process.get());
        if (!greeting.startsWith("ok")) {
          close();
          return greeting;
        }
      }
      Process running = process.orElseThrow();
      running.getOutputStream().write((request + "\n").getBytes(StandardCharsets.UTF_8));
      running.getOutputStream().flush();
      return answer(running);
    } catch (IOException e) {
      return "error " + e.getMessage();
    }
  }

  private Process start() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(cluster.plan().account().command(software.command()))
            .directory(home.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()));
    Address own = address.of(database());
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.putAll(own.urls());
    environment.putAll(software.environment(cluster.plan().postgres().folder()));
    environment.putAll(
        Map.of(
            "HOME", home.toString(),
            "USER", cluster.plan().account().name(),
            "ADDRESS", own.name(),
            "HOST", "127.0.0.1",
            "PORT", Integer.toString(own.port()),
            "DATABASE", database(),
            "PGPASSWORD", Files.readString(cluster.passwordFile()).strip()));
    return builder.start();
  }

  private Path log() {
    return cluster.folder().resolve(database() + ".log");
  }

  private String answer(Process running) {
    BufferedReader answers = running.inputReader(StandardCharsets.UTF_8);
    return CompletableFuture.supplyAsync(
            () -> {
              try {
                return Optional.ofNullable(answers.readLine())
                    .orElse("error it has exited; see " + log());
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            Thread::startVirtualThread)
        .orTimeout(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /** Stops the application. The next request starts it again, with the current password. */
  @Override
  public void close() {
    process.ifPresent(
        running -> {
          List<ProcessHandle> children = running.descendants().toList();
          try {
            running.getOutputStream().close();
            running.waitFor(ANSWER_TIMEOUT_SECONDS, TimeUnit.SECONDS);
          } catch (IOException e) {
            // It has exited already.
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          running.destroyForcibly();
          children.forEach(ProcessHandle::destroyForcibly);
        });
    process = Optional.empty();
  }

  @Override
  public String toString() {
    return "%s (%s)".formatted(software.id(), address.name());
  }
}
