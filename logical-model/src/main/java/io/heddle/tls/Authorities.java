package io.heddle.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts each authority while its certificate is valid, as OpenSSL does. Java alone ignores the
 * dates of an authority, so an expired one would work until the next start and then fail.
 */
final class Authorities extends X509ExtendedTrustManager {
  /** A peer's authority is known, but not valid now. The message is about the peer. */
  static final class InvalidException extends CertificateException {
    private static final long serialVersionUID = 1;

    InvalidException(String message) {
      super(message);
    }
  }

  private interface Check {
    void by(X509ExtendedTrustManager checker) throws CertificateException;
  }

  private final List<X509Certificate> all;
  private final InstantSource clock;

  /** By the authorities that they trust. There is a new one whenever an authority expires. */
  private final Map<List<X509Certificate>, X509ExtendedTrustManager> checkers =
      new ConcurrentHashMap<>();

  Authorities(List<X509Certificate> all, InstantSource clock) {
    this.all = List.copyOf(all);
    this.clock = clock;
  }

  /** Returns why a certificate is not valid, as the end of a sentence. */
  static Optional<String> invalid(X509Certificate certificate, Instant now) {
    var from = certificate.getNotBefore().toInstant();
    var to = certificate.getNotAfter().toInstant();
    if (now.isBefore(from)) {
      return Optional.of("is not valid before " + from);
    }
    return now.isAfter(to) ? Optional.of("expired at " + to) : Optional.empty();
  }

  List<X509Certificate> valid() {
    var now = clock.instant();
    return all.stream().filter(authority -> invalid(authority, now).isEmpty()).toList();
  }

  /** Returns the authorities for which the file has no later certificate with the same key. */
  List<X509Certificate> newest() {
    return all.stream().filter(one -> all.stream().noneMatch(other -> renews(other, one))).toList();
  }

  private static boolean renews(X509Certificate later, X509Certificate earlier) {
    return later.getPublicKey().equals(earlier.getPublicKey())
        && later.getNotAfter().toInstant().isAfter(earlier.getNotAfter().toInstant());
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    var valid = valid();
    try {
      check.by(checker(valid));
    } catch (CertificateException refused) {
      var now = clock.instant();
      for (var authority : newest()) {
        var why = invalid(authority, now);
        if (why.isPresent() && Arrays.stream(chain).anyMatch(link -> signed(authority, link))) {
          throw new InvalidException(
              "its certificate is signed by the authority \"%s\", which %s"
                  .formatted(TlsPeer.of(authority), why.get()));
        }
      }
      throw refused;
    }
  }

  private static boolean signed(X509Certificate authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private X509ExtendedTrustManager checker(List<X509Certificate> trusted)
      throws CertificateException {
    if (trusted.isEmpty()) {
      throw new CertificateException("all of tls.authorities have expired");
    }
    return checkers.computeIfAbsent(trusted, Authorities::trusting);
  }

  private static X509ExtendedTrustManager trusting(List<X509Certificate> authorities) {
    try {
      var store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry("authority " + i, authorities.get(i));
      }
      var factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("each Java has PKCS12 and PKIX", e);
    }
  }

  /**
   * Includes expired ones, so that a client presents its certificate and the refusal has a cause.
   */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return all.toArray(X509Certificate[]::new);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, checker -> checker.checkClientTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, checker -> checker.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, checker -> checker.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, checker -> checker.checkServerTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, checker -> checker.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, checker -> checker.checkServerTrusted(chain, type, engine));
  }
}
