package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFiles;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.Chassis;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS on all listeners, with certificates from ovs-pki. */
@Timeout(300)
class TlsIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int OPENFLOW_1_3 = 4;

  @TempDir Path folder;
  private ControllerProcess controller;
  private Lab lab;
  private Northbound northbound;

  @BeforeEach
  void begin() throws Exception {
    Files.createDirectory(folder.resolve("data"));
    ovsPki("init");
    for (var name : List.of("hv1", "hv2", "operator")) {
      ovsPki("req+sign", name, "switch");
    }
    // gRPC clients check the server's name, to which ovs-pki would add a suffix without --unique.
    ovsPki("--unique", "req+sign", "heddle", "controller");
    ovsPki("--unique", "req+sign", "heddle2", "controller");
    var access = Files.writeString(folder.resolve("access"), "write certificate operator\n");
    controller =
        ControllerProcess.in(folder, files("heddle", "switchca"), access)
            .with("-D" + LabMember.NATIVE_CRYPTOGRAPHY + "=true");
    lab = Lab.up(controller.ports().ovsdb());
    controller.start();
    northbound =
        new Northbound(controller.ports().grpc(), files("operator", "controllerca"), "heddle");
  }

  @AfterEach
  void end() {
    if (northbound != null) {
      northbound.close();
    }
    controller.close();
    lab.close();
  }

  private void ovsPki(String... words) throws Exception {
    var line =
        new ArrayList<>(
            List.of("ovs-pki", "--dir=" + folder.resolve("pki"), "--log=" + folder.resolve("log")));
    line.addAll(List.of(words));
    run(line);
  }

  private String run(List<String> line) throws Exception {
    var process =
        new ProcessBuilder(line).directory(folder.toFile()).redirectErrorStream(true).start();
    process.getOutputStream().close();
    var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(line + ": " + said);
    }
    return said;
  }

  private TlsFiles files(String name, String authority) {
    return TlsFiles.of(
        folder.resolve(name + "-cert.pem"),
        folder.resolve(name + "-privkey.pem"),
        folder.resolve("pki").resolve(authority).resolve("cacert.pem"));
  }

  private String ssl(String name, String authority) {
    var files = files(name, authority);
    return files.key().file() + "," + files.certificate().file() + "," + files.authorities().file();
  }

  private Host host(int number, String certificate) {
    return lab.host("hv" + number, "192.0.2." + number, "--ssl", ssl(certificate, "controllerca"));
  }

  private boolean hasProblem(String name, String part) {
    return northbound.problems().stream()
        .anyMatch(p -> p.getName().equals(name) && p.getMessage().contains(part));
  }

  private static void eventually(String what, BooleanSupplier holds) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!holds.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, what);
      try {
        Thread.sleep(100);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** ovn-nbctl makes one attempt, and allows one second for the handshake. */
  private void nbctl(String... command) throws Exception {
    var files = files("operator", "controllerca");
    var line =
        new ArrayList<>(
            List.of(
                "ovn-nbctl",
                "--timeout=30",
                "--db=ssl:127.0.0.1:" + controller.ports().northbound(),
                "--private-key=" + files.key().file(),
                "--certificate=" + files.certificate().file(),
                "--ca-cert=" + files.authorities().file()));
    line.addAll(List.of(command));
    run(line);
  }

  @Test
  void certificatesAreRenewedAndStrangersRefused() throws Exception {
    var hv1 = host(1, "hv1");
    var hv2 = host(2, "hv2");
    var vm1 = lab.vm("vm1", hv1, "p1", LabTest.mac(1), "10.0.0.1/24");
    lab.vm("vm2", hv2, "p2", LabTest.mac(2), "10.0.0.2/24");
    nbctl("ls-add", "blue", "--", "lsp-add", "blue", "p1", "--", "lsp-add", "blue", "p2");
    nbctl("lsp-set-addresses", "p1", LabTest.mac(1) + " 10.0.0.1");
    nbctl("lsp-set-addresses", "p2", LabTest.mac(2) + " 10.0.0.2");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.0.2");
    assertTrue(hv1.vsctl("get-controller", "br-int").startsWith("ssl:"));
    // On a busy machine, a first handshake may exceed the host's timeout; the host then tries
    // again.
    var problems = new ArrayList<>(northbound.problems());
    problems.removeIf(
        p -> p.getMessage().contains("it closed the connection during the TLS handshake"));
    assertEquals(List.of(), problems);
    renewCertificates(vm1, hv2);
    refuseStrangers();
    vm1.awaitReaches("10.0.0.2", PATIENCE);
  }

  /** Replaces the controller's certificate while packets flow. */
  private void renewCertificates(Vm vm1, Host hv2) throws Exception {
    try (var ping = vm1.startPing("10.0.0.2", Duration.ofMillis(20))) {
      replace("heddle-cert.pem", "heddle2-cert.pem");
      eventually(
          "half of it is told", () -> hasProblem("files", "does not belong to the certificate in"));
      replace("heddle-privkey.pem", "heddle2-privkey.pem");
      eventually("the new one is shown", () -> shown().is("heddle2"));
      assertFalse(hasProblem("127.0.0.1", ""), () -> northbound.problems().toString());
      hv2.killOvsdb();
      hv2.startOvsdb();
      northbound.install(TwoHostsIT.port("p1", LabTest.mac(1) + " 10.0.0.1"));
      var result = ping.stop();
      assertTrue(result.lossless(), result::toString);
    }
    // The restarted switch uses the new certificates too, and gets the changes.
    hv2.killVswitchd();
    hv2.startVswitchd();
    vm1.awaitReaches("10.0.0.2", PATIENCE);
    eventually("all is well", () -> northbound.problems().isEmpty());
    northbound.close();
    northbound = northbound("operator");
  }

  /** Only peers with a certificate are served, and hosts only under their own name. */
  private void refuseStrangers() {
    // A host without TLS, then one with a certificate of an authority that may not vouch for hosts.
    var hv3 =
        lab.host(
            "hv3",
            "192.0.2.3",
            "--manager",
            "tcp:" + lab.controllerAddress() + ":" + controller.ports().ovsdb());
    lab.host("hv4", "192.0.2.4", "--ssl", ssl("heddle", "controllerca"));
    host(5, "hv1");
    eventually(
        "plain TCP is refused", () -> hasProblem(hv3.managementAddress(), "it does not use TLS"));
    eventually(
        "a stranger is refused",
        () ->
            northbound.problems().stream()
                .anyMatch(p -> p.getMessage().contains("is not signed by any of tls.authorities")));
    eventually("a liar is refused", () -> hasProblem("hv5", "its certificate is that of \"hv1\""));
    assertThrows(
        IOException.class,
        () ->
            run(
                List.of(
                    "ovn-nbctl",
                    "--timeout=2",
                    "--db=tcp:127.0.0.1:" + controller.ports().northbound(),
                    "show")));
    try (var plain = new MemberClient(controller.ports().grpc())) {
      assertThrows(StatusRuntimeException.class, plain::members);
    }
    // A host's certificate is accepted by the listeners for hosts, and gives no access to the API.
    try (var host = northbound("hv1")) {
      var denied = assertThrows(StatusRuntimeException.class, host::problems);
      assertEquals(Code.PERMISSION_DENIED, denied.getStatus().getCode());
    }
    assertEquals(
        List.of("hv1", "hv2"),
        northbound.rows(Chassis.class).stream().map(Chassis::getName).sorted().toList());
  }

  private Northbound northbound(String client) {
    return new Northbound(controller.ports().grpc(), files(client, "controllerca"), "heddle2");
  }

  private void replace(String file, String with) throws IOException {
    Files.move(folder.resolve(with), folder.resolve(file), StandardCopyOption.ATOMIC_MOVE);
  }

  /** The certificate that the server presents to new clients. */
  private TlsPeer shown() {
    try (var tls = new Tls(files("operator", "controllerca"));
        var socket =
            (SSLSocket)
                tls.context()
                    .getSocketFactory()
                    .createSocket("127.0.0.1", controller.ports().openflow())) {
      // A client's handshake ends before the server's. Closing before the server's hello would be
      // reported as a problem for a minute.
      assertEquals(OPENFLOW_1_3, socket.getInputStream().read());
      return TlsPeer.of(socket.getSession()).orElse(TlsPeer.ANONYMOUS);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
