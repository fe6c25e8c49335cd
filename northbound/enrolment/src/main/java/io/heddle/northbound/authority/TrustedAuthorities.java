package io.heddle.northbound.authority;

import io.heddle.tls.Enrolled;
import io.heddle.tls.Pem;
import io.heddle.v1.AuthorityChange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The content of {@code ca.pem}.
 *
 * @param certificates in Base64; the first authority signs
 */
record TrustedAuthorities(List<String> certificates) {
  static final int LAST_STEP = 3;

  /** Machines that are one step apart still accept each other. */
  static TrustedAuthorities during(AuthorityChange change) {
    return new TrustedAuthorities(
        switch (change.getStep()) {
          case 1 -> List.of(change.getOldCertificate(), change.getNewCertificate());
          case 2 -> List.of(change.getNewCertificate(), change.getOldCertificate());
          default -> List.of(change.getNewCertificate());
        });
  }

  static TrustedAuthorities in(ClusterFolder folder) throws IOException, GeneralSecurityException {
    var all = new ArrayList<String>();
    for (var one : Pem.certificates(Files.readString(folder.tls().authorities().file()))) {
      all.add(encode(one));
    }
    return new TrustedAuthorities(all);
  }

  static String encode(X509Certificate certificate) throws GeneralSecurityException {
    return Base64.getEncoder().encodeToString(certificate.getEncoded());
  }

  static X509Certificate decode(String certificate) throws GeneralSecurityException {
    return Pem.certificates(new TrustedAuthorities(List.of(certificate)).pem()).get(0);
  }

  String pem() {
    return certificates.stream()
        .map(one -> CertificateAuthority.pem("CERTIFICATE", Base64.getDecoder().decode(one)))
        .collect(Collectors.joining());
  }

  /** What a machine reports when it has these authorities, and a certificate of the first. */
  String stamp() {
    return Enrolled.fingerprint(String.join(" ", certificates).getBytes(StandardCharsets.UTF_8));
  }
}
