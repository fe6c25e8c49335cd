package io.heddle.feature.migration;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.flow.Action;
import io.heddle.flow.ArrivalTables.PhysicalInBands;
import io.heddle.flow.Field;
import io.heddle.flow.Flow;
import io.heddle.flow.Match;
import io.heddle.flow.Meter;
import io.heddle.flow.Punt;
import io.heddle.flow.Table;
import io.heddle.model.PortClaims;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.Impact;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Layer;
import io.heddle.punt.PacketIns;
import io.heddle.topology.Topology;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.PortOf;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Moves a port to another host at the moment when its VM begins to run there. During a live
 * migration, both hosts have an interface for the port. Until the VM announces itself at the new
 * one, frames from there are dropped. The controller gets the announcement and moves the port.
 *
 * <p>Without options:activation-strategy, each kind of announcement counts that comes from a MAC
 * address of the port. Neutron leaves it out for VMs with DPDK.
 */
public final class Migrations implements Feature {

  /** The announcements by their names in options:activation-strategy. */
  private static final Map<String, Match> ANNOUNCEMENTS =
      Map.of(
          "rarp", Match.of(Field.ETH_TYPE, 0x8035),
          "garp", Match.of(Field.ETH_TYPE, 0x0806),
          "na",
              Match.of(Field.ETH_TYPE, 0x86dd).and(Field.IP_PROTO, 58).and(Field.ICMPV6_TYPE, 136));

  private static final List<String> ALL = List.of("rarp", "garp", "na");

  @Override
  public List<Relation<?, ?>> exports() {
    return AwaitedPorts.RELATIONS;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(Topology.CONTESTED_PORTS), Migrations::emit));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.ARRIVED), Arrivals::new));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    if (port.carrier().equals(port.name()) && port.requested().chassis().size() > 1) {
      PortClaims.of(port.name(), port.carrier(), port.requested(), network).accepted().stream()
          .skip(1)
          .map(claim -> claim.as(PortBinding.class))
          .filter(claim -> claim.getOfport() != 0)
          .forEach(claim -> emit(claim, port, network, out));
    }
  }

  private static void emit(PortBinding waiting, Port port, Reads network, Emission.Sink out) {
    if (port.requested().announcements().isEmpty()) {
      for (long mac : macs(port, network)) {
        ALL.forEach(
            protocol ->
                emit(ANNOUNCEMENTS.get(protocol).and(Field.ETH_SRC, mac), waiting, port, out));
      }
    }
    for (var protocol : port.requested().announcements()) {
      var announcement = ANNOUNCEMENTS.get(protocol);
      if (announcement == null) {
        out.problem(
            Impact.DEGRADED,
            "LogicalSwitchPort",
            port.name(),
            "options:activation-strategy: %s is not one of rarp, garp, na; set one of them"
                .formatted(protocol));
      } else {
        emit(announcement, waiting, port, out);
      }
    }
  }

  private static List<Long> macs(Port port, Reads network) {
    var row = network.get(LogicalSwitchPort.class, port.uuid()).orElseThrow();
    return PortAddresses.of(row).stream()
        .filter(PortAddresses.Known.class::isInstance)
        .map(known -> ((PortAddresses.Known) known).mac())
        .distinct()
        .toList();
  }

  private static void emit(Match announcement, PortBinding waiting, Port port, Emission.Sink out) {
    int ofport = waiting.getOfport();
    var limit = Meter.ARRIVALS.limit(Meter.share(port.datapath(), port.key()));
    out.flow(
        new Layer.Host(UUID.fromString(waiting.getChassis())),
        Flow.of(
            Table.PHYSICAL_IN,
            PhysicalInBands.INTERFACES,
            announcement.and(Field.IN_PORT, ofport),
            new Action.Punt(Punt.ARRIVED, limit, ofport)));
  }
}
