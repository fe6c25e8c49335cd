package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.SwitchUpdateTest.units;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.model.Needs;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real switches that connect with TLS, and some that should but do not. */
class OpenflowTlsTest {
  private static final String LOOPBACK = "127.0.0.1";

  @TempDir Path folder;
  private Pki pki;
  private OpenflowSide controller;

  OpenflowTlsTest() {
    Needs.program("openssl");
  }

  @BeforeEach
  void start() throws Exception {
    pki = new Pki(folder, "ca").issue("heddle").issue("hv1").issue("hv2");
    var tls = Optional.of(new Tls(pki.files("heddle")));
    controller = new OpenflowSide(OpenflowSide.QUICK.withTls(tls));
  }

  @AfterEach
  void stop() {
    controller.close();
  }

  private void connect(OvsSwitch host, Pki by, String name) {
    host.vsctl(
        "set-ssl",
        by.key(name).toString(),
        by.certificate(name).toString(),
        pki.authority().toString());
    host.connect("ssl:" + LOOPBACK + ":" + controller.port());
  }

  @Test
  void acceptsASwitchWithTheCertificateOfItsChassis() {
    try (var host = OvsSwitch.start(0x3001)) {
      var chassis = controller.chassis("hv1", host);
      connect(host, pki, "hv1");
      controller.install(chassis, units(0, 1_000));
      assertEquals(1_000, host.count());
      assertTrue(controller.problems.list().isEmpty(), controller.problems.list()::toString);
    }
  }

  @Test
  void refusesASwitchWithAnotherCertificate() {
    try (var host = OvsSwitch.start(0x3002)) {
      var chassis = controller.chassis("hv1", host);
      controller.plans.plan(chassis, units(0, 10));
      connect(host, pki, "hv2");
      eventually(
          "it is told",
          () ->
              controller.hasProblem(
                  LOOPBACK,
                  "its certificate is that of hv2, but its datapath id 0000000000003002 is that of"
                      + " chassis hv1"));
      assertEquals(0, host.count());
      assertEquals(OptionalLong.empty(), controller.progress.installed(chassis));
    }
  }

  /** If two chassis have the same datapath ID, the switch's certificate decides between them. */
  @Test
  void theCertificateDecidesBetweenEqualDatapathIds() {
    try (var host = OvsSwitch.start(0x3003)) {
      controller.chassis("hv2", host);
      var chassis = controller.chassis("hv1", host);
      connect(host, pki, "hv1");
      controller.install(chassis, units(0, 10));
    }
  }

  @Test
  void refusesConnectionsWithoutAValidCertificate() throws Exception {
    try (var host = OvsSwitch.start(0x3004)) {
      var chassis = controller.chassis("hv1", host);
      controller.plans.plan(chassis, units(0, 10));
      connect(host, new Pki(folder, "other").issue("fake"), "fake");
      eventually(
          "it is told",
          () -> controller.hasProblem(LOOPBACK, "its certificate is not signed by any of"));
      host.connect(controller.port());
      eventually(
          "plain TCP is told",
          () -> controller.hasProblem(LOOPBACK, "it does not use TLS, which this listener"));
      assertEquals(0, host.count());
      connect(host, pki, "hv1");
      becomes(
          OptionalLong.of(controller.plans.revision()),
          () -> controller.progress.installed(chassis));
    }
  }

  @Test
  void limitsTheTimeOfTheHandshake() throws Exception {
    controller.close();
    var settings = OpenflowSide.QUICK.withTls(Optional.of(new Tls(pki.files("heddle"))));
    controller = new OpenflowSide(settings.withHandshakeLimit(Duration.ofSeconds(2)));
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), controller.port())) {
      socket.setSoTimeout(Eventually.PATIENCE_MILLIS);
      // Before the end of the stream there may be only a TLS alert.
      assertTrue(socket.getInputStream().readAllBytes().length < 16);
    }
    eventually(
        "it is told",
        () -> controller.hasProblem(LOOPBACK, "it did not complete the handshake within"));
  }
}
