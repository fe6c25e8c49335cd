package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.load;

import com.google.common.base.Splitter;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.v1.Bfd;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets a routing daemon use the addresses of a router's port ({@code
 * options:routing-protocol-redirect}). The switch gives the daemon's port the packets of BGP and
 * BFD for these addresses, and copies of ARP replies and neighbour advertisements. Only the router
 * answers for the addresses, so the daemon's own replies, router advertisements and probes for
 * duplicates are dropped.
 */
public final class RoutingDaemons implements Feature {
  private static final String PORT = "routing-protocol-redirect";
  private static final String PROTOCOLS = "routing-protocols";
  private static final int ARP_REPLY = 2;
  private static final int ROUTER_ADVERTISEMENT = 134;
  private static final int NEIGHBOUR_SOLICITATION = 135;
  private static final int NEIGHBOUR_ADVERTISEMENT = 136;

  private enum Protocol {
    BGP(6, 179, Field.TCP_SRC, Field.TCP_DST),
    BFD(17, 3784, Field.UDP_SRC, Field.UDP_DST);

    private final int transport;
    private final int port;
    private final List<Field> ends;

    Protocol(int transport, int port, Field... ends) {
      this.transport = transport;
      this.port = port;
      this.ends = List.of(ends);
    }

    Stream<Match> among(Match packets) {
      return ends.stream().map(end -> packets.and(Field.IP_PROTO, transport).and(end, port));
    }
  }

  /**
   * @param link the switch's port that leads to the router
   */
  private record Redirect(Port link, Port daemon, Set<Protocol> protocols) {}

  private static final Domain<UUID> REQUESTING =
      Domain.rows(LogicalRouterPort.class, row -> row.containsOptions(PORT));

  /** The router ports of each daemon's port. */
  private static final Relation<UUID, UUID> DAEMONS =
      Relation.toSubjects(
          "ROUTING_DAEMONS",
          REQUESTING,
          (uuid, network) -> redirect(uuid, network).map(to -> to.daemon().uuid()).stream());

  /** Packets from another router of the switch need the daemon's port on each of its hosts. */
  private static final Relation<Layer, UUID> IN_DOMAINS =
      Presence.DOMAIN_SWITCHES.part(
          new Relation<>(
              "SWITCHES_WITH_DAEMONS",
              Domain.keys(DAEMONS),
              (daemon, network) -> {
                var uuid = network.ask(new PortOf(daemon)).orElseThrow().logicalSwitch();
                return network.ask(new ConnectedDatapaths.Transit(uuid))
                    ? List.of(new Pair<>(network.ask(new ConnectedDatapaths.DomainOf(uuid)), uuid))
                    : List.of();
              }));

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(DAEMONS, IN_DOMAINS);
  }

  @Override
  public Coverage coverage() {
    return new Coverage.Doubted(new Bypasses());
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(REQUESTING, RoutingDaemons::emit),
        Rule.forEach(Domain.keys(DAEMONS), RoutingDaemons::emitSilence));
  }

  private static LogicalRouterPort row(UUID uuid, Reads network) {
    return network.get(LogicalRouterPort.class, uuid).orElseThrow();
  }

  private static List<String> names(LogicalRouterPort row) {
    return Splitter.on(',').omitEmptyStrings().splitToList(row.getOptionsOrDefault(PROTOCOLS, ""));
  }

  private static Set<Protocol> protocols(LogicalRouterPort row) {
    return Stream.of(Protocol.values())
        .filter(known -> names(row).contains(known.name()))
        .collect(Collectors.toSet());
  }

  /** Empty unless the daemon's port is in the switch of the router's port, and has a protocol. */
  private static Optional<Redirect> redirect(UUID uuid, Reads network) {
    var row = row(uuid, network);
    var link = Routing.attached(row.getName(), network);
    return network
        .index(LogicalSwitchPort.class, "name", row.getOptionsOrDefault(PORT, ""))
        .stream()
        .findFirst()
        .flatMap(daemon -> network.ask(new PortOf(daemon)))
        .flatMap(
            daemon ->
                link.filter(at -> at.logicalSwitch().equals(daemon.logicalSwitch()))
                    .map(at -> new Redirect(at, daemon, protocols(row))))
        .filter(redirect -> !redirect.protocols().isEmpty());
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = row(uuid, network);
    var redirect = redirect(uuid, network);
    if (protocols(row).isEmpty()
        || names(row).stream().distinct().count() > protocols(row).size()) {
      out.problem(
          "LogicalRouterPort",
          row.getName(),
          "options:" + PROTOCOLS + " is missing or has unknown words; set BGP, BFD or BGP,BFD");
    } else if (redirect.isEmpty()) {
      out.problem(
          "LogicalRouterPort",
          row.getName(),
          "options:" + PORT + " is no port of the switch that this port leads to; name one");
    }
    var port = network.ask(new Routing.RouterPortOf(uuid));
    if (redirect.isPresent() && port.isPresent()) {
      emit(port.get(), redirect.get(), network, out);
    }
  }

  private static void emit(RouterPort port, Redirect redirect, Reads network, Emission.Sink out) {
    var link = redirect.link();
    var layer = new Layer.Datapath(link.logicalSwitch());
    var here = Match.of(Field.DATAPATH, link.datapath());
    var toDaemon = load(Field.OUTPORT, redirect.daemon().key());
    var toBoth =
        List.of(
            Action.clone(toDaemon, Action.resubmit(Stage.AFTER_LOOKUP)),
            load(Field.OUTPORT, link.key()));
    boolean ownBfd = !network.index(Bfd.class, "logical_port", port.name()).isEmpty();
    for (var ip : port.addresses().ips().stream().distinct().toList()) {
      var address = new Addressing.SwitchAddress(link.logicalSwitch(), ip);
      if (!Addressing.owner(network, Addressing.PORTS_WITH_IP, address).equals(Optional.of(link))) {
        continue;
      }
      var packets = here.andDestination(ip);
      for (var protocol : redirect.protocols()) {
        var actions = protocol == Protocol.BFD && ownBfd ? toBoth : List.of(toDaemon);
        protocol.among(packets).forEach(match -> out.flow(layer, redirected(match, actions)));
      }
      var replies =
          ip.isIpv4()
              ? arpReplies(here).and(Field.ARP_TPA, Bits.of(ip))
              : discovery(here, NEIGHBOUR_ADVERTISEMENT).and(Field.IPV6_DST, Bits.of(ip));
      out.flow(layer, redirected(replies, toBoth));
      if (ip.isIpv6()) {
        // The daemon's kernel would give the address up if the router answered (RFC 4862 section
        // 5.4).
        var probe =
            discovery(here.and(Field.INPORT, redirect.daemon().key()), NEIGHBOUR_SOLICITATION)
                .and(Field.IPV6_SRC, Bits.ZERO)
                .and(Field.ND_TARGET, Bits.of(ip));
        out.flow(layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.ROUTING_DAEMONS, probe));
        out.flow(
            layer, Flow.of(Table.SWITCH_IN_NEIGHBOURS, ReplyBands.FOR_DAEMONS, replies).proceed());
      }
    }
  }

  private static Flow redirected(Match match, List<Action> actions) {
    return Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.ROUTING_DAEMONS, match, actions)
        .then(Stage.AFTER_LOOKUP);
  }

  private static void emitSilence(UUID uuid, Reads network, Emission.Sink out) {
    var daemon = network.ask(new PortOf(uuid)).orElseThrow();
    var sent = Match.of(Field.DATAPATH, daemon.datapath()).and(Field.INPORT, daemon.key());
    for (var match :
        List.of(
            arpReplies(sent),
            discovery(sent, ROUTER_ADVERTISEMENT),
            discovery(sent, NEIGHBOUR_ADVERTISEMENT))) {
      out.flow(
          new Layer.Datapath(daemon.logicalSwitch()),
          Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.ROUTING_DAEMONS, match));
    }
  }

  private static Match arpReplies(Match frames) {
    return frames.and(Match.arp()).and(Field.ARP_OP, ARP_REPLY);
  }

  private static Match discovery(Match frames, int type) {
    return Family.IPV6
        .of(frames)
        .and(Field.IP_PROTO, 58)
        .and(Field.IP_TTL, 255)
        .and(Field.ICMPV6_TYPE, type)
        .and(Field.ICMPV6_CODE, 0);
  }

  private record Bypasses() implements Query<List<Coverage.Doubt>> {
    @Override
    public List<Coverage.Doubt> answer(Reads network) {
      var verb = "gets packets for a router (" + PORT + ")";
      return network.all(LogicalRouterPort.class).stream()
          .filter(uuid -> row(uuid, network).containsOptions(PORT))
          .flatMap(uuid -> redirect(uuid, network).stream())
          .map(to -> new Coverage.Doubt(Coverage.Bypass.RECEIVER, to.daemon().uuid(), verb))
          .toList();
    }
  }
}
