package io.heddle.northbound.migration.follower;

import io.heddle.model.relation.Datum;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Reports the multicast groups of VMs on Heddle's hosts to OVN, which sends a snooping switch's
 * multicast only to hosts with members. Heddle sends it to all remote chassis anyway.
 */
final class MulticastGroups extends WholeStep {
  private record Group(String address, UUID datapath, UUID chassis) {}

  private final OvnNetwork network;

  MulticastGroups(OvnNetwork network) {
    super(Set.of(OvnNetwork.IGMP_GROUP, OvnNetwork.PORT), Set.of(IgmpGroup.class));
    this.network = network;
  }

  @Override
  void compareAll(Round round) {
    var members = members(round);
    for (var row : network.southbound().rows(OvnNetwork.IGMP_GROUP)) {
      if (isOfHeddle(round, row)) {
        group(row.text("address"), row)
            .map(members::remove)
            .ifPresentOrElse(
                ports -> round.update(row, Map.of("ports", Values.rows(ports))),
                () -> round.delete(row));
      }
    }
    members.forEach((group, ports) -> insert(round, group, ports));
  }

  /** Returns the bindings of the ports in each group. */
  private Map<Group, List<UUID>> members(Round round) {
    var members = new HashMap<Group, List<UUID>>();
    for (var row : round.snapshot().rows(IgmpGroup.class).values()) {
      var joined = row.as(IgmpGroup.class);
      var binding =
          round
              .snapshot()
              .row(LogicalSwitchPort.class, UUID.fromString(joined.getPort()))
              .flatMap(port -> network.binding(port.name()))
              .filter(found -> isOfHeddle(round, found));
      binding
          .flatMap(found -> group(joined.getAddress(), found))
          .map(group -> members.computeIfAbsent(group, g -> new ArrayList<>()))
          .ifPresent(ports -> ports.add(binding.orElseThrow().uuid()));
    }
    return members;
  }

  private boolean isOfHeddle(Round round, DatabaseRow row) {
    return row.reference("chassis")
        .flatMap(network::chassisName)
        .filter(round::isOfHeddle)
        .isPresent();
  }

  private static Optional<Group> group(String address, DatabaseRow row) {
    return row.reference("datapath")
        .map(datapath -> new Group(address, datapath, row.reference("chassis").orElseThrow()));
  }

  private void insert(Round round, Group group, List<UUID> ports) {
    var values = new HashMap<String, Datum>();
    values.put("address", Values.text(group.address()));
    values.put("datapath", Values.row(group.datapath()));
    values.put("chassis", Values.row(group.chassis()));
    values.put("ports", Values.rows(ports));
    // ovn-controller needs the name to change the row after the host has returned to it.
    values.put("chassis_name", Values.text(network.chassisName(group.chassis()).orElseThrow()));
    round.insert(OvnNetwork.IGMP_GROUP, values);
  }
}
