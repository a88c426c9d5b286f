package dev.regent.node.runtime;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the kernel close a connection between members as soon as it stops delivering, so that the
 * next message opens a new one. By default, Linux retransmits for 15 minutes at growing intervals.
 *
 * <p>The peer's kernel acknowledges packets even if its node is slow or paused, so only a fault of
 * the network or of the whole machine ends a connection.
 */
public final class MemberSockets {
  private static final Logger LOG = LoggerFactory.getLogger(MemberSockets.class);

  /**
   * How long a message may stay unacknowledged. A request and its reply use different connections,
   * so members need twice this time to replace both. It does not grow with the lease, because a
   * long lease should outlast the replacement.
   */
  private static final Duration USER_TIMEOUT = Duration.ofSeconds(1);

  /** An idle connection is probed after this time, which also keeps it in a firewall's table. */
  private static final int IDLE_SECONDS = 5;

  private static final int PROBES = 5;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_USER_TIMEOUT = 18;
  private static final AtomicBoolean WARNED = new AtomicBoolean();

  private MemberSockets() {}

  /** Sets up a connection on which this member only receives. */
  public static void incoming(SocketChannel channel) {
    try {
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, IDLE_SECONDS);
      channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
      channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
    } catch (IOException e) {
      // The connection is already closed.
    }
  }

  /** Sets up a connection on which this member sends messages. */
  public static void outgoing(SocketChannel channel) {
    outgoing(channel, USER_TIMEOUT);
  }

  /** Sets up a connection that ends when the peer has acknowledged nothing for this long. */
  public static void outgoing(SocketChannel channel, Duration userTimeout) {
    incoming(channel);
    try {
      setUserTimeout(channel, userTimeout);
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      if (channel.isOpen() && !WARNED.getAndSet(true)) {
        LOG.warn(
            "cannot set TCP_USER_TIMEOUT, so members may need minutes to reconnect after a network"
                + " fault. Start Java with the options in node.options: {}",
            Failures.describe(e));
      }
    }
  }

  /** Java's socket API lacks this option, so the JDK's own wrapper of setsockopt(2) sets it. */
  private static void setUserTimeout(SocketChannel channel, Duration timeout)
      throws ReflectiveOperationException {
    Object descriptor = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFD").invoke(channel);
    Method setOption =
        Class.forName("sun.nio.ch.Net")
            .getDeclaredMethod(
                "setIntOption0",
                FileDescriptor.class,
                boolean.class,
                int.class,
                int.class,
                int.class,
                boolean.class);
    setOption.setAccessible(true);
    setOption.invoke(
        null, descriptor, false, IPPROTO_TCP, TCP_USER_TIMEOUT, (int) timeout.toMillis(), false);
  }
}
