package dev.regent.node.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSocketTest {
  @TempDir private Path folder;

  private ServerSocketChannel server;
  private LocalSocket socket;
  private SocketChannel peer;

  @BeforeEach
  void connect() throws IOException {
    Path file = folder.resolve("socket");
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(file));
    socket = new LocalSocket(file, in -> in);
    peer = server.accept();
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
    peer.close();
    server.close();
  }

  @Test
  void theSocketCarriesBytesBothWaysAndReportsTheEndOfTheStream() throws IOException {
    socket.getOutputStream().write(new byte[] {1, 2, -1});
    ByteBuffer received = ByteBuffer.allocate(3);
    while (received.hasRemaining()) {
      peer.read(received);
    }
    assertThat(received.array()).containsExactly(1, 2, -1);
    peer.write(ByteBuffer.wrap(new byte[] {-1, 7}));
    peer.close();
    assertThat(socket.getInputStream().read()).isEqualTo(255);
    assertThat(socket.getInputStream().readAllBytes()).containsExactly(7);
  }

  @Test
  void readEndsWhenItTakesTooLong() {
    socket.setSoTimeout(30);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    assertThat(socket.isClosed()).isTrue();
  }

  /** The first read's timer must neither abort nor delay the second read. */
  @Test
  void eachReadHasItsOwnTimeout() throws IOException {
    socket.setSoTimeout(60_000);
    peer.write(ByteBuffer.wrap(new byte[] {1}));
    assertThat(socket.getInputStream().read()).isEqualTo(1);
    socket.setSoTimeout(200);
    for (int i = 0; i < 10; i++) {
      peer.write(ByteBuffer.wrap(new byte[] {2}));
      assertThat(socket.getInputStream().read()).isEqualTo(2);
    }
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }

  private SocketChannel connectOnceMore() throws IOException {
    socket.close();
    socket = new LocalSocket(folder.resolve("socket"), in -> in);
    return server.accept();
  }

  @Test
  void closingEndsAReadOfAnotherThread() throws Exception {
    for (ExecutorService threads :
        new ExecutorService[] {
          Executors.newSingleThreadExecutor(), Executors.newVirtualThreadPerTaskExecutor()
        }) {
      try (threads;
          SocketChannel its = connectOnceMore()) {
        Future<Integer> read = threads.submit(() -> socket.getInputStream().read());
        its.write(ByteBuffer.wrap(new byte[] {1}));
        assertThat(read.get()).isEqualTo(1);
        Future<Integer> waiting = threads.submit(() -> socket.getInputStream().read());
        socket.close();
        assertThatThrownBy(waiting::get)
            .isInstanceOf(ExecutionException.class)
            .hasCauseInstanceOf(IOException.class);
      }
    }
  }
}
