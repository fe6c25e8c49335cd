package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The switches that extend into a VXLAN fabric by EVPN. */
public final class EvpnSwitches {
  /** Switches that have a VNI, valid or not. */
  public static final Domain<UUID> REQUESTING =
      Domain.rows(LogicalSwitch.class, row -> row.containsOtherConfig(EvpnSwitch.VNI));

  /** The switches with a VNI, the oldest first. */
  private static final Relation<Integer, Nodes.Node> CLAIMS =
      Relation.inOrder(
          new Relation<Integer, Nodes.Node>(
              "CLAIMS_OF_VNI",
              REQUESTING,
              (uuid, network) ->
                  EvpnSwitch.of(row(uuid, network)).stream()
                      .map(own -> new Pair<>(own.vni(), network.ask(new Nodes.SwitchNode(uuid))))
                      .toList()));

  /** The settings of each switch that is connected. */
  public static final Relation<UUID, EvpnSwitch> CONNECTED =
      Relation.ofSubjects(
          "EVPN_SWITCHES",
          REQUESTING,
          (uuid, network) ->
              EvpnSwitch.of(row(uuid, network))
                  .filter(own -> obstacle(uuid, network).isEmpty())
                  .stream());

  /** The switches that are connected. */
  public static final Relation<Domain.Once, UUID> ALL =
      Relation.listing("ALL_EVPN_SWITCHES", Domain.keys(CONNECTED));

  static final List<Relation<?, ?>> RELATIONS = List.of(CLAIMS, CONNECTED, ALL);

  private EvpnSwitches() {}

  /** The settings of a switch, if it is connected. */
  public static Optional<EvpnSwitch> of(UUID logicalSwitch, Reads network) {
    return network.related(CONNECTED, logicalSwitch).stream().findFirst();
  }

  /** Why one of {@link #REQUESTING} is not connected, worded for operators. */
  public static Optional<String> obstacle(UUID uuid, Reads network) {
    var row = row(uuid, network);
    var own = EvpnSwitch.of(row);
    if (own.isEmpty()) {
      return EvpnSwitch.fault(row);
    }
    if (GlobalOptions.requireIpsec(network)) {
      return Optional.of(
          "its frames would leave in clear text, which NB_Global.ipsec forbids; remove other_config:"
              + EvpnSwitch.VNI);
    }
    if (!network.related(Uplinks.NETWORK_PORTS, uuid).isEmpty()) {
      return Optional.of("it also has a port of type localnet; remove that port or the VNI");
    }
    return network
        .first(CLAIMS, own.get().vni())
        .filter(first -> !first.uuid().equals(uuid))
        .map(
            first ->
                "switch "
                    + row(first.uuid(), network).getName()
                    + " has the same VNI; set another");
  }

  private static LogicalSwitch row(UUID uuid, Reads network) {
    return network.get(LogicalSwitch.class, uuid).orElseThrow();
  }
}
