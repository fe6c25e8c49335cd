package io.heddle.reach.network;

import com.google.common.collect.HashMultimap;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.topology.Addressing;
import io.heddle.topology.Routing;
import io.heddle.topology.Routing.RouterPort;
import io.heddle.topology.Topology;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A switch without its VMs.
 *
 * @param links its working links to routers, by name
 * @param uplinks its enabled {@code localnet} ports
 * @param unknown the ports behind which frames enter another switch
 * @param zonedLinks whether it tracks connections at a link
 * @param tracksAll whether it tracks the packets of stateless ACLs too
 * @param resolves whether it answers DNS queries
 * @param faultyLimit a QoS rule that may drop packets because its match is not valid
 */
public record SwitchModel(
    List<Link> links,
    List<PortClass> uplinks,
    List<PortClass> unknown,
    ServiceRewrites services,
    boolean balances,
    boolean zonedLinks,
    boolean tracksAll,
    boolean resolves,
    Optional<UUID> faultyLimit) {
  /**
   * @param clear whether no other port of the switch has one of its addresses
   */
  public record Link(PortClass port, RouterPort router, boolean clear) {}

  public static SwitchModel of(PortClass port, Reads network) {
    return network.ask(new Of(port.logicalSwitch()));
  }

  public record Of(UUID logicalSwitch) implements Query<SwitchModel> {
    @Override
    public SwitchModel answer(Reads network) {
      var row = network.row(LogicalSwitch.class, logicalSwitch).orElseThrow();
      var links = new ArrayList<Link>();
      var uplinks = new ArrayList<PortClass>();
      var unknown = new ArrayList<PortClass>();
      boolean zoned = false;
      for (var ports :
          network.related(PortClass.SPECIAL, logicalSwitch).stream()
              .sorted(PortClass.ORDER)
              .toList()) {
        var uuid = ports.port(network);
        var port = network.ask(new Topology.PortOf(uuid)).orElseThrow();
        if (!port.enabled()) {
          continue;
        }
        if (ports.type() == PortClass.Type.LINK) {
          boolean clear =
              !PortEnd.hasRivals(
                  port, network.ask(new Addressing.AddressesOf(uuid)).held(), network);
          network
              .ask(new Routing.RouterPortBehind(uuid))
              .ifPresent(router -> links.add(new Link(ports, router, clear)));
          zoned |=
              network
                  .get(LogicalSwitchPort.class, uuid)
                  .orElseThrow()
                  .getOptionsOrDefault("enable_router_port_acl", "")
                  .equalsIgnoreCase("true");
        } else if (ports.type() == PortClass.Type.UPLINK) {
          uplinks.add(ports);
        }
        if (ports.type() == PortClass.Type.PATCH
            || (ports.type().isOutside()
                && network.ask(new SharedSegments()).contains(segment(uuid, network)))) {
          unknown.add(ports);
        }
      }
      var services = ServiceRewrites.of(row);
      boolean balances = network.ask(new ServiceRewrites.Exist(services));
      var config = row.as(LogicalSwitch.class);
      return new SwitchModel(
          links,
          uplinks,
          unknown,
          services,
          balances,
          zoned,
          balances
              && config
                  .getOtherConfigOrDefault("enable-stateless-acl-with-lb", "")
                  .equalsIgnoreCase("true"),
          config.getDnsRecordsCount() > 0,
          network.index(Qos.class, "switches", logicalSwitch.toString()).stream()
              .filter(
                  uuid ->
                      network
                          .get(Qos.class, uuid)
                          .filter(
                              qos ->
                                  qos.getBandwidthCount() > 0
                                      && MatchSets.fault(qos.getMatch(), network).isPresent())
                          .isPresent())
              .min(Comparator.naturalOrder()));
    }
  }

  /** The physical network and VLAN of a port. */
  private static String segment(UUID port, Reads network) {
    var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
    return row.getTag() + " " + row.getOptionsOrDefault("network_name", "");
  }

  /** The VLANs of physical networks that join several switches. */
  private record SharedSegments() implements Query<Set<String>> {
    @Override
    public Set<String> answer(Reads network) {
      var switches = HashMultimap.<String, UUID>create();
      for (var part : new Party.Outside().parts(network)) {
        switches.put(segment(part.of().port(network), network), part.of().logicalSwitch());
      }
      return switches.keySet().stream()
          .filter(segment -> switches.get(segment).size() > 1)
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  /** Whether packets from a router may go anywhere but to the ports of the switch. */
  public record LeadsOn(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var model = network.ask(new Of(logicalSwitch));
      return model.links().size() > 1 || !model.unknown().isEmpty() || model.balancesAgain();
    }
  }

  /** Whether services also apply to frames that come from routers or from other hosts. */
  boolean balancesAgain() {
    return balances && (zonedLinks || !uplinks.isEmpty());
  }
}
