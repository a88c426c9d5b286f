package dev.regent.node.network.tls;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.network.pekko.UnauthenticatedConnections;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/**
 * Mutual TLS between members. The client must be a member, and the server must be the member that
 * the member list names for that address.
 */
public final class MemberTls implements SSLEngineProvider {
  private static final String[] PROTOCOLS = {MemberKey.PROTOCOL};

  /**
   * The cipher suites in order of preference. The file node.options disables the JVM's C2 compiler,
   * and without C2, ChaCha20 is several times as fast as AES.
   */
  private static final String[] CIPHERS = {
    "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256"
  };

  private final CredentialsFolder credentials;
  private final MemberId me;
  private final Supplier<MemberList> members;
  private final RejectedCertificates rejected = new RejectedCertificates();
  private final UnauthenticatedConnections unproven = new UnauthenticatedConnections();

  /**
   * Creates the engine provider for this node.
   *
   * @param members returns the current members
   */
  public MemberTls(CredentialsFolder credentials, MemberId me, Supplier<MemberList> members) {
    this.credentials = credentials;
    this.me = me;
    this.members = members;
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    SSLEngine engine = engine(this::objectionToClient);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    unproven.add(engine);
    return engine;
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    SSLEngine engine = engine(name -> objectionToServer(name, host, port));
    engine.setUseClientMode(true);
    return engine;
  }

  /**
   * Creates an engine with its own context. That prevents session resumption, which would skip the
   * certificate check.
   */
  private SSLEngine engine(Function<String, Optional<String>> objection) {
    Credentials now = credentials.current();
    SSLContext context =
        MemberKey.context(now, new MemberTrust(now.authority(), objection, rejected));
    SSLEngine engine = new LimitedEngine(context.createSSLEngine());
    engine.setEnabledProtocols(PROTOCOLS);
    engine.setEnabledCipherSuites(CIPHERS);
    return engine;
  }

  private Optional<String> objectionToClient(String name) {
    if (name.equals(me.name())) {
      return Optional.of("another host is using this member's certificate");
    }
    return members.get().names().stream().anyMatch(member -> member.name().equals(name))
        ? Optional.empty()
        : Optional.of(
            "not a member according to this node; if regent status does not list it, run regent add "
                + name);
  }

  private Optional<String> objectionToServer(String name, String host, int port) {
    Optional<String> expected =
        members.get().members().stream()
            .filter(member -> isAt(member, host) && hasPort(member, port))
            .map(member -> member.name().name())
            .findFirst();
    return expected.filter(name::equals).isPresent()
        ? Optional.empty()
        : Optional.of(
            "%s:%d is the address of %s".formatted(host, port, expected.orElse("no member")));
  }

  private static boolean isAt(Member member, String host) {
    return member.host().equals(host) || member.hostInAddress().equals(host);
  }

  private static boolean hasPort(Member member, int port) {
    return member.port() == port || member.ringPort() == port;
  }

  /** Does nothing, because the certificate is checked during the handshake. */
  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }
}
