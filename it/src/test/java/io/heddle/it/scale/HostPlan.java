package io.heddle.it.scale;

import com.google.common.collect.Lists;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import io.heddle.northbound.ovsdb.cloud.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a host has before a controller takes it, whether it is real or a {@link StandIn}.
 *
 * @param number from 1
 * @param ports the logical ports of its interfaces, which have the OpenFlow ports from 1 in order
 * @param tunnels whether it has a tunnel address
 */
record HostPlan(int number, List<String> ports, boolean tunnels) {
  private static final int PORTS_AT_ONCE = 200;

  /** Returns all hosts of a network, with the interfaces for so many new ports too. */
  static List<HostPlan> of(Shape shape, int hosts, int newPorts) {
    return of(shape, hosts, newPorts, List.of());
  }

  /** The same, with the interfaces of networks that come later. */
  static List<HostPlan> of(Shape shape, int hosts, int newPorts, List<? extends Shape> later) {
    var ports = shape.ports();
    later.forEach(other -> ports.putAll(other.ports()));
    ports.putAll(shape.newPorts(newPorts));
    return IntStream.rangeClosed(1, hosts)
        .mapToObj(n -> new HostPlan(n, List.copyOf(ports.get(n)), true))
        .toList();
  }

  String name() {
    return "c" + number;
  }

  /** Its address on loopback. */
  String address() {
    return "127.9.%d.%d".formatted(number / 250, number % 250 + 1);
  }

  String datapathId() {
    return "%016x".formatted(0x10000 + number);
  }

  /** Whether it has the bridge br-ex. */
  boolean isGateway() {
    return number <= Shape.GATEWAYS;
  }

  /** The external_ids of its row in table Open_vSwitch. */
  Map<String, String> settings() {
    return Map.of(
        "system-id",
        name(),
        "hostname",
        name(),
        "ovn-encap-type",
        "geneve",
        "ovn-encap-ip",
        tunnels ? address() : "",
        "ovn-bridge-mappings",
        isGateway() ? "phys:br-ex" : "");
  }

  /** Gives a real switch the settings, bridges and interfaces. */
  DummySwitch build(SwitchPool pool) {
    var words = new ArrayList<>(List.of("set", "Open_vSwitch", "."));
    settings().forEach((key, value) -> words.add("external_ids:" + key + "=\"" + value + '"'));
    var bridges =
        "-- add-br br-int -- set Bridge br-int datapath_type=dummy fail_mode=secure"
            + (" other_config:datapath-id=" + datapathId())
            + (isGateway() ? " -- add-br br-ex -- set Bridge br-ex datapath_type=dummy" : "");
    words.addAll(List.of(bridges.split(" ")));
    var host = pool.take();
    host.configure(words.toArray(String[]::new));
    for (var some :
        Lists.partition(IntStream.range(0, ports.size()).boxed().toList(), PORTS_AT_ONCE)) {
      host.configure(some.stream().map(this::plug).collect(Collectors.joining(" ")).split(" "));
    }
    return host;
  }

  private String plug(int index) {
    return "-- add-port br-int %1$s -- set Interface %1$s type=dummy external_ids:iface-id=%1$s ofport_request=%2$d"
        .formatted(ports.get(index), index + 1);
  }
}
