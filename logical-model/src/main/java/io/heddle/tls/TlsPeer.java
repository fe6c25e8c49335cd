package io.heddle.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Authenticated names of the other end of a connection.
 *
 * @param names the certificate's common name and its DNS names (RFC 5280, section 4.2.1.6), without
 *     duplicates
 * @param enrolled empty unless the certificate is from a cluster's own authority
 */
public record TlsPeer(List<String> names, Optional<Enrolled> enrolled) {
  /** A peer without a verified certificate. */
  public static final TlsPeer ANONYMOUS = new TlsPeer(List.of());

  private static final int DNS_NAME = 2;

  /**
   * Separator that ovs-pki puts between the common name and a unique suffix, unless run with {@code
   * --unique}.
   */
  private static final String UNIQUE = " id:";

  public TlsPeer {
    names = List.copyOf(names);
  }

  public TlsPeer(List<String> names) {
    this(names, Optional.empty());
  }

  /**
   * Returns the peer; empty during the handshake, and if the other end presented no certificate.
   */
  public static Optional<TlsPeer> of(SSLSession session) {
    try {
      return Optional.of(of((X509Certificate) session.getPeerCertificates()[0]));
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  static TlsPeer of(X509Certificate certificate) {
    Set<String> names = new LinkedHashSet<>();
    commonName(certificate).ifPresent(name -> names.add(withoutUnique(name)));
    try {
      var alternatives = certificate.getSubjectAlternativeNames();
      if (alternatives != null) {
        alternatives.stream()
            .filter(name -> name.get(0).equals(DNS_NAME))
            .forEach(name -> names.add(withoutUnique((String) name.get(1))));
      }
    } catch (CertificateParsingException e) {
      // Unreadable alternative names authenticate no name.
    }
    return new TlsPeer(List.copyOf(names), Enrolled.of(certificate));
  }

  private static Optional<String> commonName(X509Certificate certificate) {
    try {
      return new LdapName(certificate.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(rdn -> rdn.getType().equalsIgnoreCase("CN"))
              .map(rdn -> rdn.getValue().toString())
              .findFirst();
    } catch (InvalidNameException e) {
      return Optional.empty();
    }
  }

  private static String withoutUnique(String name) {
    int end = name.indexOf(UNIQUE);
    return end < 0 ? name : name.substring(0, end);
  }

  /** Returns whether the certificate contains this name. */
  public boolean is(String name) {
    return names.contains(name);
  }

  /** Lists the names, as in "hv1" or "hv1, hv1.example". */
  @Override
  public String toString() {
    return names.isEmpty() ? "nobody" : String.join(", ", names);
  }
}
