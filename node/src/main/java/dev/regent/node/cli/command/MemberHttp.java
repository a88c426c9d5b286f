package dev.regent.node.cli.command;

import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.http.OperatorToken;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.network.tls.HttpTls;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * Opens HTTP connections to members.
 *
 * <p>If authentication is required, requests to the local node carry the operator token over plain
 * HTTP, which is safe because they do not leave the host. Requests to other members use HTTPS with
 * this member's client certificate.
 *
 * @param own the management address of the local node
 */
public record MemberHttp(String own, Optional<OperatorToken> token, Optional<SSLContext> tls) {
  public static final Duration CONNECT_DEADLINE = Duration.ofMillis(700);
  private static final String AUTHORIZATION = "Authorization";
  private static final Set<String> WILDCARD_ADDRESSES = Set.of("0.0.0.0", "::", "[::]");

  /**
   * Creates a client for read-only requests. If the current user cannot read the token or the
   * certificate, the client sends requests without that credential. A member that requires
   * authentication rejects such requests.
   */
  public static MemberHttp of(NodeSettings settings) {
    return settings.management().reading() == Reading.TOKEN
        ? ofOperator(settings)
        : new MemberHttp(ownAddress(settings), Optional.empty(), Optional.empty());
  }

  /** Like {@link #of}, but only for the local node, so that no certificate has to be read. */
  static MemberHttp ofLocalNode(NodeSettings settings) {
    boolean authenticates = settings.management().reading() == Reading.TOKEN;
    return new MemberHttp(
        ownAddress(settings), authenticates ? token(settings) : Optional.empty(), Optional.empty());
  }

  /** Returns the management address of the local node. */
  public static String ownAddress(NodeSettings settings) {
    String bound = settings.management().host();
    String host = WILDCARD_ADDRESSES.contains(bound) ? "127.0.0.1" : bound;
    return MemberRow.address(host, settings.me().managementPort());
  }

  /**
   * Creates a client that always authenticates. Commands that change the cluster need such a
   * client.
   */
  public static MemberHttp ofOperator(NodeSettings settings) {
    return new MemberHttp(
        ownAddress(settings),
        token(settings),
        settings.tls().enabled() ? tls(settings) : Optional.empty());
  }

  private static Optional<OperatorToken> token(NodeSettings settings) {
    try {
      return Optional.of(OperatorToken.read(settings.management().tokenFile()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Optional<SSLContext> tls(NodeSettings settings) {
    try {
      return Optional.of(
          new HttpTls(CredentialsFolder.open(SpareCredentials.folderInUse(settings.tls())))
              .context());
    } catch (IOException | GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  /** Returns a client for the cluster's status. */
  public MemberClient<ClusterStatus> status(Duration deadline) {
    return client("status", deadline, ClusterStatus.class);
  }

  /** Returns a client for a JSON resource below {@code /regent}. */
  public <T> MemberClient<T> client(String page, Duration deadline, Class<T> type) {
    return new MemberClient<>(address -> open(address, page), deadline, type);
  }

  /** Prepares a connection to a resource below {@code /regent}, such as an event stream. */
  public URLConnection open(String address, String page) throws IOException {
    URLConnection connection = uri(address, page).toURL().openConnection(Proxy.NO_PROXY);
    if (connection instanceof HttpsURLConnection encrypted) {
      encrypted.setSSLSocketFactory(tls.orElseThrow().getSocketFactory());
    }
    tokenFor(address).ifPresent(header -> connection.setRequestProperty(AUTHORIZATION, header));
    return connection;
  }

  private URI uri(String address, String page) {
    String scheme = tls.isEmpty() || address.equals(own) ? "http" : "https";
    return URI.create("%s://%s/regent/%s".formatted(scheme, address, page));
  }

  /**
   * Returns the token's header only for the local node. Other members check the client certificate
   * instead.
   */
  private Optional<String> tokenFor(String address) {
    return token.filter(some -> address.equals(own)).map(OperatorToken::header);
  }
}
