package dev.regent.node.network.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Wraps the JDK's TLS engine to reject records that are too long for TLS 1.3. The JDK accepts
 * records of up to 32 kB, but Pekko's buffer holds only 18 kB, and Pekko retries forever once that
 * buffer is full. Without this limit an unauthenticated client could block a member's actors.
 */
final class LimitedEngine extends SSLEngine {
  /** The maximum size of a TLS 1.3 record, including header, padding and authentication tag. */
  private static final int MAX_RECORD_BYTES = 5 + (1 << 14) + 256;

  private final SSLEngine jdk;

  LimitedEngine(SSLEngine jdk) {
    this.jdk = jdk;
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
      throws SSLException {
    SSLEngineResult result = jdk.unwrap(source, targets, offset, length);
    if (result.getStatus() == Status.BUFFER_UNDERFLOW && source.remaining() >= MAX_RECORD_BYTES) {
      // Close the inbound side, because Pekko keeps retrying until that side is closed.
      // closeInbound() may itself throw an SSLException.
      jdk.closeInbound();
      throw new SSLException("a record is longer than TLS 1.3 allows");
    }
    return result;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
      throws SSLException {
    return jdk.wrap(sources, offset, length, target);
  }

  @Override
  public Runnable getDelegatedTask() {
    return jdk.getDelegatedTask();
  }

  @Override
  public void closeInbound() throws SSLException {
    jdk.closeInbound();
  }

  @Override
  public boolean isInboundDone() {
    return jdk.isInboundDone();
  }

  @Override
  public void closeOutbound() {
    jdk.closeOutbound();
  }

  @Override
  public boolean isOutboundDone() {
    return jdk.isOutboundDone();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return jdk.getSupportedCipherSuites();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    return jdk.getEnabledCipherSuites();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    jdk.setEnabledCipherSuites(suites);
  }

  @Override
  public String[] getSupportedProtocols() {
    return jdk.getSupportedProtocols();
  }

  @Override
  public String[] getEnabledProtocols() {
    return jdk.getEnabledProtocols();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    jdk.setEnabledProtocols(protocols);
  }

  @Override
  public SSLSession getSession() {
    return jdk.getSession();
  }

  @Override
  public void beginHandshake() throws SSLException {
    jdk.beginHandshake();
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return jdk.getHandshakeStatus();
  }

  @Override
  public void setUseClientMode(boolean client) {
    jdk.setUseClientMode(client);
  }

  @Override
  public boolean getUseClientMode() {
    return jdk.getUseClientMode();
  }

  @Override
  public void setNeedClientAuth(boolean needed) {
    jdk.setNeedClientAuth(needed);
  }

  @Override
  public boolean getNeedClientAuth() {
    return jdk.getNeedClientAuth();
  }

  @Override
  public void setWantClientAuth(boolean wanted) {
    jdk.setWantClientAuth(wanted);
  }

  @Override
  public boolean getWantClientAuth() {
    return jdk.getWantClientAuth();
  }

  @Override
  public void setEnableSessionCreation(boolean enabled) {
    jdk.setEnableSessionCreation(enabled);
  }

  @Override
  public boolean getEnableSessionCreation() {
    return jdk.getEnableSessionCreation();
  }
}
