package io.heddle.ovsdb.host;

import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.RowValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Computes the patch ports that connect the integration bridge of one host with the bridges of its
 * physical networks, a pair for each port of type localnet or l2gateway. The end in the physical
 * network's bridge has the VLAN tag. Names and marks are those of OVN, so a host that OVN managed
 * keeps its ports.
 *
 * @param faults networks without a bridge, worded for operators
 */
record ProviderPatches(List<HostEdit> edits, List<String> faults) {
  /** One end of a pair. */
  private record End(
      Bridge bridge,
      String name,
      Map<String, String> marks,
      OptionalInt tag,
      Optional<String> outerTag,
      String peer,
      Map<String, String> externalIds) {
    boolean is(Port port, HostState host) {
      var interfaces = host.interfacesOf(port);
      return interfaces.size() == 1
          && interfaces.get(0).type().equals("patch")
          && interfaces.get(0).options().equals(Map.of("peer", peer));
    }

    /** OVN's ports have no tag, because its flows add it. */
    Optional<HostEdit> retag(Port port) {
      return port.tag().equals(tag) && port.outerTag().equals(outerTag)
          ? Optional.empty()
          : Optional.of(new HostEdit.TagPort(port.uuid(), tag, outerTag));
    }

    HostEdit add() {
      var port = RowValues.of().with("external_ids", marks);
      if (outerTag.isPresent()) {
        port =
            port.with("vlan_mode", "dot1q-tunnel")
                .with("other_config", Map.of("qinq-ethtype", outerTag.get()));
      }
      return new HostEdit.AddPort(
          bridge.uuid(),
          name,
          tag.isPresent() ? port.with("tag", (long) tag.getAsInt()) : port,
          RowValues.of()
              .with("type", "patch")
              .with("options", Map.of("peer", peer))
              .with("external_ids", externalIds));
    }
  }

  static ProviderPatches of(
      Row chassis, JoinRequest request, HostState host, Bridge integration, Snapshot snapshot) {
    var faults = new ArrayList<String>();
    var wanted = new TreeMap<String, End>();
    var mappings = request.bridgeMappings();
    for (var port : ProviderPort.all(snapshot)) {
      var name = mappings.bridge(port.network());
      if (port.isFor(chassis) && name.isPresent()) {
        var bridge = host.bridge(name.get());
        if (bridge.isPresent() && !bridge.get().uuid().equals(integration.uuid())) {
          ends(port, integration, bridge.get()).forEach(end -> wanted.put(end.name(), end));
        } else {
          faults.add(fault(port.network(), name.get(), bridge.isPresent()));
        }
      }
    }
    return new ProviderPatches(edits(host, wanted), faults.stream().distinct().toList());
  }

  private static String fault(String network, String bridge, boolean integration) {
    return "ovn-bridge-mappings connects the network "
        + HostText.quote(network)
        + " with bridge "
        + HostText.quote(bridge)
        + (integration
            ? ", the integration bridge itself; set another"
            : ", which does not exist; create it");
  }

  private static List<End> ends(ProviderPort port, Bridge integration, Bridge provider) {
    var here = "patch-" + integration.name() + "-to-" + port.name();
    var there = "patch-" + port.name() + "-to-" + integration.name();
    var marks = Map.of(port.mark(), port.name());
    return List.of(
        new End(
            integration,
            here,
            marks,
            OptionalInt.empty(),
            Optional.empty(),
            there,
            Map.of("iface-id", port.name())),
        new End(provider, there, marks, port.tag(), port.outerTag(), here, Map.of()));
  }

  private static List<HostEdit> edits(HostState host, Map<String, End> wanted) {
    var edits = new ArrayList<HostEdit>();
    var missing = new TreeMap<>(wanted);
    for (var bridge : host.bridges().values()) {
      for (var port : host.infrastructureOf(bridge)) {
        if (ProviderPort.MARKS.stream().anyMatch(port.externalIds()::containsKey)) {
          var end =
              Optional.ofNullable(missing.get(port.name()))
                  .filter(e -> e.bridge().uuid().equals(bridge.uuid()) && e.is(port, host));
          if (end.isPresent()) {
            missing.remove(port.name());
            end.get().retag(port).ifPresent(edits::add);
            claim(end.get(), host.interfacesOf(port).get(0)).ifPresent(edits::add);
          } else {
            edits.add(new HostEdit.RemovePort(bridge.uuid(), port.uuid()));
          }
        }
      }
    }
    missing.values().forEach(end -> edits.add(end.add()));
    return edits;
  }

  /** Lets the interface claim the logical port, which OVN's patch ports do not do. */
  private static Optional<HostEdit> claim(End end, Interface row) {
    var ids = new HashMap<>(row.externalIds());
    ids.putAll(end.externalIds());
    return ids.equals(row.externalIds())
        ? Optional.empty()
        : Optional.of(
            new HostEdit.SetInterface(row.uuid(), RowValues.of().with("external_ids", ids)));
  }
}
