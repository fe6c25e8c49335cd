package io.heddle.tls;

import io.heddle.model.Eventually;
import io.heddle.model.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A certificate authority for tests, in a folder. It uses openssl, so keys and certificates have
 * the format that other tools write.
 */
public final class Pki {
  private final Path folder;
  private final String name;

  /**
   * Creates the authority.
   *
   * @param name the name of its files and of its certificate
   */
  public Pki(Path folder, String name) {
    this.folder = folder;
    this.name = name;
    run(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30"
            + " -subj /CN=Authority/O="
            + name
            + " -keyout "
            + key(name)
            + " -out "
            + certificate(name));
  }

  /** Issues a certificate with that common name. */
  public Pki issue(String subject) {
    return issue(subject, subject, 30);
  }

  /** Issues a certificate with that common name, valid for that many days. */
  public Pki issue(String files, String commonName, int days) {
    return issue(files, commonName, days, "ec -pkeyopt ec_paramgen_curve:prime256v1", "");
  }

  /**
   * @param kind the key's type, as for -newkey of openssl-req(1)
   * @param alternative a subject alternative name, such as "DNS:hv1"; may be empty
   */
  public Pki issue(String files, String commonName, int days, String kind, String alternative) {
    var line =
        new ArrayList<>(
            List.of(("openssl req -x509 -nodes -extensions usr_cert -newkey " + kind).split(" ")));
    line.addAll(List.of("-subj", "/O=Test/CN=" + commonName, "-days", String.valueOf(days)));
    line.addAll(List.of("-CA", certificate(name).toString(), "-CAkey", key(name).toString()));
    line.addAll(List.of("-keyout", key(files).toString(), "-out", certificate(files).toString()));
    if (!alternative.isEmpty()) {
      line.addAll(List.of("-addext", "subjectAltName=" + alternative));
    }
    run(line);
    return this;
  }

  /**
   * Signs a certificate again, or the authority's own, for a time that began a week ago.
   *
   * @param days until its end; negative if it has expired
   */
  public Pki redate(String files, int days) {
    try {
      var work = Files.createTempDirectory(folder, "ca");
      var settings =
          """
          [ca]
          default_ca = own
          [own]
          database = %s
          new_certs_dir = %s
          rand_serial = yes
          default_md = sha256
          policy = any
          x509_extensions = extensions
          [any]
          organizationName = optional
          commonName = optional
          [extensions]
          basicConstraints = CA:%s
          subjectKeyIdentifier = hash
          authorityKeyIdentifier = keyid
          """
              .formatted(Files.createFile(work.resolve("index")), work, files.equals(name));
      var request = work.resolve("request");
      run(
          "openssl x509 -x509toreq -in %s -signkey %s -out %s"
              .formatted(certificate(files), key(files), request));
      var dates = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
      run(
          "openssl ca -batch -notext -preserveDN -config %s -keyfile %s %s -startdate %s -enddate %s -in %s -out %s"
              .formatted(
                  Files.writeString(work.resolve("settings"), settings),
                  key(name),
                  files.equals(name) ? "-selfsign" : "-cert " + authority(),
                  dates.format(Instant.now().minus(Duration.ofDays(7))),
                  dates.format(Instant.now().plus(Duration.ofDays(days))),
                  request,
                  work.resolve("signed")));
      replace(certificate(files), work.resolve("signed"));
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The TLS of a process that has read these files five days ago, and runs since then. */
  public static Tls runningForDays(TlsFiles files) throws TlsException {
    var ago = new AtomicReference<>(Duration.ofDays(5));
    var tls = new Tls(files, () -> Instant.now().minus(ago.get()));
    ago.set(Duration.ZERO);
    return tls;
  }

  /** Replaces the contents of an end's files, and waits until it uses them. */
  public static void reload(Tls tls, Runnable replacement) {
    var before = tls.context();
    replacement.run();
    tls.watch(Duration.ofMillis(10), renewed -> {}, complaint -> {});
    Eventually.eventually("the new files are in use", () -> tls.context() != before);
    tls.close();
  }

  /** The certificate, its key and the authority's certificate. */
  public TlsFiles files(String files) {
    return TlsFiles.of(certificate(files), key(files), certificate(name));
  }

  public Path certificate(String files) {
    return folder.resolve(files + ".pem");
  }

  public Path key(String files) {
    return folder.resolve(files + ".key");
  }

  /** The authority's own certificate. */
  public Path authority() {
    return certificate(name);
  }

  /** Replaces a file with another one atomically. */
  public static void replace(Path file, Path with) {
    try {
      var copy = Files.copy(with, file.resolveSibling(file.getFileName() + ".new"));
      Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void run(String line) {
    run(List.of(line.split(" ")));
  }

  public static void run(List<String> line) {
    Needs.program(line.get(0));
    try {
      var process = new ProcessBuilder(line).redirectErrorStream(true).start();
      process.getOutputStream().close();
      var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(line + ": " + said);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
