package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailuresTest {
  @Test
  void aFileErrorNamesTheFileAndTheReason(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("file");
    assertThat(Failures.describe(catchThrowable(() -> Files.readString(file))))
        .isEqualTo(file + ": No such file or directory");

    Files.write(file, new byte[] {(byte) 0xff});
    assertThat(Failures.describe(catchThrowable(() -> Files.createFile(file))))
        .isEqualTo(file + ": File exists");
    assertThat(Failures.describe(catchThrowable(() -> Files.delete(folder))))
        .isEqualTo(folder + ": Directory not empty");
    assertThat(Failures.describe(catchThrowable(() -> Files.readString(file))))
        .isEqualTo("invalid character encoding");
  }

  @Test
  void wrappersAddNoClassNames() {
    Throwable wrapped =
        new CompletionException(new UncheckedIOException(new AccessDeniedException("/data")));

    assertThat(Failures.describe(wrapped)).isEqualTo("/data: Permission denied");
  }

  @Test
  void aMessageIsKeptUnlessTheRootCauseIsWanted() {
    Throwable failure = new IOException("handshake failed", new IOException("expired"));

    assertThat(Failures.describe(failure)).isEqualTo("handshake failed");
    assertThat(Failures.describeRootCause(failure)).isEqualTo("expired");
  }

  @Test
  void aFailedLoginNamesItsCause() {
    Throwable login =
        new SQLException("The connection attempt failed.", "08001", new IOException("no answer"));

    assertThat(Failures.describe(new CompletionException(login)))
        .isEqualTo("The connection attempt failed: no answer");
  }

  @Test
  void networkErrorsSayWhatFailed() {
    assertThat(Failures.describe(new UnknownHostException("pg-9")))
        .isEqualTo("cannot resolve host name pg-9");
    assertThat(
            Failures.describe(new ConnectException().initCause(new UnresolvedAddressException())))
        .isEqualTo("cannot resolve the host name");
    assertThat(Failures.describe(new ConnectException().initCause(new ClosedChannelException())))
        .isEqualTo("cannot connect");
    assertThat(Failures.describe(new TimeoutException())).isEqualTo("timed out");
  }

  @Test
  void anExceptionWithoutAMessageIsDescribedInWords() {
    assertThat(Failures.describe(new ClosedChannelException()))
        .isEqualTo("unexpected error (closed channel)");
  }
}
