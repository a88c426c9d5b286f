package dev.regent.node.network.tls;

import dev.regent.node.certificates.Authority;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;

/** A certificate authority in a temporary directory, which issues certificates for test members. */
public final class TestCertificates {
  private final Path folder;
  private final Authority authority;

  /** Creates the authority if it does not exist. */
  public TestCertificates(Path folder) {
    this.folder = folder;
    try {
      this.authority = Authority.in(folder, Instant.now());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Issues a certificate and returns the member's TLS configuration. */
  public MemberTls member(Member me, MemberList members) {
    issue(me.name(), Instant.now());
    return open(me.name(), members);
  }

  MemberTls open(MemberId me, MemberList members) {
    try {
      return new MemberTls(CredentialsFolder.open(folder(me)), me, () -> members);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Issues or replaces the member's certificate. */
  public void issue(MemberId member, Instant now) {
    issue(folder(member), member, now);
  }

  /** Issues or replaces the certificate of a member at the given address. */
  public void issue(MemberId member, String host, Instant now) {
    issue(folder(member), member, host, now);
  }

  void issue(Path to, MemberId member, Instant now) {
    issue(to, member, "127.0.0.1", now);
  }

  private void issue(Path to, MemberId member, String host, Instant now) {
    try {
      authority.issue(to, member, host, now);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the directory that contains the member's certificate. */
  public Path folder(MemberId member) {
    return folder.resolve(member.name());
  }
}
