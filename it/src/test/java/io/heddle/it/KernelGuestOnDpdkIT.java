package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * An emulated Linux guest at a vhost-user port of Open vSwitch with DPDK and userspace TSO. It
 * sends frames of many segments through a security group and a tunnel.
 */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
@Timeout(1200)
class KernelGuestOnDpdkIT extends LabTest {
  private static final int BYTES = 3_000_000;

  private static final String ROWS =
"""
- {kind: LogicalSwitch, name: s}
- {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
- {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
- {kind: Acl, switches: [s], direction: to-lport, priority: 2, action: allow-related, match: "icmp4 || tcp.dst == 22"}
- {kind: Acl, switches: [s], direction: to-lport, priority: 1, action: drop, match: ip}
""";

  /** The system of emulated hosts, which runs the commands that it gets at port 22. */
  private static final String GUEST =
"""
exec qemu-system-x86_64 -nodefaults -no-reboot -display none -cpu max -m 512 \\
  -M pc,accel=tcg,memory-backend=ram -object memory-backend-memfd,id=ram,size=512M,share=on \\
  -chardev "socket,id=c,path=$1,server=on" -netdev vhost-user,id=n,chardev=c,vhostforce=on \\
  -device virtio-net-pci,netdev=n,mac=02:00:00:00:00:02,vectors=0 -serial stdio -kernel "$0/vmlinuz" -initrd "$0/initrd" \\
  -append 'console=ttyS0 quiet panic=-1 no_timer_check nosoftlockup mitigations=off management=10.0.0.2/24'
""";

  @Test
  void largeSegmentsPassATunnel(@TempDir Path folder) {
    Command.run(List.of(lab.program("emulated/prepare")), Map.of(), Duration.ofMinutes(10));
    Command.run(List.of(lab.program("prepare-dpdk")), Map.of(), Duration.ofMinutes(10));
    var host = host("--dpdk");
    northbound.commit(ROWS);
    var client = vm(1, hv1, "10.0.0.1/24");
    var socket = folder.resolve("vhost").toString();
    var system =
        Path.of("../.run/emulated", System.getenv().getOrDefault("LAB_DEBIAN", "12"))
            .toAbsolutePath();
    try (var guest = host.start("sh", "-c", GUEST, system.toString(), socket)) {
      host.vsctl("wait-until", "Bridge", "br-int");
      host.vsctl(
          "add-port",
          "br-int",
          "vhost",
          "--",
          "set",
          "Interface",
          "vhost",
          "type=dpdkvhostuserclient",
          "options:vhost-server-path=" + socket,
          "external_ids:iface-id=p2");
      northbound.awaitUp("p1", "p2");
      guest.await(output -> output.contains("runs on Linux"), TrafficNetwork.PATIENCE);
      client.awaitReaches("10.0.0.2", TrafficNetwork.PATIENCE);

      var download =
          "exec 3<>/dev/tcp/10.0.0.2/22; echo 'dd if=/dev/zero bs=%d count=1' >&3; timeout 40 tr -dc '\\0' <&3 | wc -c";
      assertEquals("" + BYTES, client.run("bash", "-c", download.formatted(BYTES)).strip());
      var counted =
          Pattern.compile("rx pkts=(\\d+)")
              .matcher(host.ofctl("dump-ports", "br-int", "vhost"))
              .results()
              .findFirst()
              .orElseThrow();
      assertTrue(
          Integer.parseInt(counted.group(1)) < BYTES / 3_000,
          "the guest uses TSO: " + counted.group());
    }
  }
}
