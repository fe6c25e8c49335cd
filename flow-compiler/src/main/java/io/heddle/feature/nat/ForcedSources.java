package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.l3.RouterZones;
import io.heddle.feature.nat.HeldAddress.Reason;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RouterInTables.RouterTranslatedBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterName;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Translates the source of packets whose destination a router has translated, to an address of that
 * router. So the replies return to it, although other routers lead outside as well. Only routers
 * that are on one chassis do this (ovn-nb(5), Logical_Router, {@code dnat_force_snat_ip}).
 */
final class ForcedSources {
  private static final String OPTION = "dnat_force_snat_ip";

  private static final Bits TRANSLATED =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.DESTINATION_TRANSLATED.bit());

  private static final Bits REPLY = Bits.of(ConnectionState.REPLY.bit());

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(
              Domain.rows(
                  LogicalRouter.class,
                  row -> row.containsOptions(OPTION) || row.containsOptions(RouterZones.OPTION)),
              ForcedSources::emit));

  private ForcedSources() {}

  private static void emit(UUID router, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouter.class, router).orElseThrow();
    var zone = row.getOptionsOrDefault(RouterZones.OPTION, "");
    if (!zone.isBlank() && RouterZones.requested(row).isEmpty()) {
      report(
          router, RouterZones.OPTION + " is ignored; set a number from 0 to 65535", network, out);
    }
    var text = row.getOptionsOrDefault(OPTION, "");
    if (text.isBlank()) {
      return;
    }
    var addresses = SourceAddresses.of(text);
    if (!addresses.valid()) {
      report(
          router,
          OPTION + " is not one IPv4 address, one IPv6 address or both; set such addresses",
          network,
          out);
    } else if (GatewayChoice.ofRouter(router, network).isEmpty()) {
      report(
          router,
          OPTION + " has no effect without options:chassis; set both or none",
          network,
          out);
    } else {
      var gates = Gate.all(router, network);
      for (var ip : addresses.all()) {
        gates.forEach(gate -> emitLeaving(gate, ip, out));
        gates.stream().findFirst().ifPresent(gate -> emitRouter(gate, ip, out));
        emitHolder(router, ip, gates, network, out);
      }
    }
  }

  private static void report(UUID router, String fault, Reads network, Emission.Sink out) {
    out.problem(
        Impact.DEGRADED, "LogicalRouter", network.ask(new RouterName(router)), "options:" + fault);
  }

  private static void emitLeaving(Gate gate, Address ip, Emission.Sink out) {
    var actions = new ArrayList<Action>(List.of(clear(Flag.FORCED), set(Flag.TRANSLATES)));
    actions.addAll(gate.translate(Translation.source(ip), Table.TRANSLATED));
    out.flow(
        gate.layer(),
        Flow.of(
            Table.GATEWAY,
            GatewayBands.FORCED_SOURCES,
            Family.of(ip).of(gate.leaving()).and(Flag.FORCED, true),
            actions));
    if (gate.userspace()) {
      var itself = gate.leaving().andSource(ip).and(Flag.FORCED, true);
      out.flow(
          gate.layer(),
          Flow.of(Table.GATEWAY, GatewayBands.FORCED_SOURCES.plus(1), itself, clear(Flag.FORCED))
              .proceed());
    }
  }

  private static void emitRouter(Gate gate, Address ip, Emission.Sink out) {
    var router = Match.of(Field.DATAPATH, gate.port().datapath());
    var translated = Family.of(ip).of(router).and(Field.CT_STATE, TRANSLATED, TRANSLATED.or(REPLY));
    out.flow(
        gate.layer(),
        Flow.of(
                Table.ROUTER_IN_TRANSLATED,
                RouterTranslatedBands.FORCED_SOURCES,
                translated,
                set(Flag.FORCED))
            .proceed());
    out.flow(
        gate.layer(),
        Flow.of(
            Table.ROUTER_IN_NAT,
            RouterNatBands.FORCED_SOURCES,
            router.andDestination(ip),
            gate.existing(Table.ROUTER_IN_LOCAL)));
  }

  /** The router has the address in the network that contains it. */
  private static void emitHolder(
      UUID router, Address ip, List<Gate> gates, Reads network, Emission.Sink out) {
    var towards = network.ask(new PortTowards(router, ip));
    gates.stream()
        .filter(gate -> towards.equals(Optional.of(gate.port().uuid())))
        .filter(gate -> gate.inSwitch().isPresent())
        .findFirst()
        .ifPresent(
            gate -> {
              if (!HeldAddress.isGranted(gate.port().uuid(), ip, network)) {
                HeldAddress.refuse(gate.port().uuid(), ip, OPTION, 2, network, out);
                return;
              }
              if (network
                  .related(NatKeys.HOLDERS, new SwitchAddress(gate.attached().logicalSwitch(), ip))
                  .stream()
                  .anyMatch(port -> HeldAddress.isGranted(port, ip, network))) {
                return;
              }
              var holder =
                  new HeldAddress(
                      ip, gate.port().mac(), router, gate.attached(), Reason.TRANSLATION);
              holder.emit(Optional.empty(), network, out);
            });
  }
}
