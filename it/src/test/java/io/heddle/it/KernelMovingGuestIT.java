package io.heddle.it;

import static io.heddle.it.TrafficNetwork.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * QEMU migrates a Linux guest with restricted egress. The guest is the client of one idle
 * connection and the server of another one, and in both the server sends first afterwards.
 */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
@Timeout(1200)
class KernelMovingGuestIT extends LabTest {
  private static final String ROWS =
"""
- {kind: LogicalSwitch, name: s}
- {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
- {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"],
   options: {requested-chassis: "hv1,hv2", activation-strategy: rarp}}
- {kind: Acl, switches: [s], direction: to-lport, priority: 2, action: allow-related, match: "icmp4 || tcp.dst == {22, 80}"}
- {kind: Acl, switches: [s], direction: from-lport, priority: 2, action: allow-related, match: "icmp4 || tcp.dst == {22, 80}"}
- {kind: Acl, switches: [s], direction: to-lport, priority: 1, action: drop, match: ip}
- {kind: Acl, switches: [s], direction: from-lport, priority: 1, action: drop, match: ip}
""";

  /** The system of emulated hosts, which runs the commands that it gets at port 22. */
  private static final String GUEST =
"""
announce=$1
shift
exec qemu-system-x86_64 -nodefaults -no-reboot -display none -cpu qemu64,+rdrand -m 384 -M pc,accel=tcg \\
  -netdev tap,id=n,ifname=guest,script=no,downscript=no,vnet_hdr=off \\
  -device virtio-net-pci,romfile=,netdev=n,mac=02:00:00:00:00:02,guest_announce=$announce -serial stdio -kernel "$0/vmlinuz" -initrd "$0/initrd" \\
  -append 'console=ttyS0 quiet panic=-1 no_timer_check nosoftlockup mitigations=off management=10.0.0.2/24' "$@"
""";

  /** Arguments: the socket of QEMU's monitor, and that of the target. */
  private static final String MIGRATE =
"""
import json, socket, sys, time
monitor = socket.socket(socket.AF_UNIX)
monitor.connect(sys.argv[1])
lines = monitor.makefile("rw")
def ask(command, **arguments):
    print(json.dumps({"execute": command, "arguments": arguments}), file=lines, flush=True)
    return next(one for one in map(json.loads, lines) if one.keys() & {"return", "error"})["return"]
ask("qmp_capabilities")
ask("migrate", uri="unix:" + sys.argv[2])
while (status := ask("query-migrate")["status"]) != "completed":
    assert status != "failed"
    time.sleep(0.2)
print("paused for", ask("query-migrate")["downtime"], "ms")
""";

  /** Sends a word to its client as soon as a file exists. */
  private static final String SERVER =
"""
import os, socket, sys, time
server = socket.create_server(("", 80))
print("listening", flush=True)
client, _ = server.accept()
print("accepted", flush=True)
while not os.path.exists(sys.argv[1]):
    time.sleep(0.1)
client.sendall(b"downloaded")
client.recv(1)
""";

  private static final Duration PING_INTERVAL = Duration.ofMillis(20);

  private static final String ORDER = "exec 3<>/dev/tcp/10.0.0.2/22; echo \"$0\" >&3; cat <&3";

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void idleConnectionsContinue(boolean requested, @TempDir Path folder) throws IOException {
    Command.run(List.of(lab.program("emulated/prepare")), Map.of(), Duration.ofMinutes(10));
    northbound.commit(ROWS);
    if (!requested) {
      nbctl("clear", "Logical_Switch_Port", "p2", "options");
    }
    var peer = vm(1, hv3, "10.0.0.1/24");
    var monitor = folder.resolve("monitor");
    var incoming = folder.resolve("incoming");
    var go = folder.resolve("go");
    try (var source = guest(hv1, true, "-qmp", "unix:" + monitor + ",server,nowait");
        var server = peer.start("python3", "-c", SERVER, "" + go)) {
      source.await(output -> output.contains("runs on Linux"), Duration.ofMinutes(5));
      peer.awaitReaches("10.0.0.2", PATIENCE);
      server.await(output -> output.contains("listening"), PATIENCE);
      try (var asClient = order(peer, "sleep 9999 | nc 10.0.0.1 80");
          var asServer = order(peer, "echo open; until [ -e /go ]; do sleep 1; done; echo pushed");
          var target = guest(hv2, true, "-incoming", "unix:" + incoming)) {
        server.await(output -> output.contains("accepted"), PATIENCE);
        asServer.await(output -> output.contains("open"), PATIENCE);
        Northbound.await("the target: " + target.output(), PATIENCE, () -> Files.exists(incoming));
        northbound.awaitInstalled();
        peer.assertReaches("10.0.0.2");

        hv1.run("python3", "-c", MIGRATE, "" + monitor, "" + incoming);
        hv1.vsctl("del-port", "guest");
        peer.awaitReaches("10.0.0.2", PATIENCE);

        Files.createFile(go);
        peer.run("bash", "-c", ORDER, "touch /go");
        asClient.await(output -> output.contains("downloaded"), PATIENCE);
        asServer.await(output -> output.contains("pushed"), PATIENCE);
      }
    } finally {
      List.of(hv1, hv2).forEach(host -> host.vsctl("--if-exists", "del-port", "guest"));
    }
  }

  /**
   * As under libvirt, no command accompanies the migration, and the old interface stays for a
   * while. The guest only answers. Its port security drops the RARP by which QEMU announces it.
   *
   * @param announces whether the guest sends a gratuitous ARP too
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPortOfHeddlectlFollowsItsGuest(boolean announces, @TempDir Path folder) {
    Command.run(List.of(lab.program("emulated/prepare")), Map.of(), Duration.ofMinutes(10));
    ctl("network add s 10.0.0.0/24");
    ctl("port add s p1 10.0.0.11 --mac " + mac(1));
    ctl("port add s p2 10.0.0.2 --mac " + mac(2));
    assertTrue(nbctl("lsp-get-port-security", "p2").contains("10.0.0.2"));
    var peer = vm(1, hv3, "10.0.0.11/24");
    var monitor = folder.resolve("monitor");
    var incoming = folder.resolve("incoming");
    try (var source = guest(hv1, announces, "-qmp", "unix:" + monitor + ",server,nowait")) {
      source.await(output -> output.contains("runs on Linux"), Duration.ofMinutes(5));
      peer.awaitReaches("10.0.0.2", PATIENCE);
      try (var pings = peer.startPing("10.0.0.2", PING_INTERVAL);
          var target = guest(hv2, announces, "-incoming", "unix:" + incoming)) {
        Northbound.await("the target: " + target.output(), PATIENCE, () -> Files.exists(incoming));
        Northbound.await(
            "its binding", PATIENCE, () -> northbound.rows(PortBinding.class).size() == 3);
        northbound.awaitInstalled();
        assertTrue(peer.pingAnswered("10.0.0.2", 20, PING_INTERVAL).lossless());

        var pause = hv1.run("python3", "-c", MIGRATE, "" + monitor, "" + incoming).strip();
        peer.awaitReaches("10.0.0.2", PATIENCE);
        hv1.vsctl("del-port", "guest");
        assertTrue(peer.pingAnswered("10.0.0.2", 100, PING_INTERVAL).lossless());
        var result = pings.stop();
        int lost = result.lost();
        System.out.println(pause + ", lost " + lost + " of " + result.sent() + " pings");
        assertTrue(lost <= Duration.ofSeconds(2).dividedBy(PING_INTERVAL), lost + " pings lost");
      }
      Northbound.await("no problem", PATIENCE, () -> northbound.problems().isEmpty());
    } finally {
      List.of(hv1, hv2).forEach(host -> host.vsctl("--if-exists", "del-port", "guest"));
    }
  }

  private static RunningProgram order(Vm from, String command) {
    return from.start("bash", "-c", ORDER, command);
  }

  private static RunningProgram guest(Host host, boolean announces, String option, String value) {
    var system =
        Path.of("../.run/emulated", System.getenv().getOrDefault("LAB_DEBIAN", "12"))
            .toAbsolutePath();
    var qemu =
        host.start("sh", "-c", GUEST, system.toString(), announces ? "on" : "off", option, value);
    Northbound.await("the tap device", PATIENCE, () -> host.run("ip", "link").contains("guest:"));
    host.run("ip", "link", "set", "guest", "up");
    host.vsctl("wait-until", "Bridge", "br-int");
    host.vsctl(
        "add-port",
        "br-int",
        "guest",
        "--",
        "set",
        "Interface",
        "guest",
        "external_ids:iface-id=p2");
    return qemu;
  }
}
