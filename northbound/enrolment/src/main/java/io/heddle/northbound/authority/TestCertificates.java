package io.heddle.northbound.authority;

import io.heddle.northbound.authority.CertificateAuthority.Use;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The certificates that the command {@code certificates} creates.
 *
 * @param addresses further DNS names or IP addresses of the controllers
 */
public record TestCertificates(
    List<String> controllers,
    List<String> addresses,
    List<String> chassis,
    List<String> clients,
    int days) {
  /**
   * Writes the certificates into the folder, and creates an authority there unless it has one.
   *
   * @param report takes a line of output for each certificate
   * @throws IllegalArgumentException if a name or the number of days is invalid, or a file exists
   */
  public void create(Path folder, Consumer<String> report)
      throws IOException, GeneralSecurityException {
    if (days < 1) {
      throw new IllegalArgumentException("--days must be at least 1");
    }
    var valid = Duration.ofDays(days);
    try {
      var authority = CertificateAuthority.in(folder);
      for (var name : controllers) {
        report.accept(authority.issue(name, addresses, Use.CONTROLLER, valid).toString());
      }
      for (var name : Stream.concat(chassis.stream(), clients.stream()).toList()) {
        report.accept(authority.issue(name, List.of(), Use.CALLER, valid).toString());
      }
    } catch (FileAlreadyExistsException e) {
      throw new IllegalArgumentException(e.getFile() + " exists already", e);
    }
    report.accept("The authority's certificate is " + folder.resolve("ca.pem") + ".");
  }
}
