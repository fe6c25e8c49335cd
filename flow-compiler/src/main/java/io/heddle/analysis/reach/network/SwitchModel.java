package io.heddle.analysis.reach.network;

import com.google.common.base.Splitter;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.ra.RouterAdvertisement;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A switch without its VMs.
 *
 * @param links its working links to routers, by name
 * @param uplinks its enabled {@code localnet} ports
 * @param patches its links to other switches
 * @param shared its ports to physical networks that other switches are in too
 * @param zonedLinks whether it tracks connections at a link
 * @param tracksAll whether it tracks the packets of stateless ACLs too
 * @param resolves whether it answers DNS queries
 * @param faultyLimit a QoS rule that may drop packets because its match is not valid
 */
public record SwitchModel(
    List<Link> links,
    List<PortClass> uplinks,
    List<PortClass> patches,
    List<PortClass> shared,
    ServiceRewrites services,
    boolean balances,
    boolean zonedLinks,
    boolean tracksAll,
    boolean resolves,
    Optional<UUID> faultyLimit) {
  /**
   * @param clear whether no other port of the switch has one of its addresses
   */
  public record Link(PortClass port, RouterPort router, boolean clear) {
    /** The networks for which the router answers ARP and neighbour discovery (arp_proxy). */
    List<Prefix> proxied(Reads network) {
      var text =
          network
              .get(LogicalSwitchPort.class, port.port(network))
              .orElseThrow()
              .getOptionsOrDefault("arp_proxy", "");
      return Splitter.onPattern("\\s+")
          .omitEmptyStrings()
          .splitToStream(text)
          .flatMap(word -> Prefix.parse(word).stream())
          .map(Packets::subnet)
          .toList();
    }

    List<Prefix> networks() {
      return router.networks().stream().map(Packets::subnet).toList();
    }
  }

  public static SwitchModel of(PortClass port, Reads network) {
    return network.ask(new Of(port.logicalSwitch()));
  }

  public record Of(UUID logicalSwitch) implements Query<SwitchModel> {
    @Override
    public SwitchModel answer(Reads network) {
      var row = network.row(LogicalSwitch.class, logicalSwitch).orElseThrow();
      var links = new ArrayList<Link>();
      var uplinks = new ArrayList<PortClass>();
      var patches = new ArrayList<PortClass>();
      var shared = new ArrayList<PortClass>();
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
        if (ports.type() == PortClass.Type.PATCH) {
          patches.add(ports);
        } else if (ports.type().isOutside() && network.ask(new PhysicalSegment.IsShared(ports))) {
          shared.add(ports);
        }
      }
      var services = ServiceRewrites.of(row);
      boolean balances = network.ask(new ServiceRewrites.Exist(services));
      var config = row.as(LogicalSwitch.class);
      return new SwitchModel(
          links,
          uplinks,
          patches,
          shared,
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

  /** The advertisements of the routers in a switch. */
  record Advertised(UUID logicalSwitch) implements Query<Map<Link, RouterAdvertisement>> {
    @Override
    public Map<Link, RouterAdvertisement> answer(Reads network) {
      var all = new LinkedHashMap<Link, RouterAdvertisement>();
      for (var link : network.ask(new Of(logicalSwitch)).links()) {
        var row = network.get(LogicalRouterPort.class, link.router().uuid()).orElseThrow();
        RouterAdvertisement.of(row, (field, fault) -> {}).ifPresent(one -> all.put(link, one));
      }
      return all;
    }
  }

  /** The prefixes in which the VMs of a switch make their own addresses. */
  record Autonomous(UUID logicalSwitch) implements Query<List<Prefix>> {
    @Override
    public List<Prefix> answer(Reads network) {
      return network.ask(new Advertised(logicalSwitch)).values().stream()
          .flatMap(one -> one.autonomous().stream())
          .map(Packets::subnet)
          .distinct()
          .toList();
    }
  }

  /** Whether packets from a router may go anywhere but to the ports of the switch. */
  public record LeadsOn(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var model = network.ask(new Of(logicalSwitch));
      return model.links().size() > 1
          || !model.patches().isEmpty()
          || !model.shared().isEmpty()
          || model.balancesAgain();
    }
  }

  /** Whether services also apply to frames that come from routers or from other hosts. */
  boolean balancesAgain() {
    return balances && (zonedLinks || !uplinks.isEmpty());
  }
}
