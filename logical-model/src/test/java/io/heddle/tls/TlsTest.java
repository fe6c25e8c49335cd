package io.heddle.tls;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses real files and real connections. */
class TlsTest {
  private static final Duration OFTEN = Duration.ofMillis(10);

  @TempDir Path folder;
  private Pki pki;

  @BeforeEach
  void authority() {
    pki = new Pki(folder, "ca").issue("heddle").issue("hv1");
  }

  /** Connects, and returns the client as the server identifies it. */
  private static TlsPeer connect(Tls accepting, Tls calling) throws Exception {
    try (var server =
        (SSLServerSocket)
            accepting
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setNeedClientAuth(true);
      var peer =
          CompletableFuture.supplyAsync(
              () -> {
                try (var socket = (SSLSocket) server.accept()) {
                  socket.startHandshake();
                  socket.getOutputStream().write(1);
                  return TlsPeer.of(socket.getSession()).orElseThrow();
                } catch (IOException e) {
                  throw new IllegalStateException(TlsFailure.words(e), e);
                }
              });
      try (var socket =
          calling
              .context()
              .getSocketFactory()
              .createSocket(server.getInetAddress(), server.getLocalPort())) {
        assertEquals(1, socket.getInputStream().read());
      } catch (IOException e) {
        peer.join();
        throw e;
      }
      return peer.join();
    }
  }

  private Tls tls(String files) throws TlsException {
    return new Tls(pki.files(files));
  }

  private String refused(TlsFiles files) {
    return assertThrows(TlsException.class, () -> new Tls(files)).getMessage();
  }

  @Test
  void bothEndsKnowTheirPeer() throws Exception {
    var peer = connect(tls("heddle"), tls("hv1"));
    assertTrue(peer.is("hv1"), peer::toString);
    assertFalse(peer.is("heddle"));
  }

  @Test
  void refusesCertificatesOfOtherAuthorities() throws Exception {
    var other = new Pki(folder, "other").issue("hv9");
    var stranger =
        new Tls(TlsFiles.of(other.certificate("hv9"), other.key("hv9"), pki.authority()));
    var failure = assertThrows(Exception.class, () -> connect(tls("heddle"), stranger));
    // Since Java 25, a client does not send a certificate that the server would not accept.
    assertTrue(
        failure.toString().matches("(?s).*(by any of tls.authorities|certificate_required).*"),
        failure::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:secp384r1", "ed25519"})
  void kindsOfKeys(String kind) throws Exception {
    pki.issue("other", "other", 30, kind, "");
    assertTrue(connect(tls("heddle"), tls("other")).is("other"));
    assertTrue(connect(tls("other"), tls("hv1")).is("hv1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa", "ec"})
  void traditionalFormsOfKeys(String kind) throws Exception {
    var curve = kind.equals("ec") ? "ec -pkeyopt ec_paramgen_curve:prime256v1" : "rsa:2048";
    pki.issue("old", "old", 30, curve, "");
    var key = pki.key("old").toString();
    Pki.run(
        kind.equals("ec")
            ? "openssl ec -in " + key + " -out " + key
            : "openssl rsa -traditional -in " + key + " -out " + key);
    assertTrue(Files.readString(pki.key("old")).contains(" PRIVATE KEY-----"));
    assertFalse(Files.readString(pki.key("old")).contains("BEGIN PRIVATE"));
    assertTrue(connect(tls("heddle"), tls("old")).is("old"));
  }

  @Test
  void namesAreTheCommonNameAndDnsNames() throws Exception {
    var kind = "ec -pkeyopt ec_paramgen_curve:prime256v1";
    pki.issue("a", "hv1 id:0b3c-17", 30, kind, "DNS:hv1.example,IP:192.0.2.1");
    assertEquals("hv1, hv1.example", tls("a").own().toString());
  }

  @Test
  void reportsInvalidFiles() throws Exception {
    var good = pki.files("heddle");
    var nowhere = folder.resolve("nowhere.pem");
    assertEquals(
        "tls.key (" + nowhere + "): there is no such file",
        refused(TlsFiles.of(good.certificate().file(), nowhere, good.authorities().file())));
    var text = Files.writeString(folder.resolve("text"), "no PEM at all");
    assertEquals(
        "tls.certificate (" + text + ") contains no certificate",
        refused(TlsFiles.of(text, good.key().file(), good.authorities().file())));
    assertEquals(
        "tls.authorities (" + text + ") contains no certificate",
        refused(TlsFiles.of(good.certificate().file(), good.key().file(), text)));
    assertTrue(
        refused(TlsFiles.of(good.certificate().file(), text, good.authorities().file()))
            .contains("tls.key (" + text + ") cannot be used: it contains no private key"));
    assertTrue(
        refused(TlsFiles.of(folder, good.key().file(), good.authorities().file()))
            .startsWith("tls.certificate (" + folder + ") cannot be read as PEM: "));
    var damaged =
        Files.writeString(
            folder.resolve("damaged"),
            "-----BEGIN CERTIFICATE-----\nMIIBAAAA\n-----END CERTIFICATE-----\n");
    assertTrue(
        refused(TlsFiles.of(damaged, good.key().file(), good.authorities().file()))
            .startsWith("tls.certificate (" + damaged + ") contains an invalid certificate: "));
  }

  /** Forms that other systems and editors write. */
  @Test
  void otherFormsOfPem() throws Exception {
    var hv1 = tls("hv1");
    var certificate = Files.readString(pki.certificate("heddle"));
    var authority = Files.readString(pki.authority());
    var key = Files.readString(pki.key("heddle"));
    for (var form :
        List.<UnaryOperator<String>>of(
            text -> "\uFEFFSubject: Büro\r\n" + text.replace("\n", "\r\n"),
            text -> text.replace("\n", "\\n"),
            text -> "  " + text.strip().replace("\n", "\n  "))) {
      Files.writeString(pki.certificate("heddle"), form.apply(certificate));
      Files.writeString(pki.key("heddle"), form.apply(key));
      assertTrue(connect(tls("heddle"), hv1).is("hv1"));
    }
    Files.writeString(pki.key("heddle"), key, StandardCharsets.UTF_16);
    // The authority before the certificate that it has signed, and one that does not matter.
    var other = Files.readString(new Pki(folder, "other").authority());
    Files.writeString(pki.certificate("heddle"), other + authority + certificate);
    assertTrue(connect(hv1, tls("heddle")).is("heddle"));
  }

  @Test
  void namesWhatAFileContainsInstead() throws Exception {
    var good = pki.files("heddle");
    var der = folder.resolve("der");
    Pki.run("openssl x509 -outform der -in " + good.certificate().file() + " -out " + der);
    assertRefused(der, good.key().file(), "cannot be read as PEM: line ");
    Pki.run("openssl pkey -outform der -in " + good.key().file() + " -out " + der);
    assertRefused(good.certificate().file(), der, "cannot be read as PEM: line ");
    var bundle =
        "openssl pkcs12 -export -passout pass:x -inkey %s -in %s -out %s"
            .formatted(good.key().file(), good.certificate().file(), der);
    Pki.run(bundle);
    assertRefused(der, good.key().file(), "cannot be read as PEM: line ");
    assertRefused(good.key().file(), good.key().file(), "no certificate, but PRIVATE KEY");
    assertRefused(good.certificate().file(), pki.authority(), "no private key, but CERTIFICATE");
  }

  private void assertRefused(Path certificate, Path key, String why) {
    var message = refused(TlsFiles.of(certificate, key, pki.authority()));
    assertTrue(message.contains(why), message);
    assertFalse(message.contains("java."), message);
  }

  @Test
  void aKeyMustBelongToItsCertificate() {
    var good = pki.files("heddle");
    var mixed = TlsFiles.of(good.certificate().file(), pki.key("hv1"), good.authorities().file());
    assertEquals(
        "tls.key (%s) does not belong to the certificate in tls.certificate (%s)"
            .formatted(pki.key("hv1"), pki.certificate("heddle")),
        refused(mixed));
    pki.issue("rsa", "rsa", 30, "rsa:2048", "");
    var kinds = TlsFiles.of(good.certificate().file(), pki.key("rsa"), good.authorities().file());
    assertEquals(
        "tls.key (%s) cannot be used: it is not a valid EC key, as the certificate has"
            .formatted(pki.key("rsa")),
        refused(kinds));
  }

  @Test
  void refusesEncryptedKeys() {
    var key = pki.key("heddle");
    Pki.run("openssl pkcs8 -topk8 -passout pass:secret -in " + key + " -out " + key + ".enc");
    var files = TlsFiles.of(pki.certificate("heddle"), Path.of(key + ".enc"), pki.authority());
    assertTrue(
        refused(files).contains("encrypted private keys are not supported"), () -> refused(files));
  }

  @Test
  void refusesExpiredCertificates() {
    var later = Instant.now().plus(Duration.ofDays(31));
    var files = pki.files("heddle");
    var failure = assertThrows(TlsException.class, () -> new Tls(files, () -> later));
    assertTrue(
        failure.getMessage().startsWith(files.certificate() + " expired at "), failure::toString);
    var earlier = Instant.now().minus(Duration.ofDays(1));
    var early = assertThrows(TlsException.class, () -> new Tls(files, () -> earlier));
    assertTrue(early.getMessage().contains(" is not valid before "), early::toString);

    pki.issue("long", "long", 90);
    var old = assertThrows(TlsException.class, () -> new Tls(pki.files("long"), () -> later));
    assertTrue(old.getMessage().contains("contains only expired certificates"), old::toString);
  }

  @Test
  void loadsNewFilesUnlessTheyAreInvalid() throws Exception {
    var hv1 = tls("hv1");
    BlockingQueue<Optional<String>> told = new LinkedBlockingQueue<>();
    try (var tls = tls("heddle")) {
      tls.watch(OFTEN, renewed -> {}, told::add);
      var before = tls.context();

      Files.delete(pki.certificate("heddle"));
      assertTrue(next(told).orElseThrow().contains("there is no such file"));
      Files.writeString(pki.certificate("heddle"), "nonsense");
      assertTrue(next(told).orElseThrow().contains("contains no certificate"));
      assertTrue(connect(tls, hv1).is("hv1"), "the old one is in use");
      assertTrue(before == tls.context());

      // The new certificate is written first, so for a while the key does not match it.
      pki.issue("next", "heddle-2", 60);
      Pki.replace(pki.certificate("heddle"), pki.certificate("next"));
      assertTrue(next(told).orElseThrow().contains("does not belong to the certificate in"));
      Pki.replace(pki.key("heddle"), pki.key("next"));
      assertEquals(Optional.empty(), next(told));
      assertTrue(tls.own().is("heddle-2"));
      assertTrue(connect(hv1, tls).is("heddle-2"), "the new one is shown");
    }
  }

  @Test
  void newAuthoritiesTakeEffectImmediately() throws Exception {
    var hv1 = tls("hv1");
    var other = new Pki(folder, "other").issue("hv9");
    var both = Files.copy(pki.authority(), folder.resolve("both.pem"));
    var files = TlsFiles.of(pki.certificate("heddle"), pki.key("heddle"), both);
    try (var tls = new Tls(files)) {
      tls.watch(OFTEN, renewed -> {}, complaint -> {});
      assertTrue(connect(tls, hv1).is("hv1"));
      var hv9 = new Tls(TlsFiles.of(other.certificate("hv9"), other.key("hv9"), pki.authority()));
      var before = tls.context();
      Pki.replace(both, other.authority());
      eventually("the new files are in use", () -> tls.context() != before);
      assertTrue(connect(tls, hv9).is("hv9"));
      // hv1 was accepted before, but must not be able to resume its TLS session.
      assertThrows(Exception.class, () -> connect(tls, hv1));
    }
  }

  @Test
  void warnsBeforeTheCertificateExpires() throws Exception {
    var now = new java.util.concurrent.atomic.AtomicReference<>(Instant.now());
    BlockingQueue<Optional<String>> told = new LinkedBlockingQueue<>();
    try (var tls = new Tls(pki.files("heddle"), now::get)) {
      tls.watch(OFTEN, renewed -> {}, told::add);
      now.set(Instant.now().plus(Duration.ofDays(20)));
      assertTrue(next(told).orElseThrow().contains(" expires at "));
      now.set(Instant.now().plus(Duration.ofDays(40)));
      assertTrue(next(told).orElseThrow().contains(" expired at "));
    }
  }

  private static void assertFails(String why, Tls accepting, Tls calling) {
    var failure = assertThrows(Exception.class, () -> connect(accepting, calling));
    assertTrue(failure.toString().contains(why), failure::toString);
  }

  @Test
  void anAuthorityThatExpiresIsAProblemAndVouchesForNoPeer() throws Exception {
    pki.redate("ca", 3).redate("heddle", 60).redate("hv1", 60);
    var client =
        TlsFiles.of(
            pki.certificate("hv1"),
            pki.key("hv1"),
            Files.copy(pki.authority(), folder.resolve("copy")));
    var now = new java.util.concurrent.atomic.AtomicReference<>(Instant.now());
    BlockingQueue<Optional<String>> told = new LinkedBlockingQueue<>();
    try (var tls = new Tls(pki.files("heddle"), now::get)) {
      tls.watch(OFTEN, renewed -> {}, told::add);
      var authority = "the authority \"Authority\" in " + pki.files("heddle").authorities();
      assertTrue(next(told).orElseThrow().startsWith(authority + " expires at "));
      assertTrue(connect(tls, new Tls(client)).is("hv1"));

      now.set(Instant.now().plus(Duration.ofDays(4)));
      assertTrue(next(told).orElseThrow().startsWith(authority + " expired at "));
      assertTrue(tls.usableUntil().isBefore(now.get()));
      assertFails(
          "is signed by the authority \"Authority\", which expired at ", tls, new Tls(client));

      pki.redate("ca", 60);
      assertEquals(Optional.empty(), next(told));
      assertTrue(connect(tls, new Tls(client)).is("hv1"));
    }
  }

  @Test
  void namesTheCauseForAnExpiredPeerAndForANewAuthorityWithTheOldName() throws Exception {
    pki.redate("ca", 30).redate("hv1", -1);
    assertFails("its certificate has expired", tls("heddle"), Pki.runningForDays(pki.files("hv1")));
    var next = new Pki(Files.createDirectory(folder.resolve("next")), "ca").issue("hv1");
    var early = new Tls(TlsFiles.of(next.certificate("hv1"), next.key("hv1"), pki.authority()));
    assertFails("its certificate is not signed by any of tls.authorities", tls("heddle"), early);
  }

  private static Optional<String> next(BlockingQueue<Optional<String>> told)
      throws InterruptedException {
    return Optional.ofNullable(told.poll(120, TimeUnit.SECONDS)).orElseThrow();
  }
}
