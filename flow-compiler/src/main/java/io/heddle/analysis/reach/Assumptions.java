package io.heddle.analysis.reach;

import com.google.common.collect.Sets;
import io.heddle.analysis.reach.network.HostRoutes;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PhysicalSegment;
import io.heddle.analysis.reach.network.SwitchModel;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.PortVlans;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.v1.Chassis;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** What a claim that holds takes for granted, because no row shows it. */
record Assumptions(Claim claim) implements Query<List<String>> {
  @Override
  public List<String> answer(Reads network) {
    return claim.always() ? ofConversations(network) : ofIsolation(network);
  }

  private List<String> ofIsolation(Reads network) {
    var all = new ArrayList<String>();
    if (leadsOut(claim.from(), network) && leadsOut(claim.to(), network)) {
      all.add("no machine outside forwards the packets");
      if (network.ask(new SeveralNetworks())) {
        all.add("physical networks with different names share no bridge or cable");
      }
    }
    if (Stream.of(claim.from(), claim.to())
        .flatMap(end -> end.switches(network).stream())
        .anyMatch(in -> network.ask(new HasParents(in)))) {
      all.add("VMs do not use the VLAN tags of their containers");
    }
    if (Stream.of(claim.from(), claim.to())
        .anyMatch(end -> end instanceof Party.Pods && end.switches(network).isEmpty())) {
      all.add("the namespace and the labels are right, although no pod has them");
    }
    if (claim.relay() == Claim.Relay.SENDER) {
      all.add("nodes keep the source addresses of clients");
    }
    if (!claim.forges()) {
      all.add("senders use only their own addresses");
    }
    if (claim.to().switches(network).stream()
        .anyMatch(in -> network.ask(new PortVlans.Passes(in)))) {
      all.add("frames have at most one VLAN tag");
    }
    return all;
  }

  private record SeveralNetworks() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return new Party.Outside()
              .parts(network).stream()
                  .map(part -> PhysicalSegment.of(part.of(), network).name())
                  .distinct()
                  .count()
          > 1;
    }
  }

  /** Whether a VM of a switch carries the frames of containers. */
  private record HasParents(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network
          .values(LogicalSwitchPort.class, "logical_switch", logicalSwitch.toString())
          .anyMatch(
              port ->
                  !network.index(LogicalSwitchPort.class, "parent_name", port.getName()).isEmpty());
    }
  }

  private static boolean leadsOut(Party end, Reads network) {
    return !(end instanceof Party.Outside) && Walk.areLinked(end, new Party.Outside(), network);
  }

  private List<String> ofConversations(Reads network) {
    var all =
        new ArrayList<>(
            List.of(
                "hosts and gateways work",
                "the MTU suffices",
                "VMs use the addresses in their rows"));
    var switches = Sets.union(claim.from().switches(network), claim.to().switches(network));
    if (switches.stream().anyMatch(in -> network.ask(new HostRoutes.Guessed(in)))) {
      all.add(
          "VMs without DHCP or router advertisements have the subnet and the gateway of their switch's router");
    }
    if (switches.stream().anyMatch(in -> network.ask(new SwitchModel.Of(in)).resolves())) {
      all.add("DNS queries are for names that no switch answers itself");
    }
    if (network.ask(new LimitedLookUps())) {
      all.add("no path needs too many connection look-ups on a host with the userspace datapath");
    }
    if (claim.relay() == Claim.Relay.RECEIVER) {
      all.add("nodes forward the packets of pods");
    } else if (!Obligations.outside(claim.from(), network).isEmpty()
        || !Obligations.outside(claim.to(), network).isEmpty()) {
      all.add("the physical network routes its own subnets and those that BGP announces");
    }
    return all;
  }

  /**
   * Whether translations may exceed {@link io.heddle.framework.pipeline.Bounds#RECIRCULATIONS} on
   * some host.
   */
  private record LimitedLookUps() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !(network.all(Nat.class).isEmpty() && network.all(LoadBalancer.class).isEmpty())
          && network.all(Chassis.class).stream()
              .anyMatch(host -> UserspaceDatapath.isUsedBy(host, network));
    }
  }
}
