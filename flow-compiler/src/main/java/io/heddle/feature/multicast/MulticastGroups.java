package io.heddle.feature.multicast;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.l2.Copies;
import io.heddle.feature.l2.Floods.Quota;
import io.heddle.feature.l2.Floods.Share;
import io.heddle.feature.l2.Floods.ShareOf;
import io.heddle.feature.multicast.Audience.Part;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Delivers multicast packets to the members of their group: once to each chassis that has members,
 * and there to each of them. The destination address identifies the group, also in tunnels. A new
 * member changes one flow on its chassis, and one on the others if it is the first one there.
 */
public final class MulticastGroups implements Feature {
  @Override
  public List<Relation<?, ?>> relations() {
    return Audiences.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Audiences.REPORTED_CHASSIS), MulticastGroups::replicate),
        Rule.forEach(Domain.keys(Audiences.REPORTED_PORTS), MulticastGroups::deliver),
        Rule.forEach(
            Domain.keys(Audiences.CONFIGURED_CHASSIS),
            (audience, network, out) -> {
              if (network.related(Audiences.REPORTED_CHASSIS, audience).isEmpty()) {
                replicate(audience, network, out);
              }
            }),
        Rule.forEach(
            Domain.keys(Audiences.CONFIGURED_PORTS),
            (part, network, out) -> {
              if (network.related(Audiences.REPORTED_PORTS, part).isEmpty()) {
                deliver(part, network, out);
              }
            }));
  }

  private static void replicate(Audience audience, Reads network, Emission.Sink out) {
    var quota = share(audience, Share::groupChassis, network);
    int most = quota.most();
    var chassis = Audiences.chassisOf(audience, network);
    if (chassis.size() > most) {
      report(audience, most + " of " + chassis.size() + " hosts", network, out);
    }
    out.flow(
        Relays.layer(audience.logicalSwitch(), network),
        Flow.of(
            Table.REPLICATE,
            audience.priority(),
            audience.packets(network),
            Copies.each(chassis.stream(), quota, Field.CHASSIS, Stage.TUNNELS)));
  }

  private static void deliver(Part part, Reads network, Emission.Sink out) {
    var audience = part.audience();
    var quota = share(audience, Share::groupPorts, network);
    int most = quota.most();
    var ports = Audiences.portsOf(part, network);
    if (ports.size() > most) {
      var where = " ports on " + network.ask(new ChassisName(part.chassis()));
      report(audience, most + " of " + ports.size() + where, network, out);
    }
    out.flow(
        new Layer.Host(part.chassis()),
        Flow.of(
            Table.DELIVER,
            audience.priority(),
            audience.packets(network),
            Copies.toPorts(audience.logicalSwitch(), ports.stream(), quota, network)));
  }

  /** A packet that routers forward is copied in several switches, which share the limits. */
  private static Quota share(Audience audience, ToIntFunction<Share> limit, Reads network) {
    var whole = network.ask(new ShareOf(audience.logicalSwitch()));
    int switches = Relays.switches(audience.logicalSwitch(), network);
    return Quota.atOnce(Math.max(1, limit.applyAsInt(whole) / switches));
  }

  private static void report(Audience audience, String some, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitch.class, audience.logicalSwitch()).orElseThrow();
    var packets = audience.group().map(Address::toString).orElse("all groups");
    out.problem(
        Impact.DEGRADED,
        "LogicalSwitch",
        row.getName(),
        "multicast for " + packets + " reaches only " + some + ", the limit; divide the switch");
  }
}
