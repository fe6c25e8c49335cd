package io.heddle.ovsdb.host;

import io.heddle.model.host.Encryption;
import io.heddle.model.host.MirrorTunnel;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Mirror;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the ports by which one host sends the copies of mirrors to other machines, one for each
 * mirror of type "gre" or "erspan" whose packets can pass the host: those with ports that the host
 * has, and all with ports that lead to routers or other switches.
 *
 * @param unsettled ports that Open vSwitch has not created; a problem only if that lasts
 */
record MirrorTunnels(List<HostEdit> edits, List<String> unsettled) {
  private static final String MARK_VALUE = "mirror";
  private static final Set<String> LINKS = Set.of("router", "switch");

  private record End(String name, MirrorTunnel tunnel) implements MarkedPorts.Wanted {
    @Override
    public boolean is(Interface row) {
      return row.type().equals(tunnel.type())
          && row.options().equals(tunnel.options())
          && row.externalIds().equals(ids());
    }

    @Override
    public RowValues columns() {
      return RowValues.of()
          .with("type", tunnel.type())
          .with("options", tunnel.options())
          .with("external_ids", ids());
    }

    private Map<String, String> ids() {
      return Map.of(MirrorInterfaces.ID, name);
    }
  }

  /** Whether hosts that have no interface of the row may need other ports after a change. */
  static boolean concernsAllHosts(Change change) {
    if (change.kind().type().equals(LogicalSwitchPort.class)) {
      return !change
          .before()
          .map(MirrorTunnels::ofLink)
          .orElse(List.of())
          .equals(change.after().map(MirrorTunnels::ofLink).orElse(List.of()));
    }
    return change.kind().type().equals(Mirror.class);
  }

  private static List<String> ofLink(Row row) {
    var port = row.as(LogicalSwitchPort.class);
    return LINKS.contains(port.getType()) ? port.getMirrorRulesList() : List.of();
  }

  /** Returns the mirrors of the port of a binding, and of the containers behind it. */
  static Set<String> mirrors(PortBinding binding, Snapshot snapshot) {
    return Stream.of("name", "parent_name")
        .flatMap(index -> snapshot.values(LogicalSwitchPort.class, index, binding.getLogicalPort()))
        .flatMap(port -> port.getMirrorRulesList().stream())
        .collect(Collectors.toSet());
  }

  /**
   * @param here the mirrors of the ports whose interfaces the host has
   */
  static MirrorTunnels of(Set<String> here, HostState host, Bridge bridge, Snapshot snapshot) {
    var unsettled = new ArrayList<String>();
    var edits =
        MarkedPorts.edits(
            MARK_VALUE,
            wanted(here, snapshot),
            host,
            bridge,
            (end, row) -> {
              if (row.ofport().isEmpty()) {
                unsettled.add(unsettled(end, row));
              }
            });
    return new MirrorTunnels(edits, List.copyOf(unsettled));
  }

  private static String unsettled(End end, Interface row) {
    return "the "
        + end.tunnel().type()
        + " tunnel "
        + row.name()
        + " for a mirror does not come up"
        + (row.error().isEmpty() ? "" : ": Open vSwitch reports " + HostText.quote(row.error()))
        + "; see the log of ovs-vswitchd";
  }

  /** The ports that the host should have, by name. */
  private static Map<String, End> wanted(Set<String> here, Snapshot snapshot) {
    var wanted = new TreeMap<String, End>();
    if (Encryption.isRequired(snapshot)) {
      return wanted;
    }
    for (var row : snapshot.rows(Mirror.class).values()) {
      var mirror = row.as(Mirror.class);
      MirrorTunnel.of(mirror)
          .filter(tunnel -> here.contains(row.uuid().toString()) || ofLinks(row.uuid(), snapshot))
          .map(tunnel -> new End(MirrorTunnel.name(mirror), tunnel))
          .ifPresent(end -> wanted.put(end.name(), end));
    }
    return wanted;
  }

  private static boolean ofLinks(UUID mirror, Snapshot snapshot) {
    return snapshot
        .values(LogicalSwitchPort.class, "mirror_rules", mirror.toString())
        .anyMatch(port -> LINKS.contains(port.getType()));
  }
}
