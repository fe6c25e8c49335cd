package io.heddle.web;

import com.google.protobuf.Timestamp;
import io.heddle.model.observation.Conversations;
import io.heddle.model.observation.Entrances;
import io.heddle.model.observation.Target;
import io.heddle.model.observation.Traffic;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The map of traffic: observed connections between groups, namespaces, services and the outside.
 */
final class TrafficData {
  private record Link(Page.TrafficNode from, Page.TrafficNode to, boolean refused) {
    String id() {
      return from.getId() + (refused ? "!" : ">") + to.getId();
    }
  }

  private final Snapshot snapshot;
  private final Conversations traffic;
  private final Map<Link, List<ObservedConnection>> links = new HashMap<>();
  private final Map<Page.TrafficNode, Set<String>> ends = new HashMap<>();

  private TrafficData(Traffic observed, Snapshot snapshot) {
    this.snapshot = snapshot;
    this.traffic = new Conversations(observed, snapshot);
  }

  /**
   * Parameters: "verdict", "q" for a part of a name or address, "node", and the selected "edge".
   */
  static Page.TrafficMap of(Traffic observed, Snapshot snapshot, Request request) {
    var data = new TrafficData(observed, snapshot);
    var all = data.traffic;
    Stream.concat(all.accepted().stream().filter(data::isShown), all.refused().stream())
        .filter(line -> !line.getDestination().getAddress().isEmpty())
        .forEach(line -> data.add(line, request));
    return data.map(request.text("edge")).setBasis(observed.basis()).build();
  }

  /** Leaves out what a later step has refused, and what another line shows with names. */
  private boolean isShown(ObservedConnection line) {
    boolean named = line.getDestination().hasRow();
    return traffic.refusals(line).findAny().isEmpty()
        && (named || traffic.backs(line).isEmpty())
        && !(traffic.isCopy(line) && (line.getSource().hasRow() || !named));
  }

  /** The connections of a line may have come through a service, directly, or in both ways. */
  private void add(ObservedConnection line, Request request) {
    var service =
        traffic.fronts(line).stream()
            .map(ObservedConnection::getDestination)
            .filter(end -> end.getRow().getKind().equals("LoadBalancer"))
            .findFirst();
    service.ifPresent(end -> add(line, end, request));
    if (service.isEmpty() || !traffic.isIndirect(line)) {
      add(line, line.getSource(), request);
    }
  }

  private void add(ObservedConnection line, ConnectionEnd source, Request request) {
    boolean refused = line.getVerdict() != ObservedConnection.Verdict.ACCEPTED;
    var link = new Link(node(source, "from"), node(line.getDestination(), "to"), refused);
    var text = request.text("q").strip().toLowerCase(Locale.ROOT);
    var words =
        Stream.concat(
            Stream.of(link.from().getName(), link.to().getName()),
            Stream.of(line.getSource(), line.getDestination())
                .flatMap(end -> Stream.of(end.getAddress(), end.getRow().getName())));
    if (!request.text("verdict").equals(refused ? "accepted" : "refused")
        && List.of("", link.from().getId(), link.to().getId()).contains(request.text("node"))
        && words.anyMatch(word -> word.toLowerCase(Locale.ROOT).contains(text))) {
      links.computeIfAbsent(link, first -> new ArrayList<>()).add(line);
      count(link.from(), source);
      count(link.to(), line.getDestination());
    }
  }

  private void count(Page.TrafficNode node, ConnectionEnd end) {
    ends.computeIfAbsent(node, first -> new HashSet<>())
        .add(end.hasRow() ? end.getRow().getUuid() : end.getAddress());
  }

  /**
   * @param side the outside has one node for senders and one for receivers
   */
  private Page.TrafficNode node(ConnectionEnd end, String side) {
    var row = end.getRow();
    if (!end.hasRow()) {
      return node(Page.TrafficNode.Type.OUTSIDE, side, "Outside");
    } else if (end.getPod()) {
      var namespace = row.getName().substring(0, row.getName().indexOf('/'));
      return node(Page.TrafficNode.Type.NAMESPACE, namespace, namespace);
    } else if (row.getKind().equals("LoadBalancer")) {
      return node(Page.TrafficNode.Type.SERVICE, row.getUuid(), row.getName());
    }
    var uuid = UUID.fromString(row.getUuid());
    var router =
        snapshot
            .get(LogicalRouterPort.class, uuid)
            .flatMap(
                port -> snapshot.row(LogicalRouter.class, UUID.fromString(port.getLogicalRouter())))
            .map(own -> node(Page.TrafficNode.Type.ROUTER, "" + own.uuid(), own.name()));
    return router
        .or(() -> snapshot.get(LogicalSwitchPort.class, uuid).flatMap(this::node))
        .orElseGet(() -> node(Page.TrafficNode.Type.UNKNOWN, "", "Deleted ports"));
  }

  /** The smallest group of a port says most about it. */
  private Optional<Page.TrafficNode> node(LogicalSwitchPort port) {
    return port.getPortGroupsList().stream()
        .flatMap(uuid -> snapshot.row(PortGroup.class, UUID.fromString(uuid)).stream())
        .filter(row -> !row.as(PortGroup.class).containsExternalIds("heddle-network"))
        .min(
            Comparator.comparingInt(
                    (Row row) ->
                        snapshot
                            .index(LogicalSwitchPort.class, "port_groups", "" + row.uuid())
                            .size())
                .thenComparing(Row::name))
        .map(
            row ->
                node(
                    Page.TrafficNode.Type.GROUP,
                    "" + row.uuid(),
                    row.as(PortGroup.class).getExternalIdsOrDefault("heddle-group", row.name())))
        .or(
            () ->
                snapshot
                    .row(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
                    .map(row -> node(Page.TrafficNode.Type.SWITCH, "" + row.uuid(), row.name())));
  }

  private static Page.TrafficNode node(Page.TrafficNode.Type type, String key, String name) {
    var id = type.name().toLowerCase(Locale.ROOT) + ":" + key;
    return Page.TrafficNode.newBuilder().setType(type).setId(id).setName(name).build();
  }

  private static long packets(List<ObservedConnection> lines) {
    return lines.stream().mapToLong(ObservedConnection::getPackets).sum();
  }

  /** Takes the busiest edges of both verdicts in turn, so that neither hides the other. */
  private Page.TrafficMap.Builder map(String selected) {
    var ranks = new HashMap<Link, Integer>();
    var next = new HashMap<Boolean, Integer>();
    var sums = new HashMap<Link, Long>();
    links.forEach((link, lines) -> sums.put(link, packets(lines)));
    links.keySet().stream()
        .sorted(
            Comparator.comparing((Link link) -> -sums.get(link))
                .thenComparing(link -> link.from().getName())
                .thenComparing(Link::id))
        .forEach(
            link ->
                ranks.put(
                    link,
                    link.id().equals(selected) ? 0 : next.merge(link.refused(), 1, Integer::sum)));
    var shown =
        links.keySet().stream()
            .sorted(Comparator.comparing((Link link) -> ranks.get(link)).thenComparing(Link::id))
            .limit(WebLimits.EDGES)
            .sorted(Comparator.comparing(Link::id))
            .toList();
    var map = Page.TrafficMap.newBuilder().setAllNodes(ends.size()).setAllEdges(links.size());
    shown.stream()
        .flatMap(link -> Stream.of(link.from(), link.to()))
        .distinct()
        .forEach(node -> map.addNodes(node.toBuilder().setEnds(ends.get(node).size())));
    shown.forEach(link -> map.addEdges(edge(link, link.id().equals(selected))));
    return map;
  }

  private Page.TrafficEdge.Builder edge(Link link, boolean selected) {
    var lines = links.get(link);
    var services = lines.stream().map(line -> Target.of(line).service()).distinct().toList();
    var edge =
        Page.TrafficEdge.newBuilder()
            .setId(link.id())
            .setFrom(link.from().getId())
            .setTo(link.to().getId())
            .setRefused(link.refused())
            .setPackets(packets(lines))
            .addServices(services.get(0))
            .setAllServices(services.size())
            .setLast(
                lines.stream()
                    .map(ObservedConnection::getLast)
                    .max(Comparator.comparingLong(Timestamp::getSeconds))
                    .orElseThrow())
            .setRepaired(link.refused() && lines.stream().allMatch(this::isRepaired))
            .setAllLines(lines.size());
    var listed = lines.stream().limit(selected ? WebLimits.EDGE_LINES : 0).toList();
    var entrances = new Entrances(listed, snapshot);
    for (var line : listed) {
      var shown = edge.addLinesBuilder().setConnection(DeletedRows.unlinked(line, snapshot));
      if (!line.getSource().hasRow()
          && (line.getPort() != 0 || line.getProtocol().equals("icmp"))) {
        entrances.of(line, traffic.targetsOutside(line)).stream()
            .findFirst()
            .ifPresent(way -> shown.setEntrance(way.port()).setPacket(packet(line, way)));
      }
    }
    return edge;
  }

  private boolean isRepaired(ObservedConnection line) {
    return traffic.isRepaired(line) || DeletedRows.has(line.getRow(), snapshot);
  }

  /** The first packet of a sender outside, from a MAC address for documentation (RFC 7042). */
  private String packet(ObservedConnection line, Entrances.Entrance way) {
    var target = way.target();
    int tag =
        snapshot
            .byName(LogicalSwitchPort.class, way.port())
            .map(LogicalSwitchPort::getTag)
            .orElse(0);
    return "eth 00:00:5e:00:53:01 > %s %s%s %s > %s %s"
        .formatted(
            way.mac(),
            tag == 0 ? "" : "vlan " + tag + " ",
            target.address().contains(":") ? "ip6" : "ip",
            line.getSource().getAddress(),
            target.address(),
            target.port() == 0
                ? "icmp echo id 1"
                : target.protocol() + " 50000 > " + target.port());
  }
}
