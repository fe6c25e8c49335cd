package io.heddle.feature.nat;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.model.net.Address;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Rows of the type snat, for topics that depend on the ports of their connections. */
public final class SourceRows {
  private SourceRows() {}

  /**
   * Leaving packets that a row selects.
   *
   * @param priority that of the row in {@link Table#GATEWAY}
   * @param external the address that they get, if the row is of the type snat and keeps free ports.
   *     The next priority is then free too, which it is not for a row with a match
   */
  public record Selected(UUID row, Match packets, Priority priority, Optional<Address> external) {}

  /** Returns the packets of all rows that apply at a gate. */
  public static List<Selected> at(Gate gate, Reads network) {
    var all = new ArrayList<Selected>();
    for (var nat : network.index(Nat.class, "routers", gate.port().router().toString())) {
      var rule = Nats.read(nat, network).rule();
      if (rule.isEmpty()) {
        continue;
      }
      boolean plain =
          !rule.get().ofDestinations()
              && rule.get().ports().isEmpty()
              && network.get(Nat.class, nat).orElseThrow().getMatch().isBlank();
      for (var selected : Selection.at(gate.at(), nat, true, network).selections()) {
        var rivals = network.related(NatKeys.CASES, new NatKeys.Case(gate.at(), true, selected));
        if (rivals.contains(nat) && Nats.firstAt(gate.port(), rivals, network).equals(nat)) {
          var external =
              rule.map(Nats.Rule::external)
                  .filter(any -> plain && selected.effect() == Selection.Effect.TRANSLATE);
          all.add(new Selected(nat, selected.packets(), selected.priority(), external));
        }
      }
    }
    return all;
  }

  /** Whether rows translate an address as a source, and none leads connections to it. */
  public static boolean areOnlyRows(Gate gate, Address ip, Reads network) {
    var address = new RouterAddress(gate.port().router(), ip);
    return network.related(GatewayConnections.TARGETS, address).isEmpty()
        && covering(gate, ip, network)
            .flatMap(nat -> Nats.read(nat, network).rule().stream())
            .max(Comparator.comparingInt(Nats.Rule::length))
            .filter(rule -> !rule.keepsAddress())
            .isPresent();
  }

  /** Whether a gateway stores all connections that external machines open to an address. */
  public static boolean storeInbound(Gate gate, Address ip, Reads network) {
    return covering(gate, ip, network).findAny().isPresent();
  }

  /** Whether it also stores all that the address opens, because it translates them. */
  public static boolean storeAll(Gate gate, Address ip, Reads network) {
    return storeInbound(gate, ip, network)
        && covering(gate, ip, network)
            .noneMatch(
                nat ->
                    Selection.isConditional(network.get(Nat.class, nat).orElseThrow())
                        || Nats.read(nat, network).rule().orElseThrow().keepsAddress());
  }

  /** The rows that translate an address as a source, with connection tracking. */
  private static Stream<UUID> covering(Gate gate, Address ip, Reads network) {
    return network.related(NatKeys.LENGTHS, gate.at()).stream()
        .filter(length -> length <= ip.bits())
        .map(length -> new NatKeys.Inside(gate.at(), ip.network(length), length))
        .flatMap(inside -> network.related(NatKeys.INSIDES, inside).stream());
  }
}
