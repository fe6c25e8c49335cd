package io.heddle.it.scale;

import io.heddle.northbound.authority.CertificateAuthority;
import io.heddle.northbound.authority.CertificateAuthority.Use;
import io.heddle.tls.TlsFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An authority in a folder, which issues the certificates of controllers, hosts and clients. */
final class Certificates {
  private static final Duration LIFE = Duration.ofDays(30);
  private static final char[] NO_PASSWORD = {};

  private final Path folder;
  private final CertificateAuthority authority;

  Certificates(Path folder) throws IOException, GeneralSecurityException {
    this.folder = folder;
    this.authority = CertificateAuthority.in(folder);
  }

  /** Issues a certificate that is also valid for the address 127.0.0.1. */
  TlsFiles controller(String name) {
    return issue(name, List.of("127.0.0.1"), Use.CONTROLLER);
  }

  /** Issues a certificate for a host or a client. */
  TlsFiles caller(String name) {
    return issue(name, List.of(), Use.CALLER);
  }

  /** A store of the type JKS is far cheaper to fill than one of the type PKCS12. */
  static SSLContext context(TlsFiles files) {
    try {
      var text = Files.readString(files.key().file()).replaceAll("-----.*-----", "");
      var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(text));
      var store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setCertificateEntry("authority", read(files.authorities().file()));
      var trust = TrustManagerFactory.getInstance("SunX509");
      trust.init(store);
      store.setKeyEntry(
          "own",
          KeyFactory.getInstance("EC").generatePrivate(encoded),
          NO_PASSWORD,
          new Certificate[] {read(files.certificate().file())});
      var keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, NO_PASSWORD);
      var context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private TlsFiles issue(String name, List<String> others, Use use) {
    try {
      authority.issue(name, others, use, LIFE);
      return TlsFiles.of(file(name), file(name + "-key"), file("ca"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Path file(String name) {
    return folder.resolve(name + ".pem");
  }

  private static Certificate read(Path file) throws IOException, GeneralSecurityException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(file)));
  }
}
