package dev.regent.node.certificates;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The cluster's own certificate authority (CA). Anyone who has its private key can create a member
 * certificate. The key is needed only to issue certificates, not to run a node.
 */
public record Authority(X509Certificate certificate, PrivateKey key) {

  private static final int SUFFIX_BYTES = 4;
  private static final int SERIAL_BITS = 127;

  /** A certificate that was issued with a clock that was ahead must work after its correction. */
  private static final Instant VALID_FROM = Instant.parse("2000-01-01T00:00:00Z");

  private static final Duration CA_VALIDITY = Duration.ofDays(20 * 365);

  /**
   * Member certificates are valid for ten years, because an expired one would cause an outage. A
   * shorter period is not needed to lock out a removed member: the other members reject any name
   * that is not in the member list.
   */
  private static final Duration MEMBER_VALIDITY = Duration.ofDays(10 * 365);

  private static final Duration OPERATOR_VALIDITY = Duration.ofDays(365);

  /** Reads the CA from this directory, or creates one if there is none. Blocks. */
  public static Authority in(Path folder, Instant now)
      throws IOException, GeneralSecurityException {
    Path certificate = folder.resolve(Credentials.AUTHORITY);
    Path key = folder.resolve("authority.key");
    if (Files.exists(certificate)) {
      return new Authority(Pem.certificates(certificate).getFirst(), Pem.privateKey(key, "EC"));
    }
    Authority created = create(now);
    Files.createDirectories(folder);
    Durable.write(key, Pem.text(created.key));
    Durable.write(
        // The certificate is written last, because its presence marks the CA as complete.
        certificate, Pem.text(created.certificate));
    return created;
  }

  static Authority create(Instant now) throws GeneralSecurityException {
    KeyPair pair = pair();
    // A random suffix distinguishes the CAs of different clusters.
    byte[] suffix = new byte[SUFFIX_BYTES];
    new SecureRandom().nextBytes(suffix);
    X500Principal name =
        new X500Principal("CN=Regent authority " + HexFormat.of().formatHex(suffix));
    try {
      X509v3CertificateBuilder form = form(name, name, pair.getPublic(), now, CA_VALIDITY);
      form.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(pair.getPublic()));
      form.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      form.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new Authority(signed(form, pair.getPrivate()), pair.getPrivate());
    } catch (IOException e) {
      throw new GeneralSecurityException(e);
    }
  }

  /**
   * Writes a member's TLS directory: a new private key, its certificate and the CA certificate.
   * Existing files are replaced one by one. Blocks.
   *
   * @param hosts a comma-separated list: the member's configured host, then any other names that
   *     clients use for its PostgreSQL server
   */
  public void issue(Path folder, MemberId member, String hosts, Instant now)
      throws IOException, GeneralSecurityException {
    List<GeneralName> names = new ArrayList<>(List.of(name(member.name())));
    for (String host : hosts.split(",", -1)) {
      names.add(name(host));
    }
    issue(folder, "CN=" + member.name(), names, now, MEMBER_VALIDITY);
  }

  /** Writes an operator's TLS directory. Members accept its certificate only for commands. */
  public void issueOperator(Path folder, MemberId name, Instant now)
      throws IOException, GeneralSecurityException {
    issue(
        folder,
        "OU=operator, CN=" + name.name(),
        List.of(name(name.name())),
        now,
        OPERATOR_VALIDITY);
  }

  private void issue(
      Path folder, String subject, List<GeneralName> names, Instant now, Duration validity)
      throws IOException, GeneralSecurityException {
    KeyPair pair = pair();
    X509v3CertificateBuilder form =
        form(
            certificate.getSubjectX500Principal(),
            new X500Principal(subject),
            pair.getPublic(),
            now,
            validity);
    form.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate));
    form.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    form.addExtension(
        Extension.extendedKeyUsage,
        false,
        new ExtendedKeyUsage(
            new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
    form.addExtension(
        Extension.subjectAlternativeName,
        false,
        new GeneralNames(names.toArray(GeneralName[]::new)));
    X509Certificate issued = signed(form, key);
    OwnerOnly.makeFolder(folder);
    Durable.write(folder.resolve(Credentials.AUTHORITY), Pem.text(certificate));
    Durable.write(folder.resolve(Credentials.KEY), Pem.text(pair.getPrivate()));
    Durable.write(folder.resolve(Credentials.CERTIFICATE), Pem.text(issued));
  }

  private static X509v3CertificateBuilder form(
      X500Principal issuer, X500Principal subject, PublicKey key, Instant now, Duration validity)
      throws IOException, GeneralSecurityException {
    JcaX509v3CertificateBuilder form =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, new SecureRandom()),
            Date.from(VALID_FROM),
            Date.from(now.plus(validity)),
            subject,
            key);
    return form.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
  }

  private static X509Certificate signed(X509v3CertificateBuilder form, PrivateKey key)
      throws GeneralSecurityException {
    try {
      ContentSigner signer = new JcaContentSignerBuilder("SHA256withECDSA").build(key);
      return new JcaX509CertificateConverter().getCertificate(form.build(signer));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static KeyPair pair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /** Encodes a host as an IP address if it looks like one, and otherwise as a DNS name. */
  private static GeneralName name(String host) {
    boolean isAddress = host.contains(":") || host.matches("[0-9.]+");
    return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }
}
