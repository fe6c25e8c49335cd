package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static io.heddle.ovsdb.ControllerSide.OPENFLOW_PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.model.FreePort;
import io.heddle.model.Needs;
import io.heddle.model.store.Edit;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real hosts that connect with TLS, and some that should but do not. */
@Order(1)
class HostTlsTest {
  private static final Duration QUIET = Duration.ofSeconds(1);

  @TempDir Path folder;
  private Pki pki;
  private Tls own;
  private ControllerSide control;
  private OvsHost hv1;

  HostTlsTest() {
    Needs.openVswitch();
    Needs.program("openssl");
  }

  @BeforeEach
  void start() throws Exception {
    pki = new Pki(folder, "ca").issue("heddle").issue("hv1").issue("hv2");
    own = new Tls(pki.files("heddle"));
    var tls = Optional.of(own);
    control =
        new ControllerSide(
            ControllerSide.loopback()
                .with(s -> s.timing(ControllerSide.QUICK).tls(tls).openFlowTls(true)));
    hv1 = OvsHost.start("hv1");
  }

  @AfterEach
  void stop() {
    hv1.close();
    control.close();
  }

  private void join(Pki by, String certificate) {
    hv1.vsctl(
        "--no-wait",
        "set-ssl",
        by.key(certificate).toString(),
        by.certificate(certificate).toString(),
        pki.authority().toString());
    hv1.join("ssl:127.0.0.1:" + control.port(), "geneve", "192.0.2.1");
  }

  @Test
  void aHostJoinsWithItsOwnCertificate() {
    join(pki, "hv1");
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
    becomes(List.of("ssl:127.0.0.1:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
    becomes(List.of(), () -> control.problems.list());
  }

  @Test
  void switchesAHostToTls() {
    join(pki, "hv1");
    becomes(List.of("ssl:127.0.0.1:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
    hv1.vsctl("--no-wait", "set-controller", "br-int", "tcp:127.0.0.1:" + OPENFLOW_PORT);
    becomes(List.of("ssl:127.0.0.1:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
  }

  @Test
  void aHostCannotUseTheNameOfAnother() {
    join(pki, "hv2");
    eventually(
        "it is told",
        () ->
            control.hasProblem(
                "hv1", "its certificate is that of \"hv2\" but its external_ids:system-id is"));
    stays("it is no chassis", QUIET, () -> control.chassis("hv1").isEmpty());
  }

  /** hv1 joins and then changes its system-id to hv2; the rows of hv2 must not change. */
  @Test
  void aHostCannotChangeItsNameToAnother() {
    try (var other = OvsHost.start("hv2")) {
      other.vsctl(
          "--no-wait",
          "set-ssl",
          pki.key("hv2").toString(),
          pki.certificate("hv2").toString(),
          pki.authority().toString());
      other.join("ssl:127.0.0.1:" + control.port(), "geneve", "192.0.2.2");
      becomes(
          List.of("geneve 192.0.2.2 {csum=true, tunnel_ports=shared}"),
          () -> control.encaps("hv2"));
      other.killDatabase();

      join(pki, "hv1");
      becomes(
          List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"),
          () -> control.encaps("hv1"));
      hv1.vsctl("--no-wait", "set", "Open_vSwitch", ".", "external_ids:system-id=hv2");
      eventually("it is told", () -> control.hasProblem("hv2", "its certificate is that of"));
      stays(
          "the other is as it was",
          QUIET,
          () ->
              control
                  .encaps("hv2")
                  .equals(List.of("geneve 192.0.2.2 {csum=true, tunnel_ports=shared}")));
    }
  }

  @Test
  void aHostReplacesAnAbsentChassisOnlyIfItConnectsFromItsAddress() {
    for (var absent : Map.of("far", "192.0.2.1", "former", "127.0.0.1").entrySet()) {
      var encap =
          Encap.newBuilder().setChassis(absent.getKey()).setType("geneve").setIp(absent.getValue());
      var chassis = Chassis.newBuilder().setName(absent.getKey());
      control
          .store
          .commit(Edit.observation(Edit.put(chassis.build()), Edit.put(encap.build())))
          .join();
    }
    join(pki, "hv1");
    eventually("it is told", () -> control.hasProblem("hv1", "that of chassis \"far\""));
    var replacement = ControllerSide.QUICK.absence().multipliedBy(AddressConflicts.UNSEEN);
    stays(
        "the other stays",
        replacement.plus(QUIET.multipliedBy(2)),
        () -> !control.encaps("far").isEmpty());
    hv1.vsctl("--no-wait", "set", "Open_vSwitch", ".", "external_ids:ovn-encap-ip=127.0.0.1");
    eventually("it is replaced", () -> control.chassis("former").isEmpty());
    assertTrue(control.chassis("far").isPresent());
  }

  @Test
  void refusesConnectionsWithoutAValidCertificate() {
    join(new Pki(folder, "other").issue("fake"), "fake");
    eventually(
        "it is told",
        () ->
            control.hasProblem(
                "127.0.0.1", "its certificate is not signed by any of tls.authorities"));
    hv1.join(control.port(), "geneve", "192.0.2.1");
    eventually(
        "plain TCP is told",
        () -> control.hasProblem("127.0.0.1", "it does not use TLS, which this listener requires"));
    assertTrue(control.chassis("hv1").isEmpty());
    join(pki, "hv1");
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
  }

  @Test
  void aHostWithAnExpiredCertificateJoinsAfterItsRenewal() {
    join(pki.redate("hv1", -1), "hv1");
    eventually("it is told", () -> control.hasProblem("127.0.0.1", "its certificate has expired"));
    assertTrue(control.hasProblem("127.0.0.1", "compare the clocks"), "this end's may be wrong");
    assertFalse(control.hasProblem("127.0.0.1", "correct its certificate"));
    assertTrue(control.chassis("hv1").isEmpty());
    pki.redate("hv1", 30);
    // Open vSwitch 3.1 reads the certificate again only after a change of the key's file.
    Pki.replace(pki.key("hv1"), pki.key("hv1"));
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
    control.time.stop();
    control.time.pass(DroppedConnections.TOLD);
    becomes(List.of(), () -> control.problems.list());
  }

  /** The steps of docs/security.md, without a restart at either end. */
  @Test
  void aHostFollowsAChangeOfTheAuthority() throws Exception {
    join(pki, "hv1");
    assertConnects("192.0.2.2");
    var next =
        new Pki(Files.createDirectory(folder.resolve("next")), "ca").issue("heddle").issue("hv1");
    var both = Files.readString(pki.authority()) + Files.readString(next.authority());
    var file = Files.writeString(folder.resolve("both"), both);
    Pki.reload(own, () -> Pki.replace(pki.authority(), file));
    Pki.reload(own, () -> renew("heddle", next));
    assertConnects("192.0.2.3");
    renew("hv1", next);
    Pki.reload(own, () -> Pki.replace(pki.authority(), next.authority()));
    assertConnects("192.0.2.4");
  }

  private void renew(String files, Pki by) {
    Pki.replace(pki.certificate(files), by.certificate(files));
    Pki.replace(pki.key(files), by.key(files));
  }

  /** The controller can learn the address only through a new connection. */
  private void assertConnects(String address) {
    hv1.vsctl("--no-wait", "del-manager");
    hv1.join("ssl:127.0.0.1:" + control.port(), "geneve", address);
    becomes(
        List.of("geneve " + address + " {csum=true, tunnel_ports=shared}"),
        () -> control.encaps("hv1"));
  }

  /** Makes the host's database listen with that certificate, and returns the target for Heddle. */
  private String listen(Pki by, String certificate) {
    int port = FreePort.next();
    hv1.vsctl(
        "--no-wait",
        "set-ssl",
        by.key(certificate).toString(),
        by.certificate(certificate).toString(),
        pki.authority().toString());
    hv1.join("pssl:" + port + ":127.0.0.1", "geneve", "192.0.2.1");
    return "ssl:127.0.0.1:" + port;
  }

  private void call(String target) {
    control.commit(Edit.put(Chassis.newBuilder().setName("hv1").setTarget(target).build()));
  }

  @Test
  void connectsToAHostWithItsCertificate() {
    call(listen(pki, "hv1"));
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
    becomes(List.of("ssl:127.0.0.1:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
    eventually("no problem is left", () -> control.problems.list().isEmpty());
  }

  @Test
  void refusesATargetWithAnotherCertificate() {
    call(listen(pki, "hv2"));
    eventually(
        "it is told",
        () ->
            control.hasProblem(
                "hv1", "its certificate is that of \"hv2\" but its external_ids:system-id is"));
    var target = listen(new Pki(folder, "other").issue("fake", "hv1", 30), "fake");
    call(target);
    eventually(
        "it is told",
        () ->
            control.hasProblem(
                "hv1",
                "cannot connect to "
                    + target
                    + ": its certificate is not signed by any of tls.authorities"));
    assertEquals(List.of(), control.encaps("hv1"));
  }

  @Test
  void doesNotConnectWithoutTls() {
    int port = FreePort.next();
    hv1.join("ptcp:" + port + ":127.0.0.1", "geneve", "192.0.2.1");
    var target = "tcp:127.0.0.1:" + port;
    call(target);
    eventually(
        "it is told",
        () -> control.hasProblem("hv1", "Heddle does not connect to " + target + ": "));
    assertEquals(List.of(), control.encaps("hv1"));
    call(listen(pki, "hv1"));
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
  }

  /** Unfinished TLS handshakes count towards the limit of connections per address. */
  @Test
  void handshakesAreLimited() throws Exception {
    var sockets = new ArrayList<Socket>();
    try {
      for (int i = 0; i <= OvsdbSouthbound.JOINING_PER_ADDRESS; i++) {
        sockets.add(new Socket(InetAddress.getLoopbackAddress(), control.port()));
      }
      eventually(
          "it is told",
          () -> control.hasProblem("127.0.0.1", "from this address are still joining"));
      sockets.get(sockets.size() - 1).setSoTimeout(Eventually.PATIENCE_MILLIS);
      assertEquals(-1, sockets.get(sockets.size() - 1).getInputStream().read());
    } finally {
      for (var socket : sockets) {
        socket.close();
      }
    }
  }
}
