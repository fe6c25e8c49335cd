package io.heddle.feature.provider;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.LocalRouting;
import io.heddle.feature.gateway.Passages;
import io.heddle.feature.gateway.SharedPorts;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RoutingTables.LocateNetworkBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.BridgeMappings;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Connects switches with physical networks, by ports of type localnet. Each chassis whose
 * ovn-bridge-mappings contain the network is connected by itself: it sends frames for other chassis
 * into the physical network instead of a tunnel, and receives those for its own ports from there.
 *
 * <p>All connected chassis receive the broadcasts of the physical network. So none answers an ARP
 * request from there for a VM; the VM does.
 */
public final class ProviderNetworks implements Feature {
  private static final String NO_NETWORK =
      "options:network_name is missing; set it to a network of ovn-bridge-mappings";

  private static final String NO_TAG_TYPE =
      "options:ethtype is neither 802.1q nor 802.1ad, so it is 802.1q; set one of them";

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Uplinks.UPLINKS), ProviderNetworks::emit),
        Rule.forEach(Domain.keys(Uplinks.NETWORK_PORTS), ProviderNetworks::report),
        Rule.forEach(new Domain.Once(), (once, network, out) -> reportWires(network, out)));
  }

  private static void emit(Site site, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(site.chassis());
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    int datapath = network.ask(new DatapathKey(site.logicalSwitch()));
    var here = Match.of(Field.DATAPATH, datapath);
    var entering =
        new ArrayList<Action>(
            List.of(
                Action.ctClear(),
                load(Field.DATAPATH, datapath),
                load(Field.INPORT, uplink.key())));
    entering.addAll(Mirroring.sent(network.ask(new PortOf(uplink.port())).orElseThrow(), network));
    out.flow(
        layer,
        Flow.of(
                Table.PHYSICAL_IN,
                PhysicalInBands.INTERFACES,
                Match.of(Field.IN_PORT, uplink.ofport()),
                entering)
            .then(Stage.SWITCH_ADMISSION));
    boolean filtered = Need.LEAVING.in(site.logicalSwitch(), network);
    out.flow(
        layer,
        SharedPorts.exit(
            filtered ? Table.PORT_OUT : Table.PHYSICAL_OUT,
            here.and(Field.OUTPORT, uplink.key()),
            Mirroring.output(uplink, network),
            site,
            network));
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_NEIGHBOURS,
                ReplyBands.UNANSWERED,
                here.and(Field.INPORT, uplink.key()))
            .proceed());
    // For replies to hosts of the network.
    out.flow(
        layer,
        Flow.of(Table.LOCATE, LocateBands.CROSSING, here.and(Field.OUTPORT, uplink.key()))
            .then(Stage.EGRESS));
    // Only gateways look for next hops here, and each finds them by itself.
    out.flow(
        layer,
        Flow.of(Table.LOCATE_NETWORK, LocateNetworkBands.PHYSICAL_NETWORKS, here)
            .then(Stage.CONTROL));
    emitTransmission(site, uplink.key(), here, layer, network, out);
  }

  private static void emitTransmission(
      Site site, int uplink, Match here, Layer layer, Reads network, Emission.Sink out) {
    var own = here.and(Field.CHASSIS, network.ask(new ChassisKey(site.chassis())));
    out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.THIS_CHASSIS, own).proceed());
    // A packet whose next hop another chassis has to find.
    var routed = here.and(Field.OUTPORT, ReservedPorts.NEXTHOP);
    out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.ROUTED, routed).proceed());
    Action toNetwork = load(Field.OUTPORT, uplink);
    var several = here.and(Field.CHASSIS, ReservedPorts.EVERYWHERE);
    out.flow(
        layer, Flow.of(Table.UPLINK, UplinkBands.FLOODS, several, toNetwork).then(Stage.EGRESS));
    var actions = new ArrayList<>(List.of(toNetwork));
    if (Need.SERVICES.in(site.logicalSwitch(), network)
        && !network.ask(new LocalRouting.BesideServices(site.logicalSwitch())).isEmpty()) {
      actions.add(Action.set(Flag.BETWEEN_HOSTS));
    }
    if (!GlobalOptions.isTrue("always_tunnel", false, network)) {
      out.flow(
          layer,
          Flow.of(Table.UPLINK, UplinkBands.PHYSICAL_NETWORK, here, actions).then(Stage.EGRESS));
    }
  }

  private static void report(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var ports =
        network.related(Uplinks.NETWORK_PORTS, logicalSwitch).stream()
            .map(uuid -> network.ask(new PortOf(uuid)).orElseThrow())
            .sorted((a, b) -> Integer.compare(a.key(), b.key()))
            .toList();
    var names = new TreeMap<String, String>();
    for (var port : ports) {
      var row = network.get(LogicalSwitchPort.class, port.uuid()).orElseThrow();
      if (ProviderPort.tagType(row).isEmpty()) {
        out.problem(Impact.DEGRADED, "LogicalSwitchPort", port.name(), NO_TAG_TYPE);
      }
      var name = row.getOptionsOrDefault("network_name", "");
      if (name.isEmpty()) {
        out.problem(Impact.OUTAGE, "LogicalSwitchPort", port.name(), NO_NETWORK);
      } else {
        names.putIfAbsent(name, port.name());
      }
    }
    if (!names.isEmpty()) {
      reportAbsence(logicalSwitch, names, network, out);
    }
    if (ports.size() > 1) {
      reportRivals(logicalSwitch, network, out);
    }
  }

  /**
   * Reports hosts with a part of the switch that none of its ports connects.
   *
   * @param names networks of the switch, each with its port
   */
  private static void reportAbsence(
      UUID logicalSwitch, SortedMap<String, String> names, Reads network, Emission.Sink out) {
    var present = new TreeSet<>(network.related(BoundPorts.CHASSIS_OF, logicalSwitch));
    present.addAll(network.related(Passages.GATEWAYS_OF, logicalSwitch));
    for (var chassis : present) {
      if (network.first(Uplinks.UPLINKS, new Site(logicalSwitch, chassis)).isEmpty()
          && !mapsAny(chassis, names.keySet(), network)) {
        out.problem(
            Impact.OUTAGE,
            "LogicalSwitchPort",
            names.get(names.firstKey()),
            "its switch has ports on "
                + network.ask(new ChassisName(chassis))
                + ", which is not connected to the network "
                + String.join(" or ", names.keySet())
                + "; add it to ovn-bridge-mappings there");
      }
    }
  }

  /** Such a host is about to get its patch port, or has a problem that names the cause. */
  private static boolean mapsAny(UUID chassis, Set<String> names, Reads network) {
    return network
        .get(Chassis.class, chassis)
        .map(row -> BridgeMappings.parse(row.getOtherConfigOrDefault(BridgeMappings.KEY, "")))
        .filter(mappings -> !Collections.disjoint(mappings.bridges().keySet(), names))
        .isPresent();
  }

  /** Reports ports without effect on a host where another one connects the switch already. */
  private static void reportRivals(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var idle = new TreeMap<String, String>();
    for (var chassis : new TreeSet<>(network.related(Uplinks.CONNECTED_CHASSIS, logicalSwitch))) {
      var uplinks = network.related(Uplinks.UPLINKS, new Site(logicalSwitch, chassis));
      var used = network.ask(new PortOf(uplinks.iterator().next().port())).orElseThrow().name();
      uplinks.stream()
          .skip(1)
          .map(uplink -> network.ask(new PortOf(uplink.port())).orElseThrow().name())
          .forEach(
              port ->
                  idle.putIfAbsent(
                      port,
                      "has no effect on "
                          + network.ask(new ChassisName(chassis))
                          + ", where port "
                          + used
                          + " connects the switch; delete it if no other host uses it"));
    }
    idle.forEach((port, fault) -> out.problem("LogicalSwitchPort", port, fault));
  }

  /** Reports ports that should connect a switch on one host, of which there are few. */
  private static void reportWires(Reads network, Emission.Sink out) {
    network.index(LogicalSwitchPort.class, "type", ProviderPort.L2GATEWAY).stream()
        .sorted()
        .flatMap(uuid -> network.get(LogicalSwitchPort.class, uuid).stream())
        .filter(row -> !row.hasEnabled() || row.getEnabled())
        .forEach(
            row ->
                fault(row, network)
                    .ifPresent(why -> out.problem("LogicalSwitchPort", row.getName(), why)));
  }

  private static Optional<String> fault(LogicalSwitchPort wire, Reads network) {
    var name = wire.getOptionsOrDefault("network_name", "");
    var chassis = wire.getOptionsOrDefault("l2gateway-chassis", "");
    if (name.isEmpty()) {
      return Optional.of(NO_NETWORK);
    } else if (chassis.isEmpty()) {
      return Optional.of("options:l2gateway-chassis is missing; set it to the name of a host");
    }
    return network.index(PortBinding.class, "logical_port", wire.getName()).isEmpty()
        ? Optional.of(
            "no host "
                + chassis
                + " is connected to the network "
                + name
                + "; check options:l2gateway-chassis, and ovn-bridge-mappings there")
        : Optional.empty();
  }
}
