package io.heddle.tls;

import io.heddle.text.UnicodeText;
import io.heddle.tls.TlsFiles.Source;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Validated certificate, key and authorities of this end, as an {@link SSLContext}.
 *
 * @param context creates the TLS connections
 * @param chain the certificate that this end presents, and those of intermediate authorities
 */
record TlsIdentity(SSLContext context, List<X509Certificate> chain, Authorities authorities) {
  private static final char[] NO_PASSWORD = {};

  /**
   * The key store only passes the key to the key manager, and is never written. By default, it
   * would run 10,000 iterations of PBKDF2 on the empty password, once to store the key and once to
   * read it.
   */
  private static final KeyStore.PasswordProtection IN_MEMORY =
      new KeyStore.PasswordProtection(
          NO_PASSWORD,
          "PBEWithHmacSHA256AndAES_256",
          new PBEParameterSpec(new byte[16], 1, new IvParameterSpec(new byte[16])));

  private static final byte[] PROBE =
      "Does this key belong to that certificate?".getBytes(StandardCharsets.US_ASCII);

  /** Size limit of a file; certificate, key and authority files are far smaller. */
  private static final long MOST_BYTES = 4 << 20;

  /**
   * Contents of the files.
   *
   * <p>Changes are detected by comparing the whole texts. That costs no more than checking the
   * modification times behind a chain of symbolic links, and it never misses a change.
   */
  record Texts(String certificate, String key, String authorities) {
    static Texts read(TlsFiles files) throws TlsException {
      return new Texts(text(files.certificate()), text(files.key()), text(files.authorities()));
    }

    private static String text(Source source) throws TlsException {
      try {
        if (Files.size(source.file()) > MOST_BYTES) {
          throw new TlsException(source + " has more than " + MOST_BYTES + " bytes");
        }
        // Some tools write line ends as "\n" in two characters; Base64 has no backslash.
        return UnicodeText.read(source.file()).replace("\\n", "\n");
      } catch (NoSuchFileException e) {
        throw new TlsException(source + ": there is no such file", e);
      } catch (AccessDeniedException e) {
        throw new TlsException(source + " is not readable for the user that runs Heddle", e);
      } catch (IOException e) {
        throw new TlsException(source + " cannot be read as PEM: " + e.getMessage(), e);
      }
    }
  }

  static TlsIdentity of(TlsFiles files, Texts texts, InstantSource clock) throws TlsException {
    var chain = Pem.chain(certificates(files.certificate(), texts.certificate()));
    var certificate = chain.get(0);
    var invalid = Authorities.invalid(certificate, clock.instant());
    if (invalid.isPresent()) {
      throw new TlsException(files.certificate() + " " + invalid.get());
    }
    var key = key(files, texts.key(), certificate.getPublicKey());
    var authorities =
        new Authorities(certificates(files.authorities(), texts.authorities()), clock);
    if (authorities.valid().isEmpty()) {
      throw new TlsException(files.authorities() + " contains only expired certificates");
    }
    try {
      return new TlsIdentity(context(chain, key, authorities), chain, authorities);
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException(files.certificate() + " cannot be used: " + e.getMessage(), e);
    }
  }

  X509Certificate certificate() {
    return chain.get(0);
  }

  private static List<X509Certificate> certificates(Source source, String text)
      throws TlsException {
    try {
      var certificates = Pem.certificates(text);
      if (certificates.isEmpty()) {
        throw new TlsException(source + " contains no certificate" + Pem.instead(text));
      }
      return certificates;
    } catch (CertificateException e) {
      throw new TlsException(source + " contains an invalid certificate: " + reason(e), e);
    }
  }

  /** The exception's message without the names of Java classes. */
  private static String reason(GeneralSecurityException e) {
    return String.valueOf(e.getMessage()).replaceAll("\\b(?:java|sun)\\.[\\w.$]+: ", "");
  }

  private static PrivateKey key(TlsFiles files, String text, PublicKey its) throws TlsException {
    PrivateKey key;
    try {
      key = Pem.key(text, its);
    } catch (GeneralSecurityException e) {
      throw new TlsException(files.key() + " cannot be used: " + reason(e), e);
    }
    if (!matches(key, its)) {
      throw new TlsException(
          files.key() + " does not belong to the certificate in " + files.certificate());
    }
    return key;
  }

  private static boolean matches(PrivateKey key, PublicKey its) throws TlsException {
    try {
      var signature = Signature.getInstance(signature(its));
      signature.initSign(key);
      signature.update(PROBE);
      var signed = signature.sign();
      signature.initVerify(its);
      signature.update(PROBE);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static String signature(PublicKey key) throws TlsException {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      case "EdDSA" -> "EdDSA";
      default ->
          throw new TlsException(
              "keys of type " + key.getAlgorithm() + " are not supported; use RSA, EC or EdDSA");
    };
  }

  private static SSLContext context(
      List<X509Certificate> chain, PrivateKey key, Authorities authorities)
      throws GeneralSecurityException, IOException {
    var keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setEntry(
        "own", new KeyStore.PrivateKeyEntry(key, chain.toArray(X509Certificate[]::new)), IN_MEMORY);
    // This key manager keeps the decrypted key; "PKIX" would decrypt it for each handshake.
    var own = KeyManagerFactory.getInstance("SunX509");
    own.init(keys, NO_PASSWORD);

    var context = SSLContext.getInstance("TLS");
    context.init(own.getKeyManagers(), new TrustManager[] {authorities}, null);
    return context;
  }
}
