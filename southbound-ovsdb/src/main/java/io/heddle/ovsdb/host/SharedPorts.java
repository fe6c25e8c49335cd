package io.heddle.ovsdb.host;

import io.heddle.model.host.TunnelPlan;
import io.heddle.model.host.TunnelPlan.Separate;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.net.TunnelUse;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.Operation;
import io.heddle.v1.SharedTunnel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The tunnel ports of one host that lead to all other hosts, one for each protocol: GRE, if the
 * host's settings list it, its other types ({@link TunnelPorts}), and what the whole network should
 * use ({@link TunnelPlan}). A protocol that others still use to reach the host keeps its port.
 *
 * <p>The ports for Geneve and VXLAN of the host's own settings need no {@link SharedTunnel} row.
 * Like the ports that lead to single hosts, they follow from its {@link Encap} rows.
 */
final class SharedPorts {
  static final String MARK_VALUE = "shared-tunnel";

  /** Beginning of the ports' names; the rest is the difference between their number and this. */
  private static final String NAME = "heddle-tun";

  private static final int FIRST = 0xfd00;

  private record Existing(Port port, Interface row) {
    Optional<TunnelProtocol> protocol() {
      return TunnelProtocol.of(row.type(), row.options());
    }

    /** Whether the port works; empty while Open vSwitch has not created it. */
    Optional<Boolean> works(TunnelProtocol protocol) {
      if (row.ofport().isEmpty() && row.error().isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(row.ofport().equals(OptionalInt.of(protocol.ofport())));
    }
  }

  private final Row chassis;
  private final JoinRequest request;
  private final HostState host;
  private final Bridge bridge;
  private final Snapshot snapshot;
  private final TunnelPlan plan;

  private SharedPorts(
      Row chassis, JoinRequest request, HostState host, Bridge bridge, Snapshot snapshot) {
    this.chassis = chassis;
    this.request = request;
    this.host = host;
    this.bridge = bridge;
    this.snapshot = snapshot;
    this.plan = TunnelPlan.of(snapshot);
  }

  /**
   * What is missing on a host.
   *
   * @param unsettled ports that do not work, worded for operators
   * @param working number of working ports
   * @param unused whether the other hosts do not send to one of them yet
   */
  record Comparison(List<HostEdit> edits, List<String> unsettled, int working, boolean unused) {}

  static Comparison compare(
      Row chassis, JoinRequest request, HostState host, Bridge bridge, Snapshot snapshot) {
    return new SharedPorts(chassis, request, host, bridge, snapshot).compare();
  }

  /** Returns the changes to {@link SharedTunnel} rows that are missing in the store. */
  static List<Operation> observe(
      Row chassis, JoinRequest request, HostState host, Bridge bridge, Snapshot snapshot) {
    return new SharedPorts(chassis, request, host, bridge, snapshot).observe();
  }

  private List<Existing> existing() {
    return host.marked(bridge, MARK_VALUE).stream()
        .flatMap(port -> host.interfacesOf(port).stream().map(row -> new Existing(port, row)))
        .toList();
  }

  private boolean isOwn(TunnelProtocol protocol) {
    return request
        .encap()
        .map(e -> protocol.equals(TunnelProtocol.GRE) && e.types().contains(protocol.toString()))
        // Invalid settings leave the last valid ones in force.
        .orElseGet(() -> stored(protocol).filter(SharedTunnel::getOwn).isPresent());
  }

  private Optional<SharedTunnel> stored(TunnelProtocol protocol) {
    return Optional.ofNullable(plan.of(chassis.uuid()).get(protocol));
  }

  /** The protocols that need a port, by its number. */
  private Map<Integer, TunnelProtocol> wanted(List<String> unsettled) {
    var wanted = new TreeMap<Integer, TunnelProtocol>();
    if (plan.encrypted()) {
      return wanted;
    }
    for (var stored : plan.of(chassis.uuid()).entrySet()) {
      if (!plan.valid() || TunnelUse.of(stored.getValue().getUse()).receives()) {
        wanted.put(stored.getKey().ofport(), stored.getKey());
      }
    }
    if (isOwn(TunnelProtocol.GRE)) {
      wanted.put(TunnelProtocol.GRE.ofport(), TunnelProtocol.GRE);
    }
    var need = plan.needsOwn(chassis.uuid());
    for (var protocol : plan.own(chassis.uuid())) {
      if (need == Separate.NEEDED || (need == Separate.KEPT && exists(protocol))) {
        wanted.putIfAbsent(protocol.ofport(), protocol);
      }
    }
    plan.wanted()
        .map(protocol -> wanted.putIfAbsent(protocol.ofport(), protocol))
        .filter(other -> !plan.isWanted(other))
        .ifPresent(
            other ->
                unsettled.add(
                    "it cannot have tunnels for "
                        + plan.wanted().get()
                        + " and "
                        + other
                        + " at a time, because both have the same OpenFlow port; change"
                        + " options:encapsulation to another UDP port first"));
    return wanted;
  }

  private boolean exists(TunnelProtocol protocol) {
    return existing().stream().anyMatch(port -> port.protocol().equals(Optional.of(protocol)));
  }

  private Comparison compare() {
    var edits = new ArrayList<HostEdit>();
    var unsettled = new ArrayList<String>();
    var own = TunnelMesh.encaps(snapshot, chassis.uuid()).findFirst();
    if (own.isEmpty()) {
      return new Comparison(edits, unsettled, 0, false);
    }
    var missing = wanted(unsettled);
    var gauge =
        missing.values().stream().findFirst().filter(p -> !plan.own(chassis.uuid()).isEmpty());
    edits.addAll(UnderlayInterface.edits(gauge, own.get(), request, host, bridge));
    int working = 0;
    boolean unused = false;
    for (var port : existing()) {
      var protocol = port.protocol().filter(p -> missing.remove(p.ofport(), p));
      if (protocol.isEmpty()) {
        edits.add(new HostEdit.RemovePort(bridge.uuid(), port.port().uuid()));
        continue;
      }
      var columns = columns(own.get(), protocol.get());
      var row = port.row();
      if (!row.type().equals(columns.text("type"))
          || !row.options().equals(columns.map("options"))
          || !row.ofportRequest().equals(OptionalInt.of(protocol.get().ofport()))) {
        edits.add(new HostEdit.SetInterface(row.uuid(), columns));
      }
      if (port.works(protocol.get()).orElse(false)) {
        working++;
        unused |= isUnused(protocol.get());
      } else {
        unsettled.add(unsettled(protocol.get(), row));
      }
    }
    var marks = Map.of(HostConfiguration.MARK, MARK_VALUE);
    for (var protocol : missing.values()) {
      edits.add(
          new HostEdit.AddPort(
              bridge.uuid(),
              NAME + (protocol.ofport() - FIRST),
              RowValues.of().with("external_ids", marks),
              columns(own.get(), protocol)));
    }
    return new Comparison(edits, unsettled, working, unused);
  }

  private boolean isUnused(TunnelProtocol protocol) {
    return (plan.isWanted(protocol) || isOwn(protocol))
        && stored(protocol).filter(t -> TunnelUse.of(t.getUse()) == TunnelUse.PREPARED).isPresent();
  }

  private RowValues columns(Encap own, TunnelProtocol protocol) {
    // Linux drops GRE packets with a checksum at the device that Open vSwitch creates.
    boolean unprotected =
        protocol.type() == TunnelType.GRE
            || snapshot.rows(Encap.class).values().stream()
                .map(row -> row.as(Encap.class).getOptionsOrDefault(JoinRequest.CSUM, "true"))
                .allMatch("false"::equals);
    var options =
        new HashMap<>(
            TunnelOptions.of(
                chassis.as(Chassis.class), request, own, "flow", String.valueOf(!unprotected)));
    options.putAll(protocol.options());
    return RowValues.of()
        .with("type", protocol.interfaceType(own.getIp().contains(":")))
        .with("options", options)
        .with("ofport_request", (long) protocol.ofport());
  }

  private String unsettled(TunnelProtocol protocol, Interface row) {
    var text = "its port for " + protocol + " tunnels ";
    if (row.ofport().isPresent()) {
      text +=
          "has OpenFlow port %d instead of %d; another port seems to use that number: give that one another"
              .formatted(row.ofport().getAsInt(), protocol.ofport());
    } else {
      text += "does not come up";
      text += row.error().isEmpty() ? "" : ": Open vSwitch reports " + HostText.quote(row.error());
      text +=
          protocol.type() == TunnelType.GRE
              ? "; load the module ip_gre, or ip6_gre over IPv6"
              : "; see the log of ovs-vswitchd";
    }
    return plan.isWanted(protocol) && !plan.own(chassis.uuid()).contains(protocol)
        ? text + "; the host keeps its other tunnels"
        : text;
  }

  private List<Operation> observe() {
    var edits = new ArrayList<Operation>();
    var left = rows();
    var seen = new HashSet<TunnelProtocol>();
    for (var port : existing()) {
      port.protocol()
          .filter(seen::add)
          .filter(this::needsRow)
          .ifPresent(
              protocol -> {
                var row = Optional.ofNullable(left.remove(protocol));
                observe(protocol, port.works(protocol), row).ifPresent(edits::add);
              });
    }
    left.values().forEach(row -> edits.add(Edit.delete(SharedTunnel.class, row.uuid())));
    return edits;
  }

  /** A port of the host's own settings has a row while options:encapsulation uses it too. */
  private boolean needsRow(TunnelProtocol protocol) {
    var stored = stored(protocol);
    return plan.isWanted(protocol)
        || protocol.equals(TunnelProtocol.GRE)
        || (stored.isPresent()
            && (!plan.valid()
                || TunnelUse.of(stored.get().getUse()).receives()
                || !plan.own(chassis.uuid()).contains(protocol)));
  }

  private Map<TunnelProtocol, Row> rows() {
    var rows = new HashMap<TunnelProtocol, Row>();
    for (var row :
        snapshot.streamRows(SharedTunnel.class, "chassis", chassis.uuid().toString()).toList()) {
      TunnelProtocol.parse(row.as(SharedTunnel.class).getEncapsulation())
          .ifPresent(protocol -> rows.put(protocol, row));
    }
    return rows;
  }

  private Optional<Operation> observe(
      TunnelProtocol protocol, Optional<Boolean> works, Optional<Row> row) {
    var stored = row.map(r -> r.as(SharedTunnel.class));
    if (stored.isEmpty() && works.isEmpty()) {
      return Optional.empty();
    }
    var known = stored.map(SharedTunnel::getUse).map(TunnelUse::of).orElse(TunnelUse.FAILED);
    var use =
        works.filter(w -> !w).isPresent()
            ? TunnelUse.FAILED
            : known == TunnelUse.FAILED && works.isPresent() ? TunnelUse.PREPARED : known;
    var observed =
        SharedTunnel.newBuilder()
            .setChassis(chassis.uuid().toString())
            .setEncapsulation(protocol.toString())
            .setUse(use.toString())
            .setOwn(isOwn(protocol))
            .setReplaceable(use.isPreferred() && isReplaceable(protocol))
            .build();
    if (stored.equals(Optional.of(observed))) {
      return Optional.empty();
    }
    return Optional.of(
        row.map(
                r ->
                    use == known
                        ? Edit.update(r.uuid(), observed, "own", "replaceable")
                        : Edit.put(r.uuid(), observed))
            .orElseGet(() -> Edit.put(observed)));
  }

  /** Whether the host has all tunnels of its own settings, while these should apply. */
  private boolean isReplaceable(TunnelProtocol protocol) {
    if (!plan.valid() || plan.wanted().isPresent()) {
      return false;
    }
    boolean gre =
        stored(TunnelProtocol.GRE).filter(t -> TunnelUse.of(t.getUse()).receives()).isPresent();
    return (gre || protocol.equals(TunnelProtocol.GRE) || !isOwn(TunnelProtocol.GRE))
        && TunnelMesh.of(chassis, request, host, bridge, snapshot).isComplete();
  }
}
