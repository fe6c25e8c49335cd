package io.heddle.it.simulation;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.schema.Schema;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * All that the parts of members derive, as it shows from outside: rows, problems, the databases of
 * hosts, and the packets that hosts get without asking. Members that have followed each change must
 * show the same as new ones, which have read all rows at once.
 */
final class DerivedState {
  /** The kinds of row that a restart changes. */
  private static final Set<String> OF_MEMBERS = Set.of("Controller", "Division", "RoleGeneration");

  private static final int ROUTER_ADVERTISEMENT = 134;
  private static final int BFD = 3784;

  /** The fields that stay the same when a packet is repeated. */
  private static final List<Field> LASTING =
      List.of(
          Field.ETH_SRC,
          Field.ARP_SPA,
          Field.IPV4_SRC,
          Field.IPV4_DST,
          Field.IPV6_SRC,
          Field.IP_PROTO);

  private final SimulatedCluster cluster;
  private final Set<String> packets = new TreeSet<>();

  DerivedState(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster.hosts().forEach(host -> host.bridge().deliverTo(packet -> note(host, packet)));
  }

  private void note(SimulatedHost host, Packet packet) {
    if (packet.get(Field.ETH_DST).equals(Optional.of(Bits.ones(48)))
        || has(packet, Field.TCP_DST, 80)
        || has(packet, Field.UDP_DST, BFD)
        || has(packet, Field.ICMPV6_TYPE, ROUTER_ADVERTISEMENT)) {
      packets.add(
          host.name()
              + " sends "
              + LASTING.stream()
                  .flatMap(field -> packet.get(field).map(value -> field + "=" + value).stream())
                  .toList());
    }
  }

  private static boolean has(Packet packet, Field field, int value) {
    return packet.get(field).equals(Optional.of(Bits.of(value)));
  }

  /** Returns the state, with the packets since the last call. */
  Set<String> take() {
    var state = new TreeSet<>(packets);
    packets.clear();
    for (var kind : Schema.rows().kinds()) {
      if (!OF_MEMBERS.contains(kind.name())) {
        cluster
            .log()
            .newest()
            .rows(kind)
            .values()
            .forEach(row -> state.add(kind + " " + row.name() + " of revision " + row.version()));
      }
    }
    for (var host : cluster.hosts()) {
      state.add(host.name() + " has had " + host.transactions() + " transactions");
    }
    for (var member : cluster.members()) {
      member
          .life()
          .orElseThrow()
          .boards
          .problems()
          .list()
          .forEach(problem -> state.add("" + problem));
    }
    return state;
  }
}
