package dev.regent.node.postgres.sql;

import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Adapts a connected Unix-domain socket to the {@link Socket} that the JDBC driver needs, because
 * the JDK has no adapter for it. Adds a timeout for reads: a read that takes too long closes the
 * socket.
 */
final class LocalSocket extends Socket {
  /** The buffer size, which the driver also uses for its own buffer. */
  private static final int BUFFER = 8192;

  private final SocketChannel channel;
  private final InputStream input;
  private final OutputStream output = new Output();

  private volatile int timeoutMillis;

  /** The deadline of the current read. */
  private Deadline end = Deadline.none();

  private boolean reading;
  private boolean late;

  /** When the deadline is checked next. A single timer serves many reads. */
  private Deadline nextCheck = Deadline.none();

  private boolean isCheckScheduled;

  LocalSocket(Path file, UnaryOperator<InputStream> filter) throws IOException {
    input = filter.apply(new Input());
    channel = SocketChannel.open(UnixDomainSocketAddress.of(file));
  }

  private final class Input extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
      begin();
      try {
        return channel.read(ByteBuffer.wrap(to, offset, length));
      } catch (AsynchronousCloseException e) {
        throw isLate() ? new SocketTimeoutException("no answer in time") : e;
      } finally {
        end();
      }
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      try {
        for (ByteBuffer rest = ByteBuffer.wrap(from, offset, length); rest.hasRemaining(); ) {
          channel.write(rest);
        }
      } catch (ClosedChannelException e) {
        throw e;
      } catch (IOException e) {
        // The server has closed the connection. As with TCP, the next read reports that.
      }
    }
  }

  private synchronized void begin() {
    if (timeoutMillis > 0) {
      reading = true;
      end = Deadline.after(Duration.ofMillis(timeoutMillis));
      scheduleCheck();
    }
  }

  private synchronized void end() {
    reading = false;
  }

  private synchronized boolean isLate() {
    return late;
  }

  private void scheduleCheck() {
    if (!isCheckScheduled || nextCheck.remaining().compareTo(end.remaining()) > 0) {
      isCheckScheduled = true;
      nextCheck = end;
      CompletableFuture.delayedExecutor(
              end.remaining().toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(this::checkDeadline);
    }
  }

  private void checkDeadline() {
    synchronized (this) {
      if (!nextCheck.hasPassed()) {
        return; // A later check will follow.
      }
      isCheckScheduled = false;
      if (!reading) {
        return;
      }
      if (!end.hasPassed()) {
        scheduleCheck();
        return;
      }
      late = true;
    }
    close();
  }

  @Override
  public InputStream getInputStream() {
    return input;
  }

  @Override
  public OutputStream getOutputStream() {
    return output;
  }

  /** Closes the socket from any thread, which interrupts a waiting read. */
  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The socket is already closed.
    }
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public boolean isClosed() {
    return !channel.isOpen();
  }

  @Override
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public void connect(SocketAddress address, int millis) {
    throw new IllegalStateException("connected already");
  }

  // The following options exist for TCP only, but the driver sets them.

  @Override
  public void setTcpNoDelay(boolean on) {}

  @Override
  public boolean getTcpNoDelay() {
    return true;
  }

  @Override
  public void setKeepAlive(boolean on) {}

  @Override
  public boolean getKeepAlive() {
    return false;
  }

  @Override
  public void setSendBufferSize(int size) {}

  @Override
  public int getSendBufferSize() {
    return BUFFER;
  }

  @Override
  public void setReceiveBufferSize(int size) {}

  @Override
  public int getReceiveBufferSize() {
    return BUFFER;
  }
}
