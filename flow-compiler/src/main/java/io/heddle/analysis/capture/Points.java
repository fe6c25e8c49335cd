package io.heddle.analysis.capture;

import io.heddle.analysis.capture.Point.Kind;
import io.heddle.analysis.explain.Way;
import io.heddle.framework.punt.TunnelCopy;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Names the points of a capture by the registers of its copies. */
final class Points {
  private record PortKey(int datapath, int port) {}

  /** The two directions of a port, without a host. */
  private record Port(String name, Kind sent, String from, Kind received, String to) {}

  private final Map<PortKey, Port> ports = new HashMap<>();
  private final Map<UUID, String> hosts = new HashMap<>();
  private final Map<Integer, String> peers = new HashMap<>();
  private final Optional<Way> way;

  Points(Subject subject, Snapshot snapshot) {
    this.way = subject.way();
    for (var row : snapshot.rows(Chassis.class).values()) {
      hosts.put(row.uuid(), row.name());
      peers.put(row.as(Chassis.class).getChassisKey(), row.name());
    }
    for (var row : subject.ports()) {
      var port = row.as(LogicalSwitchPort.class);
      ports.put(
          new PortKey(Subject.datapath(port, snapshot), port.getTunnelKey()),
          describe(port, snapshot));
    }
  }

  private static Port describe(LogicalSwitchPort port, Snapshot snapshot) {
    var name = port.getName();
    if (ProviderPort.is(port)) {
      var network = "the physical network " + port.getOptionsOrDefault("network_name", "");
      return new Port(
          name, Kind.FROM_NETWORK, "from " + network, Kind.TO_NETWORK, "into " + network);
    }
    return snapshot
        .byName(LogicalRouterPort.class, port.getOptionsOrDefault("router-port", ""))
        .map(link -> "router port " + link.getName())
        .map(link -> new Port(name, Kind.FROM_ROUTER, "from " + link, Kind.TO_ROUTER, "to " + link))
        .orElseGet(() -> new Port(name, Kind.FROM_VM, "from " + name, Kind.TO_VM, "to " + name));
  }

  String host(UUID chassis) {
    return hosts.getOrDefault(chassis, chassis.toString());
  }

  /** Empty if the port has got another key since the start. */
  Optional<Point> of(UUID chassis, int datapath, int inport, int outport) {
    var host = host(chassis);
    if (TunnelCopy.is(inport)) {
      return Optional.ofNullable(peers.get(outport))
          .map(
              peer ->
                  TunnelCopy.arrives(inport)
                      ? new Point(host, Kind.FROM_TUNNEL, peer, "out of the tunnel from " + peer)
                      : new Point(host, Kind.TO_TUNNEL, peer, "into the tunnel to " + peer));
    }
    // A packet that a port has just sent has no egress port.
    return Optional.ofNullable(ports.get(new PortKey(datapath, outport == 0 ? inport : outport)))
        .map(
            port ->
                outport == 0
                    ? new Point(host, port.sent(), port.name(), port.from())
                    : new Point(host, port.received(), port.name(), port.to()));
  }

  /** Whether the packets, or their replies, begin at a point. */
  boolean begin(boolean replies, Point point) {
    return point.kind().isSent() && isAt(replies ? Way::ends : Way::starts, point);
  }

  /** Whether they have arrived there. */
  boolean end(boolean replies, Point point) {
    return !point.kind().isSent() && isAt(replies ? Way::starts : Way::ends, point);
  }

  private boolean isAt(Function<Way, Set<Way.End>> side, Point point) {
    return point.kind() != Kind.FROM_TUNNEL
        && point.kind() != Kind.TO_TUNNEL
        && way.map(side).orElse(Set.of()).stream()
            .anyMatch(
                end ->
                    end.port().equals(point.subject())
                        && end.chassis().map(this::host).orElse(point.host()).equals(point.host()));
  }
}
