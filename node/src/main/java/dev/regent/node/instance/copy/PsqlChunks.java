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
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Reads chunks of the source's files through {@code psql}. The node's JVM runs without the
 * optimizing compiler, and so decrypts TLS many times slower than libpq does.
 */
final class PsqlChunks implements RemoteFiles.Chunks, AutoCloseable {
  static final String PROGRAM = "psql";

  /** The bytes of COPY's binary format before the first row. */
  private static final int HEADER = 11 + 4 + 4;

  /** For larger rows, both programs get new memory from the kernel, which halves their speed. */
  private static final int ROW = 64 << 10;

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private final BoundedText errors = new BoundedText();

  private record Request(String path, long position) {}

  /** The requests whose answers have not been taken yet, in the order of the answers. */
  private final Queue<Request> requested = new ArrayDeque<>();

  /** Has one answer for each request, and an empty element when the program's output has ended. */
  private final BlockingQueue<Optional<byte[]>> answers = new LinkedBlockingQueue<>();

  /** Buffers are used again, because new ones would outlive collections and make the heap grow. */
  private final Queue<byte[]> free = new ConcurrentLinkedQueue<>();

  private byte[] lastAnswer = new byte[0];

  private final RunningProgram psql;

  PsqlChunks(Commands commands, String conninfo) throws IOException {
    psql =
        commands
            .program(List.of(PROGRAM, "-Xqw", "-v", "ON_ERROR_STOP=1", "--dbname=" + conninfo))
            .output(this::readAnswers)
            .errors(in -> in.transferTo(errors))
            .start();
    psql.send("set search_path = pg_catalog;\n"); // A client could overload the functions.
  }

  @Override
  public void prefetch(String path, long position) {
    Request request = new Request(path, position);
    if (requested.contains(request)) {
      return;
    }
    String name = HexFormat.of().formatHex(path.getBytes(StandardCharsets.UTF_8));
    requested.add(request);
    try {
      psql.send(
          ("copy (select coalesce(pg_read_binary_file(name, at, %1$d, true), '')"
                  + " from convert_from(decode('%2$s', 'hex'), 'UTF8') name, generate_series(%3$d::int8,"
                  + " least(%4$d, coalesce((pg_stat_file(name, true)).size, 0)) - 1, %1$d) at)"
                  + " to stdout (format binary);\n")
              .formatted(ROW, name, position, position + RemoteFiles.CHUNK));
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
    if (lastAnswer.length == RemoteFiles.CHUNK) {
      free.add(lastAnswer);
    }
    try {
      Optional<byte[]> answer = answers.take();
      lastAnswer = answer.orElse(new byte[0]);
      if (answer.isPresent()) {
        return lastAnswer;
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
        byte[] buffer =
            Objects.requireNonNullElseGet(free.poll(), () -> new byte[RemoteFiles.CHUNK]);
        int length = readRows(copy, buffer);
        if (length < buffer.length) {
          answers.add(Optional.of(Arrays.copyOf(buffer, length)));
          free.add(buffer);
        } else {
          answers.add(Optional.of(buffer));
        }
      }
    } finally {
      answers.add(Optional.empty());
    }
  }

  /** Returns the length up to the first short row, at which the file has ended at that time. */
  static int readRows(DataInputStream copy, byte[] buffer) throws IOException {
    copy.readFully(new byte[HEADER]);
    int end = 0;
    for (int at = 0; copy.readShort() == 1; at += ROW) {
      int length = copy.readInt();
      if (length < 0 || length > ROW || at >= buffer.length) {
        throw new IOException("the answer has too many bytes");
      }
      copy.readFully(buffer, at, length);
      end += end == at ? length : 0;
    }
    return end;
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
