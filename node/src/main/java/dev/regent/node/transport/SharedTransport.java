package dev.regent.node.transport;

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
 * Speaks the protocol of Pekko's remoting over TCP, as far as members use it: handshakes, messages
 * and quarantine, but no watching of actors and no tables of names. Pekko's own dispatcher delivers
 * messages, and refuses those that a member may not send.
 */
public final class SharedTransport extends RemoteTransport {
  private static final Logger LOG = LoggerFactory.getLogger(SharedTransport.class);

  /** Of actors and of other systems. Members have fewer, so more are forgotten. */
  private static final int MOST_REMEMBERED = 128;

  /** Room for the longest name of a host, and the deepest actor. */
  private static final int LONGEST_PATH = 512;

  private final ArterySettings settings;
  private final UniqueAddress me;
  private final Set<Address> addresses;
  private final Codec codec;
  private final Network network;
  private final Connections connections;
  private final MessageDispatcher dispatcher;
  private final Map<String, ActorRef> actors = new ConcurrentHashMap<>();
  private final Map<Address, Long> systems = new ConcurrentHashMap<>();
  private final Map<Long, Address> quarantined = new ConcurrentHashMap<>();
  private final Collection<Frame> waiting = ConcurrentHashMap.newKeySet();
  private final OncePerMinute<Address> complaints = new OncePerMinute<>();

  /** For a provider whose local part has started. */
  public SharedTransport(
      ExtendedActorSystem system, RemoteActorRefProvider provider, Filter filter) {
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
        new Network(
            system
                .settings()
                .setup()
                .get(SSLEngineProviderSetup.class)
                .map(setup -> setup.sslEngineProvider().apply(system)),
            // Past the dispatcher, whose bookkeeping is of no use here.
            system.dispatchers().prerequisites().defaultExecutionContext().get()::execute);
    connections =
        new Connections(network, header(), to -> codec.write(new HandshakeReq(me, to), "", ""));
    dispatcher = new MessageDispatcher(system, provider);
  }

  /** Opens the port until the actor system has ended. Blocks. Throws when it is taken. */
  @Override
  public void start() {
    Budget budget = new Budget(System.nanoTime());
    Listener listener =
        new Listener(
            network,
            new InetSocketAddress(settings.Bind().Hostname(), me.address().getPort().orElseThrow()),
            () -> new FrameReader(settings.Advanced(), budget, this::receive));
    system().registerOnTermination((Runnable) () -> EventLoop.blocking(() -> close(listener)));
  }

  private Done close(Listener listener) {
    CompletableFuture<Done> free = new CompletableFuture<>();
    Network.THREAD.execute(
        () -> {
          listener.close();
          connections.close();
          // Java frees a port when the thread has looked at its sockets again. It does so before a
          // timer that it has set itself; one from another thread may run at once.
          var unused =
              Network.THREAD.schedule(() -> free.complete(Done.done()), 1, TimeUnit.MILLISECONDS);
        });
    return free.join();
  }

  /** The actor at a path. */
  public ActorRef resolve(String path) {
    ActorRef actor = path.length() > LONGEST_PATH ? provider().deadLetters() : actors.get(path);
    if (actor == null) {
      actor = provider().internalResolveActorRef(path);
      // One that is not there yet may come, and one that waits for an answer is used once.
      if (!(actor instanceof EmptyLocalActorRef) && !InternalActorRef.isTemporaryRef(actor)) {
        remember(actors, path, actor);
      }
    }
    return actor;
  }

  private static <K, V> void remember(Map<K, V> memory, K key, V value) {
    if (memory.size() >= MOST_REMEMBERED) {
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

  /** All goes by the control stream, which takes answers to handshakes as well as messages. */
  private byte[] header() {
    return TcpFraming.encodeConnectionHeader(
            settings.Advanced().TcpMagic(), ArteryTransport.ControlStreamId())
        .toArray();
  }

  /**
   * Members repeat a request that is not answered soon, which a busy arbiter needs least. What
   * their transports say is no repetition: one that ends counts an answer for each of its streams.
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
      meet(response.from());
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
      meet(request.from());
      tell(request.from().address(), new HandshakeRsp(me));
    } else if (complaints.isDue(me.address(), System.nanoTime())) {
      LOG.warn(
          "{} calls this arbiter at {}, but its address is {}: the lists of members differ",
          request.from().address().hostPort(),
          request.to().hostPort(),
          me.address().hostPort());
    }
  }

  /**
   * Closes the connection to an earlier system there: its machine may never say that it is gone.
   */
  private void meet(UniqueAddress other) {
    if (systems.getOrDefault(other.address(), other.uid()) != other.uid()) {
      connections.cut(other.address());
    }
    remember(systems, other.address(), other.uid());
  }

  /** Sends a message to the transport of another actor system. */
  private void tell(Address to, Object message) {
    connections.send(to, codec.write(message, "", ""));
  }

  /** From now on that actor system is not listened to, and is told so whenever it speaks. */
  @Override
  public void quarantine(Address address, Option<Object> uid, String reason) {
    if (uid.isDefined()) {
      remember(quarantined, (long) uid.get(), address);
    }
  }

  /** Does nothing: the transport ends with its actor system. */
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
