package io.heddle.northbound.authority;

import io.heddle.tls.Enrolled;
import io.heddle.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certification authority in a folder: that of a cluster, or one for tests, which also creates
 * and stores the keys of others. {@code ca.pem} and {@code ca-key.pem} belong to the authority,
 * {@code NAME.pem} and {@code NAME-key.pem} to an issued certificate.
 */
public final class CertificateAuthority {
  /** The purpose of a certificate (RFC 5280, section 4.2.1.12). */
  public enum Use {
    /** For a controller's servers, and for its connections to other controllers. */
    CONTROLLER(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth),
    /** For clients only, so that no host can impersonate a controller. */
    CALLER(KeyPurposeId.id_kp_clientAuth);

    private final ExtendedKeyUsage purposes;

    Use(KeyPurposeId... purposes) {
      this.purposes = new ExtendedKeyUsage(purposes);
    }
  }

  private static final String BYTE = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
  private static final Pattern IPV4 = Pattern.compile("(" + BYTE + "\\.){3}" + BYTE);

  /** Not only digits and dots, because that is an incomplete IP address. */
  private static final Pattern DNS_NAME = Pattern.compile("[0-9.]*[A-Za-z_*-][A-Za-z0-9._*-]*");

  private static final Pattern KEY =
      Pattern.compile("-----BEGIN PRIVATE KEY-----[^-]*-----END PRIVATE KEY-----");

  private static final String NAME = "ca";
  private static final String SIGNATURE = "SHA256withECDSA";
  private static final String CURVE = "secp256r1";
  private static final int SERIAL_BITS = 127;
  private static final Duration OWN_LIFE = Duration.ofDays(3650);

  /** Certificates are valid from this long before their creation, because clocks differ. */
  private static final Duration BEFORE = Duration.ofHours(1);

  /** Safari refuses certificates that span more than 825 days, also from private authorities. */
  private static final Duration SPAN = Duration.ofDays(820);

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private final Path folder;
  private final X509Certificate certificate;
  private final PrivateKey key;

  private CertificateAuthority(Path folder, X509Certificate certificate, PrivateKey key) {
    this.folder = folder;
    this.certificate = certificate;
    this.key = key;
  }

  /** The authority in the folder, created if there is none. */
  public static CertificateAuthority in(Path folder) throws IOException, GeneralSecurityException {
    return in(folder, "Test authority", OWN_LIFE);
  }

  static CertificateAuthority in(Path folder, String name, Duration life)
      throws IOException, GeneralSecurityException {
    Files.createDirectories(folder);
    if (Files.exists(file(folder, NAME)) || Files.exists(keyFile(folder, NAME))) {
      return read(folder);
    }
    var made = create(folder, "O=Heddle,CN=" + name + " " + number().toString(36), life);
    write(folder, NAME, made.certificate, made.key);
    return made;
  }

  /** Creates the next authority of a cluster, without writing it. */
  CertificateAuthority successor() throws IOException, GeneralSecurityException {
    // Its later end shows which of two authorities is the newer one.
    var longer = Duration.between(Instant.now(), certificate.getNotAfter().toInstant()).plusDays(1);
    return create(
        folder,
        Enrolled.firstAuthority(certificate)
            + Enrolled.SUCCESSOR
            + number().toString(36).substring(0, 8),
        Collections.max(List.of(EnrolmentLimits.AUTHORITY, longer)));
  }

  private static CertificateAuthority create(Path folder, String name, Duration life)
      throws IOException, GeneralSecurityException {
    var pair = pair();
    var subject = new X500Principal(name);

    var builder = forAuthority(builder(subject, pair, subject, life), pair.getPublic(), 0);
    return new CertificateAuthority(folder, signed(builder, pair.getPrivate()), pair.getPrivate());
  }

  /**
   * Returns this authority's certificate with room for one authority below it. Clients that trust
   * this certificate accept a {@link #crossCertificate}.
   */
  X509Certificate asPredecessor() throws IOException, GeneralSecurityException {
    return certifyAuthority(certificate, certificate, 1, key);
  }

  /**
   * Returns this authority's certificate as signed by its predecessor, while the folder trusts
   * both. The reverse must never exist: a thief of the old key could use it after the replacement.
   */
  Optional<X509Certificate> crossCertificate() throws IOException, GeneralSecurityException {
    var keys = Files.readString(keyFile(folder, NAME));
    for (var other : Pem.certificates(Files.readString(file(folder, NAME)))) {
      if (precedes(other, certificate)) {
        var found = keyOf(other, keys);
        if (found.isPresent()) {
          return Optional.of(
              certifyAuthority(other, certificate, 0, Pem.key(found.get(), other.getPublicKey())));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns whether both authorities belong to one cluster, and the first is the older one. */
  static boolean precedes(X509Certificate one, X509Certificate other) {
    return Enrolled.firstAuthority(one).equals(Enrolled.firstAuthority(other))
        && one.getNotAfter().toInstant().isBefore(other.getNotAfter().toInstant());
  }

  private static X509Certificate certifyAuthority(
      X509Certificate issuer, X509Certificate subject, int pathLength, PrivateKey key)
      throws IOException, GeneralSecurityException {
    var builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            number(),
            subject.getNotBefore(),
            subject.getNotAfter(),
            subject.getSubjectX500Principal(),
            subject.getPublicKey());
    builder.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer.getPublicKey()));
    return signed(forAuthority(builder, subject.getPublicKey(), pathLength), key);
  }

  private static JcaX509v3CertificateBuilder forAuthority(
      JcaX509v3CertificateBuilder builder, PublicKey holder, int pathLength)
      throws IOException, GeneralSecurityException {
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(pathLength));
    builder.addExtension(
        Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(holder));
    return builder;
  }

  static CertificateAuthority read(Path folder) throws IOException {
    try {
      var certificate = Pem.certificates(Files.readString(file(folder, NAME))).get(0);
      var keys = Files.readString(keyFile(folder, NAME));
      var key = Pem.key(keyOf(certificate, keys).orElse(keys), certificate.getPublicKey());
      return new CertificateAuthority(folder, certificate, key);
    } catch (GeneralSecurityException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException(
          file(folder, NAME)
              + " and "
              + keyFile(folder, NAME)
              + " do not belong to a certificate authority",
          e);
    }
  }

  /**
   * Creates a key and its certificate.
   *
   * @param name the common name, which is also a DNS name of the certificate and the name of the
   *     files
   * @param others further DNS names and IP addresses
   * @throws FileAlreadyExistsException if the files exist already
   */
  public Path issue(String name, List<String> others, Use use, Duration life)
      throws IOException, GeneralSecurityException {
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]*") || name.equals(NAME)) {
      throw new IllegalArgumentException(
          "\""
              + name
              + "\" is not a valid name: use letters, digits, '.', '_' and '-', but not ca");
    }
    var pair = pair();
    var subject = new X500Principal("O=Heddle,CN=" + name);
    var builder = builder(certificate.getSubjectX500Principal(), pair, subject, life);
    return write(folder, name, leaf(builder, names(name, others), use), pair.getPrivate());
  }

  /**
   * Returns the certificate of a member, host or client in PEM. It is valid far back, so a clock
   * that is behind locks no machine out.
   */
  String enrol(
      Enrolled.Type type, String name, List<String> others, PublicKey holder, Instant until)
      throws IOException, GeneralSecurityException {
    var builder =
        new JcaX509v3CertificateBuilder(
            certificate,
            number(),
            Date.from(
                Collections.max(
                    List.of(certificate.getNotBefore().toInstant(), until.minus(SPAN)))),
            Date.from(until),
            type.subject(JoinToken.validName(type, name)),
            holder);
    var use = type == Enrolled.Type.MEMBER ? Use.CONTROLLER : Use.CALLER;
    return pem("CERTIFICATE", leaf(builder, names(name, others), use).getEncoded());
  }

  /** Selects the key of a certificate. While an authority is replaced, its file has several. */
  static Optional<String> keyOf(X509Certificate certificate, String keys)
      throws GeneralSecurityException {
    var signature = Signature.getInstance(SIGNATURE);
    for (var block : KEY.matcher(keys).results().map(found -> found.group() + "\n").toList()) {
      signature.initSign(Pem.key(block, certificate.getPublicKey()));
      var signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      if (signature.verify(signed)) {
        return Optional.of(block);
      }
    }
    return Optional.empty();
  }

  X509Certificate certificate() {
    return certificate;
  }

  byte[] encoded() throws GeneralSecurityException {
    return certificate.getEncoded();
  }

  String privateKey() {
    return pem("PRIVATE KEY", key.getEncoded());
  }

  static PublicKey publicKey(String pem) throws GeneralSecurityException {
    var der = Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
    return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(der));
  }

  private X509Certificate leaf(JcaX509v3CertificateBuilder builder, GeneralNames names, Use use)
      throws IOException, GeneralSecurityException {
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
    builder.addExtension(Extension.extendedKeyUsage, false, use.purposes);
    builder.addExtension(Extension.subjectAlternativeName, false, names);
    builder.addExtension(
        Extension.authorityKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate.getPublicKey()));
    return signed(builder, key);
  }

  private static GeneralNames names(String name, List<String> others) {
    var names = new ArrayList<GeneralName>();
    names.add(
        new GeneralName(name.contains("@") ? GeneralName.rfc822Name : GeneralName.dNSName, name));
    others.forEach(other -> names.add(name(other)));
    return new GeneralNames(names.toArray(GeneralName[]::new));
  }

  /** An IP address or a DNS name. Never asks a DNS server. */
  private static GeneralName name(String text) {
    if (text.contains(":") || IPV4.matcher(text).matches()) {
      try {
        var address = InetAddress.getByName(text).getAddress();
        return new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
      } catch (UnknownHostException e) {
        throw new IllegalArgumentException("\"" + text + "\" is not an IP address", e);
      }
    }
    if (!DNS_NAME.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is neither an IP address nor a DNS name");
    }
    return new GeneralName(GeneralName.dNSName, text);
  }

  private static JcaX509v3CertificateBuilder builder(
      X500Principal issuer, KeyPair pair, X500Principal subject, Duration life) {
    var now = Instant.now();
    return new JcaX509v3CertificateBuilder(
        issuer,
        number(),
        Date.from(now.minus(BEFORE)),
        Date.from(now.plus(life)),
        subject,
        pair.getPublic());
  }

  /** A positive random number. */
  private static BigInteger number() {
    return new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(0);
  }

  static KeyPair pair() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec(CURVE));
    return generator.generateKeyPair();
  }

  private static X509Certificate signed(JcaX509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException {
    try {
      var signer = new JcaContentSignerBuilder(SIGNATURE).build(key);
      return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static Path write(Path folder, String name, X509Certificate certificate, PrivateKey key)
      throws IOException, GeneralSecurityException {
    var keyFile =
        Files.createFile(keyFile(folder, name), PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    Files.writeString(keyFile, pem("PRIVATE KEY", key.getEncoded()));
    return Files.writeString(
        file(folder, name),
        pem("CERTIFICATE", certificate.getEncoded()),
        StandardOpenOption.CREATE_NEW);
  }

  static String pem(String type, byte[] der) {
    var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
  }

  private static Path file(Path folder, String name) {
    return folder.resolve(name + ".pem");
  }

  private static Path keyFile(Path folder, String name) {
    return folder.resolve(name + "-key.pem");
  }
}
