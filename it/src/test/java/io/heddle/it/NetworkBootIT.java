package io.heddle.it;

import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Machines without an operating system load one from the network. Their firmware (UEFI) asks by
 * DHCP and loads iPXE by TFTP; iPXE asks again and loads a menu by HTTP.
 */
@Timeout(300)
@Tag("long")
class NetworkBootIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(150);

  /** What {@code it/setup test} has unpacked. */
  private static final Path PACKAGES = Path.of("..", ".run", "packages").toAbsolutePath();

  private static final Path FIRMWARE = PACKAGES.resolve("usr/share/OVMF/OVMF_CODE.fd");
  private static final Path VARIABLES = PACKAGES.resolve("usr/share/OVMF/OVMF_VARS.fd");
  private static final Path IPXE = PACKAGES.resolve("usr/lib/ipxe/snponly.efi");
  private static final Path SERVER = Path.of("src/test/resources/boot-server").toAbsolutePath();

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s}
      - {kind: LogicalRouter, name: r}
      - kind: LogicalRouterPort
        name: r-s
        logical_router: r
        mac: "02:00:00:00:00:ff"
        networks: [10.0.0.254/24, "fd00::ff/64"]
        ipv6_ra_configs: {address_mode: dhcpv6_stateful}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      - kind: DhcpOptions
        uuid: 00000000-0000-4000-8000-000000000004
        cidr: 10.0.0.0/24
        options: {server_id: 10.0.0.254, server_mac: "02:00:00:00:00:ff", lease_time: "3600", router: 10.0.0.254,
                  dns_server: 10.0.0.7, domain_name: '"a.org"', next_server: 10.0.0.9,
                  bootfile_name: "http://10.0.0.9/menu", bootfile_name_alt: ipxe.efi}
      - kind: DhcpOptions
        uuid: 00000000-0000-4000-8000-000000000006
        cidr: fd00::/64
        options: {server_id: "02:00:00:00:00:ff", bootfile_name: "http://[fd00::9]/menu",
                  bootfile_name_alt: "tftp://[fd00::9]/ipxe.efi"}
      - kind: LogicalSwitchPort
        name: p1
        logical_switch: s
        addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]
        dhcpv4_options: 00000000-0000-4000-8000-000000000004
        dhcpv6_options: 00000000-0000-4000-8000-000000000006
      - kind: LogicalSwitchPort
        name: p2
        logical_switch: s
        addresses: ["02:00:00:00:00:02 fd00::2"]
        dhcpv6_options: 00000000-0000-4000-8000-000000000006
      - {kind: LogicalSwitchPort, name: p9, logical_switch: s, addresses: ["02:00:00:00:00:09 10.0.0.9 fd00::9"]}
      """;

  /** Starts a machine in the place of a VM, whose eth0 only connects it. */
  private static final String MACHINE =
      """
      ip link set eth0 address 02:00:00:00:01:00
      ip link add machine up type bridge
      ip tuntap add tap0 mode tap
      ip link set eth0 master machine
      ip link set tap0 master machine up
      exec qemu-system-x86_64 -nodefaults -display none -M q35,accel=tcg -cpu max -m 256 -serial stdio \\
        -drive if=pflash,format=raw,readonly=on,file=$0 -drive if=pflash,format=raw,file=$1 \\
        -netdev tap,id=n,ifname=tap0,script=no,downscript=no \\
        -device virtio-net-pci,netdev=n,mac=$2,romfile= -fw_cfg name=opt/org.tianocore/IPv4PXESupport,string=$3
      """;

  @TempDir Path folder;

  private RunningProgram machine(int number, Vm place, String ipv4) throws IOException {
    var variables = Files.copy(VARIABLES, folder.resolve("variables" + number)).toString();
    return place.start("sh", "-ec", MACHINE, "" + FIRMWARE, variables, mac(number), ipv4);
  }

  @Test
  void firmwareAndIpxeGetTheirFiles() throws IOException {
    northbound.commit(NETWORK);
    var server = vm(9, hv2, "10.0.0.9/24,fd00::9/64");
    var first = vm(1, hv1, "-");
    var second = vm(2, hv1, "-");
    northbound.awaitUp("p1", "p2", "p9");
    northbound.awaitInstalled();
    try (var files = server.start(SERVER.toString(), IPXE.toString())) {
      files.await(output -> output.contains("listens"), PATIENCE);
      try (var ipv4 = machine(1, first, "yes");
          var ipv6 = machine(2, second, "no")) {
        await(files, ipv6, "ipxe.efi for fd00::2");
        await(files, ipv4, "ipxe.efi for ::ffff:10.0.0.1");
        await(files, ipv4, "/menu for ::ffff:10.0.0.1");
        await(
            files,
            ipv4,
            "/10.0.0.1,255.255.255.0,10.0.0.254,10.0.0.7,a.org,http%3A//10.0.0.9/menu");
      }
    }
  }

  private static void await(RunningProgram files, RunningProgram machine, String request) {
    try {
      files.await(output -> output.contains(request), PATIENCE);
    } catch (IllegalStateException e) {
      throw new AssertionError(
          "no \"" + request + "\"; the machine's output:\n" + machine.output(), e);
    }
  }
}
