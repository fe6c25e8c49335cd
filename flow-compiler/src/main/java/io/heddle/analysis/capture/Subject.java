package io.heddle.analysis.capture;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import io.heddle.analysis.explain.Question;
import io.heddle.analysis.explain.Way;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Capture;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a request wants to capture.
 *
 * @param row without its member and key
 * @param ports the rows of the captured switch ports
 * @param way empty for a capture at one port
 */
record Subject(CaptureRequest request, Capture row, List<Row> ports, Optional<Way> way) {
  private static final List<String> WITH_PORTS = List.of("tcp", "udp", "sctp");

  /**
   * @throws IllegalArgumentException if the request is invalid; the message says why
   */
  static Subject of(CaptureRequest request, Snapshot snapshot, TracedNetwork network) {
    var row = Capture.newBuilder().setPayload(request.getPayload());
    protocol(request).ifPresent(row::setProtocol);
    row.setDescription(Ascii.truncate(description(request, row.getProtocol()), 500, "…"));
    var way =
        Optional.of(request)
            .filter(any -> !request.getTo().isEmpty())
            .map(any -> Way.of(snapshot, network, question(request, row.getProtocol())));
    var names = way.map(Way::ports).orElseGet(() -> Set.of(port(snapshot, request.getFrom())));
    var ports =
        names.stream()
            .flatMap(name -> snapshot.rowByName(LogicalSwitchPort.class, name).stream())
            .toList();
    way.ifPresentOrElse(
        found -> along(found, ports, request, row),
        () -> at(ports.getFirst().as(LogicalSwitchPort.class), request, snapshot, row));
    return new Subject(request, row.build(), ports, way);
  }

  private static Optional<String> protocol(CaptureRequest request) {
    var word = request.getProtocol().toLowerCase(Locale.ROOT).replace("ping", "icmp");
    boolean atPort = request.getTo().isEmpty();
    checkArgument(
        word.isEmpty()
            || WITH_PORTS.contains(word)
            || word.equals("icmp")
            || (atPort && word.equals("arp")),
        "%s is not one of tcp, udp, sctp, icmp%s",
        request.getProtocol(),
        atPort ? ", arp" : "");
    checkArgument(
        request.getPort() == 0 || WITH_PORTS.contains(word), "only tcp, udp and sctp have ports");
    checkArgument(
        request.getPort() >>> Short.SIZE == 0,
        "%s is not a port, 1 to 65535",
        Integer.toUnsignedString(request.getPort()));
    checkArgument(
        request.getAddress().isEmpty() || (atPort && !word.equals("arp")),
        "an address selects IP packets at one port; it does not go with a second end or with arp");
    return Optional.of(word).filter(any -> !word.isEmpty());
  }

  private static String description(CaptureRequest request, String protocol) {
    return Stream.of(
            request.getFrom() + (request.getTo().isEmpty() ? "" : " to " + request.getTo()),
            protocol + (request.getPort() == 0 ? "" : " " + request.getPort()),
            request.getAddress(),
            request.getPayload() ? "with payload" : "")
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(", "));
  }

  /** Without a port, a ping shows the way. */
  private static Question question(CaptureRequest request, String protocol) {
    var ends = List.of(request.getFrom(), request.getTo());
    return Question.of(
        request.getPort() == 0
            ? ends
            : List.of(request.getFrom(), request.getTo(), protocol, "" + request.getPort()));
  }

  private static void along(Way way, List<Row> ports, CaptureRequest request, Capture.Builder row) {
    way.hosts().forEach(host -> row.addChassis(host.toString()));
    way.clients().forEach(ip -> row.addClients(ip.toString()));
    way.servers().forEach(ip -> row.addServers(ip.toString()));
    row.addAllDatapaths(way.datapaths());
    // VXLAN and GRE may carry the key of the sender instead of its switch's.
    ports.stream()
        .map(port -> port.as(LogicalSwitchPort.class).getSenderKey())
        .filter(key -> key != 0)
        .forEach(row::addDatapaths);
    row.addAllPorts(request.getPort() == 0 ? Set.of() : way.serverPorts());
  }

  private static void at(
      LogicalSwitchPort port, CaptureRequest request, Snapshot snapshot, Capture.Builder row) {
    checkArgument(
        !port.getType().equals("external") && !VirtualPort.is(port),
        "no packets pass %s; name the port of a VM or of the physical network",
        port.getName());
    row.addDatapaths(datapath(port, snapshot));
    row.addAllPorts(request.getPort() == 0 ? Set.of() : Set.of(request.getPort()));
    if (!request.getAddress().isEmpty()) {
      var address = AddressText.address(request.getAddress().strip());
      checkArgument(address.isPresent(), "%s is not an IP address", request.getAddress());
      row.addClients(address.get().toString());
    }
  }

  static int datapath(LogicalSwitchPort port, Snapshot snapshot) {
    return snapshot
        .get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
        .orElseThrow()
        .getTunnelKey();
  }

  /** The switch port for a name: its own, a router's port, a router, or a provider network. */
  private static String port(Snapshot snapshot, String name) {
    if (snapshot
        .byName(LogicalSwitchPort.class, name)
        .filter(port -> !port.getType().isEmpty() && !VirtualPort.is(port))
        .isPresent()) {
      return name;
    }
    var links =
        snapshot.byName(LogicalSwitchPort.class, name).isPresent()
            ? List.<String>of()
            : links(snapshot, name);
    checkArgument(
        links.size() <= 1,
        "%s has several uplinks; name one of them: %s",
        name,
        String.join(", ", links));
    return links.isEmpty() ? Way.port(snapshot, name) : links.getFirst();
  }

  private static List<String> links(Snapshot snapshot, String name) {
    var schema = Schema.rows();
    var ofRouters =
        snapshot.named(schema.kind(LogicalRouter.class), name).stream()
            .flatMap(
                router -> snapshot.values(LogicalRouterPort.class, "logical_router", "" + router))
            .flatMap(port -> attached(snapshot, port.getName()))
            .filter(link -> physical(snapshot, link.getLogicalSwitch()).findAny().isPresent());
    var ofNetworks =
        snapshot.named(schema.kind(LogicalSwitch.class), name).stream()
            .flatMap(logicalSwitch -> physical(snapshot, "" + logicalSwitch));
    return Stream.of(attached(snapshot, name), ofRouters, ofNetworks)
        .map(ports -> ports.map(LogicalSwitchPort::getName).sorted().toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static Stream<LogicalSwitchPort> attached(Snapshot snapshot, String routerPort) {
    return snapshot.values(LogicalSwitchPort.class, DerivedIndexes.ROUTER_PORT, routerPort);
  }

  private static Stream<LogicalSwitchPort> physical(Snapshot snapshot, String logicalSwitch) {
    return snapshot.values(
        LogicalSwitchPort.class,
        DerivedIndexes.TYPE_IN_SWITCH,
        logicalSwitch + "," + ProviderPort.LOCALNET);
  }
}
