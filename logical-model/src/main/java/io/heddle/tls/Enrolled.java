package io.heddle.tls;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * What a certificate of the cluster's own authority proves beside its name. The organisational unit
 * of its subject marks such a certificate.
 *
 * @param key SHA-256 of the public key
 * @param issuer the name of the cluster's first authority
 */
public record Enrolled(Type type, String key, String issuer) {
  /** A successor has the name of the first authority, this text, and a number. */
  public static final String SUCCESSOR = " successor ";

  /** What the holder may connect as. */
  public enum Type {
    MEMBER,
    HOST,
    CLIENT;

    public static Optional<Type> of(String text) {
      return Stream.of(values()).filter(type -> type.toString().equalsIgnoreCase(text)).findFirst();
    }

    /** Returns the subject of a certificate; the name must need no escaping. */
    public X500Principal subject(String name) {
      // ovs-monitor-ipsec finds the common name only if a comma follows it.
      return new X500Principal(prefix() + name + (this == HOST ? ",OU=chassis" : ""));
    }

    private String prefix() {
      return "O=Heddle,OU=enrolled " + this + ",CN=";
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Optional<Enrolled> of(X509Certificate certificate) {
    var subject = certificate.getSubjectX500Principal().getName();
    return Stream.of(Type.values())
        .filter(type -> subject.startsWith(type.prefix()))
        .findFirst()
        .map(
            type ->
                new Enrolled(
                    type,
                    fingerprint(certificate.getPublicKey().getEncoded()),
                    firstAuthority(certificate)));
  }

  /** Returns the name that the certificate's issuer has in common with its successors. */
  public static String firstAuthority(X509Certificate certificate) {
    return certificate.getIssuerX500Principal().getName().replaceFirst(SUCCESSOR + "\\w+$", "");
  }

  /** Returns SHA-256 in hexadecimal digits. */
  public static String fingerprint(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** Returns whether both are members, by the word of the same cluster's authorities. */
  public boolean isMemberWith(Enrolled other) {
    return type == Type.MEMBER && other.type == Type.MEMBER && issuer.equals(other.issuer);
  }
}
