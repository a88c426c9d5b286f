package dev.regent.node.network.pekko;

import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.OncePerMinute;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.EmptyLocalActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.remote.RemoteActorRef;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.RemoteTransport;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.ActorSystemTerminating;
import org.apache.pekko.remote.artery.ActorSystemTerminatingAck;
import org.apache.pekko.remote.artery.ArterySettings;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.InboundEnvelope;
import org.apache.pekko.remote.artery.MessageDispatcher;
import org.apache.pekko.remote.artery.OutboundHandshake.HandshakeReq;
import org.apache.pekko.remote.artery.OutboundHandshake.HandshakeRsp;
import org.apache.pekko.remote.artery.Quarantined;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.apache.pekko.remote.artery.tcp.TcpFraming;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.collection.immutable.Set;
import scala.concurrent.Future;

/**
 * A lightweight implementation of Pekko's Artery TCP protocol. It supports the parts that members
 * use: handshakes, messages and quarantine. It does not support remote death watch or compression
 * tables. Pekko's own message dispatcher delivers the messages and rejects those that untrusted
 * mode forbids.
 */
public final class SharedTransport extends RemoteTransport {
  private static final Logger LOG = LoggerFactory.getLogger(SharedTransport.class);

  /**
   * The size limit of the caches of actors and remote systems. A real cluster stays below it; a
   * full cache is cleared.
   */
  private static final int MAX_CACHE_SIZE = 128;

  /** Enough for the longest host name plus the longest actor path. */
  private static final int MAX_PATH_LENGTH = 512;

  private final ArterySettings settings;
  private final UniqueAddress me;
  private final Set<Address> addresses;
  private final Codec codec;
  private final NettyLoop network;
  private final OutgoingConnections connections;
  private final MessageDispatcher dispatcher;
  private final Map<String, ActorRef> actors = new ConcurrentHashMap<>();
  private final Map<Address, Long> systems = new ConcurrentHashMap<>();
  private final Map<Long, Address> quarantined = new ConcurrentHashMap<>();
  private final Collection<Frame> waiting = ConcurrentHashMap.newKeySet();
  private final OncePerMinute<Address> logLimit = new OncePerMinute<>();

  /** Creates the transport. The provider's local part must already be initialized. */
  public SharedTransport(
      ExtendedActorSystem system, RemoteActorRefProvider provider, MessageFilter filter) {
    super(system, provider);
    codec = new Codec(system, filter);
    settings = provider.remoteSettings().Artery();
    ArterySettings.Canonical$ canonical = settings.Canonical();
    me =
        new UniqueAddress(
            new Address(
                provider.remoteSettings().ProtocolName(),
                system.name(),
                canonical.Hostname(),
                canonical.Port()),
            system.uid());
    addresses = new Set.Set1<>(me.address());
    network =
        new NettyLoop(
            system
                .settings()
                .setup()
                .get(SSLEngineProviderSetup.class)
                .map(setup -> setup.sslEngineProvider().apply(system)),
            // Use the executor directly, because these tasks do not need the dispatcher's
            // bookkeeping.
            system.dispatchers().prerequisites().defaultExecutionContext().get()::execute);
    connections =
        new OutgoingConnections(
            network, header(), to -> codec.write(new HandshakeReq(me, to), "", ""));
    dispatcher = new MessageDispatcher(system, provider);
  }

  /**
   * Opens the port and keeps it open until the actor system terminates. Blocks, and throws if the
   * port is in use.
   */
  @Override
  public void start() {
    ByteBudget budget = new ByteBudget(System.nanoTime());
    Listener listener =
        new Listener(
            network,
            new InetSocketAddress(settings.Bind().Hostname(), me.address().getPort().orElseThrow()),
            () -> new FrameReader(settings.Advanced(), budget, this::receive));
    system().registerOnTermination((Runnable) () -> EventLoop.blocking(() -> close(listener)));
  }

  private Done close(Listener listener) {
    CompletableFuture<Done> free = new CompletableFuture<>();
    NettyLoop.THREAD.execute(
        () -> {
          listener.close();
          connections.close();
          // Java releases the port only at the event loop's next select() call. A timer that is set
          // from the event loop's own thread fires after that call, so use one to wait. A timer
          // that is set from another thread could fire before the port is free.
          var unused =
              NettyLoop.THREAD.schedule(() -> free.complete(Done.done()), 1, TimeUnit.MILLISECONDS);
        });
    return free.join();
  }

  /** Resolves an actor path, using a cache. */
  public ActorRef resolve(String path) {
    ActorRef actor = path.length() > MAX_PATH_LENGTH ? provider().deadLetters() : actors.get(path);
    if (actor == null) {
      actor = provider().internalResolveActorRef(path);
      // Do not cache a missing actor, which may start later, or a temporary one, which is used only
      // once.
      if (!(actor instanceof EmptyLocalActorRef) && !InternalActorRef.isTemporaryRef(actor)) {
        remember(actors, path, actor);
      }
    }
    return actor;
  }

  private static <K, V> void remember(Map<K, V> memory, K key, V value) {
    if (memory.size() >= MAX_CACHE_SIZE) {
      memory.clear();
    }
    memory.put(key, value);
  }

  @Override
  public void send(Object message, @Nullable ActorRef sender, RemoteActorRef recipient) {
    connections.send(
        recipient.path().address(), codec.write(message, path(sender), path(recipient)));
  }

  private String path(@Nullable ActorRef actor) {
    return actor == null ? "" : actor.path().toSerializationFormatWithAddress(me.address());
  }

  /**
   * Returns the connection header. All traffic uses Artery's control stream, which accepts both
   * handshake responses and ordinary messages.
   */
  private byte[] header() {
    return TcpFraming.encodeConnectionHeader(
            settings.Advanced().TcpMagic(), ArteryTransport.ControlStreamId())
        .toArray();
  }

  /**
   * Queues a frame unless an identical frame is already queued. Members repeat requests that are
   * not answered quickly, and the duplicates would add load to an arbiter that is already busy.
   *
   * <p>Control messages (frames without a recipient) are queued even if they are duplicates. A
   * terminating actor system sends the same control message on each of its streams, and expects a
   * reply to every one.
   */
  private void receive(Frame frame) {
    if (frame.recipient().isEmpty() || waiting.add(frame)) {
      network.actors().execute(() -> read(frame));
    }
  }

  private void read(Frame frame) {
    waiting.remove(frame);
    codec.read(frame).ifPresent(message -> receive(frame, message));
  }

  private void receive(Frame frame, Object message) {
    ActorRef sender = frame.sender().isEmpty() ? null : resolve(frame.sender());
    Address banned = quarantined.get(frame.origin());
    if (message instanceof HandshakeReq request) {
      answer(request);
    } else if (message instanceof HandshakeRsp response) {
      recordPeer(response.from());
    } else if (message instanceof ActorSystemTerminating && sender != null) {
      sender.tell(new ActorSystemTerminatingAck(me), ActorRef.noSender());
    } else if (message instanceof Quarantined notice) {
      if (banned == null && notice.to().equals(me)) {
        system().eventStream().publish(new ThisActorSystemQuarantinedEvent(me, notice.from()));
      }
    } else if (banned != null) {
      tell(banned, new Quarantined(me, new UniqueAddress(banned, frame.origin())));
    } else if (!frame.recipient().isEmpty()) {
      InternalActorRef recipient = (InternalActorRef) resolve(frame.recipient());
      dispatcher.dispatch(InboundEnvelope.apply(recipient, message, sender, frame.origin(), null));
    }
  }

  private void answer(HandshakeReq request) {
    if (request.to().equals(me.address())) {
      recordPeer(request.from());
      tell(request.from().address(), new HandshakeRsp(me));
    } else if (logLimit.tryAcquire(me.address())) {
      LOG.warn(
          "{} contacts this arbiter as {}, but its address is {}: correct the member"
              + " lists so that they agree",
          request.from().address().hostPort(),
          request.to().hostPort(),
          me.address().hostPort());
    }
  }

  /**
   * Records a peer's identity. If the peer has restarted, this closes the old connection, which a
   * crashed host would never close from its side.
   */
  private void recordPeer(UniqueAddress other) {
    if (systems.getOrDefault(other.address(), other.uid()) != other.uid()) {
      connections.abort(other.address());
    }
    remember(systems, other.address(), other.uid());
  }

  /** Sends a message to the transport of another actor system. */
  private void tell(Address to, Object message) {
    connections.send(to, codec.write(message, "", ""));
  }

  /**
   * Ignores all further messages from that actor system, and answers each with a quarantine notice.
   */
  @Override
  public void quarantine(Address address, Option<Object> uid, String reason) {
    if (uid.isDefined()) {
      remember(quarantined, (long) uid.get(), address);
    }
  }

  /** Does nothing, because the transport closes when its actor system terminates. */
  @Override
  public Future<Done> shutdown() {
    return Futures.successful(Done.done());
  }

  @Override
  public Set<Address> addresses() {
    return addresses;
  }

  @Override
  public Address defaultAddress() {
    return me.address();
  }

  @Override
  public Address localAddressForRemote(Address remote) {
    return me.address();
  }

  @Override
  public LoggingAdapter log() {
    return system().log();
  }
}
