package io.heddle.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads PEM (RFC 7468). Text around the blocks, which openssl often writes, is skipped. */
public final class Pem {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  private static final Pattern LABEL = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private Pem() {}

  /** The end of a message about a missing block: the blocks that the text contains instead. */
  static String instead(String text) {
    var labels = LABEL.matcher(text).results().map(label -> label.group(1)).distinct().toList();
    return labels.isEmpty() ? "" : ", but " + String.join(", ", labels);
  }

  /**
   * Returns the certificate of this end, followed by those of its issuers. Files may contain them
   * in any order, beside others.
   */
  static List<X509Certificate> chain(List<X509Certificate> certificates) {
    var others = new ArrayList<>(certificates);
    var next =
        others.stream()
            .filter(one -> one.getBasicConstraints() < 0)
            .findFirst()
            .or(() -> first(others));
    var chain = new ArrayList<X509Certificate>();
    while (next.isPresent()) {
      var issuer = next.get().getIssuerX500Principal();
      chain.add(next.get());
      others.removeAll(chain);
      next = others.stream().filter(o -> o.getSubjectX500Principal().equals(issuer)).findFirst();
    }
    return chain;
  }

  private static Optional<X509Certificate> first(List<X509Certificate> certificates) {
    return certificates.stream().findFirst();
  }

  /** Returns all certificates of the text, in order. */
  public static List<X509Certificate> certificates(String text) throws CertificateException {
    var factory = CertificateFactory.getInstance("X.509");
    var certificates = new ArrayList<X509Certificate>();
    var blocks = BLOCK.matcher(text);
    while (blocks.find()) {
      if (blocks.group(1).equals("CERTIFICATE")) {
        var bytes = new ByteArrayInputStream(bytes(blocks.group(2)));
        certificates.add((X509Certificate) factory.generateCertificate(bytes));
      }
    }
    return certificates;
  }

  /**
   * Returns the private key that belongs to a public key.
   *
   * @throws GeneralSecurityException if there is no usable key; the message gives the reason
   */
  public static PrivateKey key(String text, PublicKey its) throws GeneralSecurityException {
    var blocks = BLOCK.matcher(text);
    while (blocks.find()) {
      var type = blocks.group(1);
      if (type.equals("ENCRYPTED PRIVATE KEY") || blocks.group(2).contains("ENCRYPTED")) {
        throw new GeneralSecurityException("encrypted private keys are not supported");
      }
      if (type.equals("PRIVATE KEY")) {
        return key(its, bytes(blocks.group(2)));
      }
      if (type.equals("RSA PRIVATE KEY") || type.equals("EC PRIVATE KEY")) {
        return key(its, wrapped(bytes(blocks.group(2)), its));
      }
    }
    throw new GeneralSecurityException("it contains no private key" + instead(text));
  }

  private static byte[] bytes(String base64) throws CertificateException {
    try {
      return Base64.getMimeDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new CertificateException("it is not valid PEM: " + e.getMessage(), e);
    }
  }

  private static PrivateKey key(PublicKey its, byte[] pkcs8) throws GeneralSecurityException {
    try {
      return KeyFactory.getInstance(its.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (InvalidKeySpecException e) {
      throw new GeneralSecurityException(
          "it is not a valid " + its.getAlgorithm() + " key, as the certificate has", e);
    }
  }

  /**
   * Wraps PKCS #1 and SEC 1 keys as PKCS #8 (RFC 5208, section 5). The algorithm identifier, which
   * includes the name of an elliptic curve, is copied from the public key: a matching private key
   * has the same one.
   */
  private static byte[] wrapped(byte[] key, PublicKey its) {
    return element(SEQUENCE, VERSION_0, algorithm(its.getEncoded()), element(OCTET_STRING, key));
  }

  /** The first element of SubjectPublicKeyInfo (RFC 5280, section 4.1). */
  private static byte[] algorithm(byte[] publicKey) {
    var der = ByteBuffer.wrap(publicKey);
    der.get();
    length(der);
    int start = der.position();
    der.get();
    int length = length(der);
    var algorithm = new byte[der.position() - start + length];
    der.position(start).get(algorithm);
    return algorithm;
  }

  private static int length(ByteBuffer der) {
    int first = der.get() & 0xff;
    if (first < 0x80) {
      return first;
    }
    int length = 0;
    for (int i = 0; i < (first & 0x7f); i++) {
      length = length << 8 | (der.get() & 0xff);
    }
    return length;
  }

  /** An element of DER (ITU-T X.690) with the contents of the parts, at most 64 KiB. */
  private static byte[] element(int tag, byte[]... parts) {
    var content = new ByteArrayOutputStream();
    for (var part : parts) {
      content.writeBytes(part);
    }
    int length = content.size();
    var element = new ByteArrayOutputStream();
    element.write(tag);
    if (length >= 0x100) {
      element.write(0x82);
      element.write(length >>> 8);
    } else if (length >= 0x80) {
      element.write(0x81);
    }
    element.write(length);
    element.writeBytes(content.toByteArray());
    return element.toByteArray();
  }
}
