package io.heddle.feature.multicast;

import io.heddle.engine.Reads;
import io.heddle.feature.l2.Copies;
import io.heddle.feature.l2.Floods;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.PortOf;
import java.util.List;
import java.util.UUID;

/**
 * Multicast for ports of type "localport", of which each chassis has an interface of its own. If
 * the port joins a group on any chassis, it gets the group's packets on all, but only those that
 * VMs of the same chassis send.
 */
final class LocalMembers {

  private LocalMembers() {}

  /** Copies for the members among these ports. */
  static List<Action> copies(Audience audience, Reads network) {
    var ports = network.related(Audiences.LOCAL_PORTS, audience).stream();
    return Copies.each(ports, Floods.Quota.PLAIN, Field.OUTPORT, Stage.EGRESS);
  }

  static void emit(Audience audience, Reads network, Emission.Sink out) {
    if (audience.group().isEmpty()) {
      // The flow for all packets of this kind contains these copies.
      return;
    }
    NetworkMembers.emitGroup(audience, network, out);
  }

  /** Sends the controller copies of the messages of these ports. */
  static void emitReports(UUID logicalSwitch, Reads network, Emission.Sink out) {
    if (!network.ask(new Audiences.Snoops(logicalSwitch))) {
      return;
    }
    for (var uuid : network.related(Topology.LOCAL_PORTS, logicalSwitch)) {
      var port = network.ask(new PortOf(uuid)).orElseThrow();
      int share = PortShare.withoutZone(port);
      out.flow(
          new Layer.Datapath(logicalSwitch),
          MulticastSnooping.copy(port.datapath(), port.key(), share, logicalSwitch, network));
    }
  }
}
