package io.heddle.feature.multicast;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.EgressTables.DeliverBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.model.net.Address;
import java.util.Optional;
import java.util.UUID;

/**
 * The ports of a switch that get certain multicast packets.
 *
 * @param outport {@link ReservedPorts#MEMBERS} or {@link ReservedPorts#REPORTS}
 * @param group the packets' destination; empty for all groups without an audience of their own
 */
record Audience(UUID logicalSwitch, int outport, Optional<Address> group) {
  /** An audience on one chassis. */
  record Part(Audience audience, UUID chassis) {}

  static Audience ofGroup(UUID logicalSwitch, Address group) {
    return new Audience(logicalSwitch, ReservedPorts.MEMBERS, Optional.of(group));
  }

  /** Ports that get the packets of all groups. */
  static Audience ofAllGroups(UUID logicalSwitch) {
    return new Audience(logicalSwitch, ReservedPorts.MEMBERS, Optional.empty());
  }

  static Audience ofReports(UUID logicalSwitch) {
    return new Audience(logicalSwitch, ReservedPorts.REPORTS, Optional.empty());
  }

  /** The audience that the address of a membership's row names; empty if it is not valid. */
  static Optional<Audience> ofMembership(String address, UUID logicalSwitch) {
    return address.equals(Groups.QUERIERS)
        ? Optional.of(ofReports(logicalSwitch))
        : Groups.read(address).map(group -> ofGroup(logicalSwitch, group));
  }

  /** The ports that belong to this audience by their options, whatever group it is for. */
  Audience always() {
    return new Audience(logicalSwitch, outport, Optional.empty());
  }

  Priority priority() {
    return group.isPresent() ? DeliverBands.GROUPS : DeliverBands.ALL_GROUPS;
  }

  Match packets(Reads network) {
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    var all = Match.of(Field.DATAPATH, datapath).and(Field.OUTPORT, outport);
    return group.map(ip -> all.andDestination(ip)).orElse(all);
  }
}
