package dev.regent.node.network.tls;

import dev.regent.node.network.certificates.Authority;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;

/** A cluster's authority in a temporary folder, and what members make of its certificates. */
public final class TestCertificates {
  private final Path folder;
  private final Authority authority;

  /** Makes the authority, unless it is there. */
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

  /** TLS as that member speaks it, with a new certificate. */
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

  /** Makes or replaces that member's. */
  public void issue(MemberId member, Instant now) {
    issue(folder(member), member, now);
  }

  /** The same for a member at that address. */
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

  /** With that member's certificate. */
  public Path folder(MemberId member) {
    return folder.resolve(member.name());
  }
}
