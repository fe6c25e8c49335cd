package io.heddle.feature.virtual;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketSender;
import io.heddle.framework.topology.Addressing;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Store;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Makes up for announcements that no controller has seen. When a host connects, its VMs are asked
 * for the shared addresses that they may have taken over. A reply counts as an announcement.
 */
final class ParentQuestions implements AutoCloseable {
  private static final Address MAC = Address.mac(Addressing.CONTROLLER_MAC);

  /** The link-local address that follows from {@link #MAC}. */
  private static final String LINK_LOCAL = "fe80::cfd:68ff:fe65:616c";

  /** A VM that can have an address, but does not by the rows. */
  private record Parent(UUID chassis, int datapath, int port, Address ip) {}

  /** By virtual port. */
  private final LiveQuery<UUID, List<Parent>> parents =
      new LiveQuery<>(
          "virtual addresses",
          Domain.rows(LogicalSwitchPort.class, VirtualPort::is),
          ParentQuestions::of);

  /** The questions that remain, by chassis. Used only on the loop. */
  private final Map<UUID, Integer> remaining = new HashMap<>();

  private final PacketSender switches;
  private final Loop loop;
  private final Alarm alarm;
  private final Store.Subscription commits;

  ParentQuestions(
      Store store, Problems problems, PacketSender switches, Scheduler scheduler, Loop loop) {
    this.switches = switches;
    this.loop = loop;
    this.alarm = new Alarm(loop, scheduler::nanos, VirtualLimits.PAUSE, this::ask);
    this.commits = parents.subscribe(store, problems, Runnable::run, (after, changes) -> {});
  }

  private static Optional<List<Parent>> of(UUID uuid, Reads rows) {
    var port = rows.get(LogicalSwitchPort.class, uuid).orElseThrow();
    int datapath = rows.require(LogicalSwitch.class, port.getLogicalSwitch()).getTunnelKey();
    return VirtualPort.address(port)
        .map(
            ip ->
                VirtualPort.parents(port).stream()
                    .distinct()
                    .filter(name -> !name.equals(port.getVirtualParent()))
                    .flatMap(name -> VirtualPort.parent(port, name, rows).stream())
                    .flatMap(row -> bound(row.as(LogicalSwitchPort.class), datapath, ip, rows))
                    .toList());
  }

  private static Stream<Parent> bound(LogicalSwitchPort vm, int datapath, Address ip, Reads rows) {
    return PortClaims.of(vm, rows).chassis().stream()
        .map(chassis -> new Parent(chassis, datapath, vm.getTunnelKey(), ip));
  }

  /** Asks the VMs of a chassis. Any thread may call this. */
  void begin(UUID chassis) {
    if (!parents.answers().isEmpty()) {
      loop.execute(
          () -> {
            remaining.put(chassis, VirtualLimits.QUESTIONS);
            alarm.soon();
          });
    }
  }

  private void ask() {
    parents.answers().values().stream()
        .flatMap(List::stream)
        .filter(parent -> remaining.containsKey(parent.chassis()))
        .forEach(parent -> switches.inject(parent.chassis(), question(parent)));
    remaining.replaceAll((chassis, count) -> count - 1);
    remaining.values().removeIf(count -> count == 0);
    if (!remaining.isEmpty()) {
      alarm.soon();
    }
  }

  private static Injection question(Parent to) {
    var registers =
        Map.of(
            Field.DATAPATH, Bits.of(to.datapath()),
            Field.OUTPORT, Bits.of(to.port()),
            Field.FLAGS, Flag.EXEMPT.bit());
    return new Injection(Packet.parse(frame(to.ip())), registers, Stage.AFTER_LOOKUP);
  }

  /** An ARP probe (RFC 5227), or a neighbour solicitation. */
  private static String frame(Address ip) {
    if (ip.isIpv4()) {
      return "eth %s > broadcast arp request who-has %s tell 0.0.0.0".formatted(MAC, ip.toString());
    }
    // The group of all nodes with these last 24 bits (RFC 4291 section 2.7.1).
    long last = ip.low() & 0xff_ffff;
    var group = Address.mac(0x3333_ff00_0000L | last);
    return "eth %s > %s ip6 %s > ff02::1:ff%02x:%04x icmp solicit %s"
        .formatted(MAC, group, LINK_LOCAL, last >> 16, last & 0xffff, ip.toString());
  }

  @Override
  public void close() {
    commits.close();
    alarm.end();
  }
}
