package dev.regent.node.instance.copy;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.BoundedText;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Reads chunks of the source's files through {@code psql}. The node's JVM runs without the
 * optimizing compiler, and so decrypts TLS many times slower than libpq does.
 */
final class PsqlChunks implements RemoteFiles.Chunks, AutoCloseable {
  static final String PROGRAM = "psql";

  /** The bytes of COPY's binary format before the first value's length, and after the last row. */
  private static final int HEADER = 11 + 4 + 4 + 2;

  private static final int TRAILER = 2;
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private final BoundedText errors = new BoundedText();

  private record Request(String path, long position) {}

  /** The requests whose answers have not been taken yet, in the order of the answers. */
  private final Queue<Request> requested = new ArrayDeque<>();

  /** Has one answer for each request, and an empty element when the program's output has ended. */
  private final BlockingQueue<Optional<byte[]>> answers = new LinkedBlockingQueue<>();

  private final RunningProgram psql;

  PsqlChunks(Commands commands, String conninfo) throws IOException {
    psql =
        commands
            .program(List.of(PROGRAM, "-Xqw", "-v", "ON_ERROR_STOP=1", "--dbname=" + conninfo))
            .output(this::readAnswers)
            .errors(in -> in.transferTo(errors))
            .start();
  }

  @Override
  public void prefetch(String path, long position) {
    Request request = new Request(path, position);
    if (requested.contains(request)) {
      return;
    }
    String name = HexFormat.of().formatHex(path.getBytes(StandardCharsets.UTF_8));
    String statement =
        ("copy (select coalesce(pg_read_binary_file(convert_from(decode('%s', 'hex'), 'UTF8'),"
                + " %d, %d, true), '')) to stdout (format binary);\n")
            .formatted(name, position, RemoteFiles.CHUNK);
    requested.add(request);
    try {
      psql.send(statement);
    } catch (IOException e) {
      // The program has exited, and its error message says why.
    }
  }

  /** Discards the chunks that were requested before this one. */
  @Override
  public byte[] read(String path, long position) throws IOException {
    prefetch(path, position);
    Request wanted = new Request(path, position);
    while (!requested.remove().equals(wanted)) {
      nextAnswer();
    }
    return nextAnswer();
  }

  private byte[] nextAnswer() throws IOException {
    try {
      Optional<byte[]> answer = answers.take();
      if (answer.isPresent()) {
        return answer.get();
      }
      psql.await(EXIT_TIMEOUT);
      throw new PostgresException(KnownSecrets.hideInOutput("psql has exited: " + errors).strip());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the copy was interrupted");
    }
  }

  private void readAnswers(InputStream stream) throws IOException {
    DataInputStream copy = new DataInputStream(stream);
    try {
      while (true) {
        copy.readFully(new byte[HEADER]);
        int length = copy.readInt();
        if (length < 0 || length > RemoteFiles.CHUNK) {
          return;
        }
        byte[] chunk = new byte[length];
        copy.readFully(chunk);
        copy.readFully(new byte[TRAILER]);
        answers.add(Optional.of(chunk));
      }
    } finally {
      answers.add(Optional.empty());
    }
  }

  /** Ends the program. May be called from any thread. */
  void kill() {
    psql.kill();
  }

  @Override
  public void close() {
    try (psql) {
      psql.closeInput(); // The source logs an error if the program is killed.
      psql.exitsWithin(Duration.ofSeconds(1));
    } catch (IOException e) {
      // The program has exited already.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
