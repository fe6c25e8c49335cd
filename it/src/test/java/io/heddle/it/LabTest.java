package io.heddle.it;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Base of end-to-end tests. They share a running controller and the hosts hv1, hv2 and hv3, with
 * both types of tunnel between them. After each test, its rows, VMs and additional hosts are
 * deleted, so tests need no names of their own.
 */
@ExtendWith(SharedLab.Cleaning.class)
abstract class LabTest {
  final SharedLab shared = SharedLab.get();
  final ControllerProcess controller = shared.controller;
  final Northbound northbound = shared.northbound;
  final Lab lab = shared.lab;
  final Host hv1 = shared.hosts.get(0);
  final Host hv2 = shared.hosts.get(1);
  final Host hv3 = shared.hosts.get(2);

  /**
   * Sets the type of the tunnels between all hosts until the end of the test.
   *
   * @param type "geneve" or "vxlan"
   */
  void encapsulation(String type) {
    shared.encapsulation(Collections.nCopies(shared.hosts.size(), type));
  }

  /**
   * Starts a host that exists until the end of the test.
   *
   * @param options of {@code lab host}, for instance {@code "--encap", "vxlan"}
   */
  Host host(String... options) {
    return shared.another(options);
  }

  /** Runs steps while the controller does nothing, as if its machine hung. */
  void withoutController(Runnable steps) {
    controller.freeze();
    try {
      steps.run();
    } finally {
      controller.thaw();
    }
  }

  /** Waits until a host hears all gateways that it watches. New sessions take some seconds. */
  static void awaitSessions(Host... hosts) {
    for (var host : hosts) {
      Northbound.await(
          "the sessions of " + host.name(),
          Duration.ofSeconds(60),
          () -> {
            var sessions = host.appctl("bfd/show");
            return sessions.contains("heddle-gw")
                && !sessions.contains("Forwarding: false")
                && !sessions.contains("Interval: Approx 1000ms");
          });
    }
  }

  /** Runs ovn-nbctl with these arguments and returns its output. */
  String nbctl(String... words) {
    var database = "--db=tcp:127.0.0.1:" + controller.ports().northbound();
    var line = Stream.concat(Stream.of("ovn-nbctl", database), Stream.of(words)).toList();
    return Command.run(line, Map.of(), Duration.ofSeconds(60)).strip();
  }

  /** Runs heddlectl with the words of a line, and returns its output and errors. */
  String ctl(String line) {
    var out = new StringWriter();
    var words = "--server 127.0.0.1:" + controller.ports().grpc() + " " + line;
    Heddlectl.run(new PrintWriter(out), new PrintWriter(out), words.split(" ", -1));
    return out.toString();
  }

  static String mac(int number) {
    return "02:00:00:00:00:0" + number;
  }

  /**
   * Creates the VM of port pN.
   *
   * @param addresses with prefix lengths, separated by commas; "-" for none
   */
  Vm vm(int number, Host host, String addresses, String... gateways) {
    List<String> options = new ArrayList<>();
    for (var gateway : gateways) {
      options.addAll(List.of("--gateway", gateway));
    }
    return lab.vm(
        "vm" + number, host, "p" + number, mac(number), addresses, options.toArray(String[]::new));
  }

  /** Connects a host with the physical network, which consists of tunnels between its bridges. */
  static void connect(Host host, Host... others) {
    host.vsctl("add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=netdev");
    for (var other : others) {
      host.vsctl(
          "add-port",
          "br-ex",
          "to-" + other.name(),
          "--",
          "set",
          "Interface",
          "to-" + other.name(),
          "type=vxlan",
          "options:key=77",
          "options:dst_port=4799",
          "options:remote_ip=" + tunnelAddress(other));
    }
    host.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=phys:br-ex");
  }

  /** The address of a host's tunnels. */
  static String tunnelAddress(Host host) {
    return host.vsctl("get", "Open_vSwitch", ".", "external_ids:ovn-encap-ip")
        .strip()
        .replace("\"", "");
  }

  /** Creates a machine in the physical network, next to a host that is connected with it. */
  Vm outside(Host host, String addresses, String... gateways) {
    var vm = vm(9, host, addresses, gateways);
    host.vsctl("del-port", "tap-vm9", "--", "add-port", "br-ex", "tap-vm9");
    return vm;
  }

  /**
   * Adds the router's MAC address to the VM, so that its first packet need not wait for neighbour
   * discovery.
   */
  static void introduce(Vm vm, String gateway, String mac) {
    vm.run("ip", "-6", "neighbour", "replace", gateway, "lladdr", mac, "dev", "eth0");
  }
}
