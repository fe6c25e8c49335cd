package io.heddle.feature.domain;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.fabric.Ports;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.PresenceBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.PortGroups;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.DomainPattern;
import io.heddle.model.net.Quoted;
import io.heddle.v1.DomainSet;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Fills DomainSet rows from the DNS answers that their clients get. An answer goes to the
 * controller instead of its port if it has passed the port's rules, is a reply in a connection that
 * the port has opened, and is from port 53 of a trusted server. {@link AnswerReader} delivers it
 * later. Without its heartbeats, the switch delivers answers by itself.
 */
public final class DomainAnswers implements Feature {
  private static final int PORT = 53;

  /** The purpose of a heartbeat is the reason of the packets that it asks for. */
  private static final Bits READING = Bits.of(Punt.DNS_ANSWER.number());

  static final Injection HEARTBEAT =
      new Injection(
          Packet.of(new byte[Packet.SHORTEST]), Map.of(Field.HEARTBEAT, READING), Stage.PRESENCE);

  /** The trusted servers of each port group. */
  private static final Relation<UUID, Address> SERVERS =
      new Relation<>(
          "DNS_SERVERS_OF_GROUPS",
          DomainSet.class,
          (uuid, network) -> {
            var set = network.get(DomainSet.class, uuid).orElseThrow();
            return set.getClientsList().stream()
                .map(UUID::fromString)
                .flatMap(group -> servers(set).map(server -> new Pair<>(group, server)))
                .distinct()
                .toList();
          });

  /** The ports of these groups, with their groups. */
  private static final Relation<UUID, UUID> CLIENTS =
      Relation.toSubjects(
          "DNS_CLIENTS",
          Domain.keys(SERVERS),
          (group, network) ->
              network.index(LogicalSwitchPort.class, "port_groups", group.toString()).stream());

  /** Has one key while there are sets, so that other networks get no flows for heartbeats. */
  private static final Relation<Boolean, UUID> IN_USE =
      new Relation<>(
          "DOMAIN_SETS_IN_USE",
          DomainSet.class,
          (uuid, network) -> List.of(new Pair<>(true, uuid)));

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(SERVERS, CLIENTS, IN_USE);
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.DNS_ANSWER), AnswerReader::new).alsoAsDeputy());
  }

  /** The model assumes that a set may have any address. */
  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(IN_USE), (used, network, out) -> emitHeartbeats(out)),
        Rule.forEach(Domain.keys(CLIENTS), DomainAnswers::emitClient),
        Rule.forEach(Domain.rows(DomainSet.class), DomainAnswers::report));
  }

  static Stream<Address> servers(DomainSet set) {
    return set.getServersList().stream().flatMap(text -> AddressText.address(text).stream());
  }

  /** Sends a packet out of the port that an answer was for. */
  static Injection delivery(PuntedPacket answer, Packet packet) {
    var port =
        Map.of(
            Field.DATAPATH,
            answer.register(Field.DATAPATH),
            Field.OUTPORT,
            answer.register(Field.INPORT));
    return new Injection(packet, port, Stage.DNS_ANSWERS);
  }

  private static void emitHeartbeats(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var reading = List.<Action.Spec>of(new Action.Spec.LoadValue(READING, Field.PUNT));
    var learn =
        new Action.Learn(Table.DNS_READER, 1, (int) DomainLimits.SILENCE.toSeconds(), 2, reading);
    out.flow(
        layer,
        Flow.of(
                Table.PRESENCE,
                PresenceBands.NUMBERED,
                Match.ALL.and(Field.HEARTBEAT, READING),
                load(Field.PUNT, 0),
                resubmit(Stage.DNS_READER),
                learn)
            .then(Stage.DNS_ANSWERS));
    // After a silence, cached flows would still deliver answers. Open vSwitch checks them when a
    // flow expires, so the first heartbeat also adds one that expires at once.
    var wake = new Action.Learn(Table.DNS_READER, 0, 1, 2, List.of());
    out.flow(layer, Flow.of(Table.DNS_ANSWER, 1, Match.of(Field.PUNT, 0), wake));
  }

  private static void emitClient(UUID uuid, Reads network, Emission.Sink out) {
    network
        .ask(new WhereaboutsOf(uuid))
        .placed()
        .filter(
            placed ->
                !placed.port().requested().remote()
                    && tracks(placed.port().logicalSwitch(), network))
        .stream()
        .flatMap(placed -> placed.each().stream())
        .filter(one -> !one.binding().barred())
        .forEach(one -> emitAnswers(one, network, out));
  }

  private static boolean tracks(UUID logicalSwitch, Reads network) {
    return Need.TRACKING.in(logicalSwitch, network);
  }

  private static void emitAnswers(Placed placed, Reads network, Emission.Sink out) {
    var port = placed.port();
    var layer = new Layer.Host(placed.binding().chassis());
    var leaving = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    network.related(CLIENTS, port.uuid()).stream()
        .flatMap(group -> network.related(SERVERS, group).stream())
        .distinct()
        .flatMap(server -> answers(server, leaving))
        .map(
            answers ->
                Flow.of(
                    Table.PORT_OUT,
                    ExitBands.DNS_ANSWERS,
                    answers,
                    load(Field.PUNT, 0),
                    resubmit(Stage.DNS_READER)))
        .forEach(flow -> out.flow(layer, flow.then(Stage.DNS_ANSWERS)));
    var punt = Action.punt(Punt.DNS_ANSWER, PortShare.of(port.uuid(), network));
    // The controller's queues are fair by the input port.
    out.flow(
        layer,
        Flow.of(
            Table.DNS_ANSWER,
            3,
            leaving.and(Field.PUNT, READING),
            load(Field.INPORT, port.key()),
            punt));
    out.flow(layer, Flow.of(Table.DNS_ANSWER, 2, leaving, Ports.leave(placed, network)));
  }

  private static Stream<Match> answers(Address server, Match leaving) {
    var reply =
        Bits.of(
            ConnectionState.TRACKED.bit()
                | ConnectionState.ESTABLISHED.bit()
                | ConnectionState.REPLY.bit());
    var family = Family.of(server);
    var replies = leaving.andIp(family.source(), server).and(Field.CT_STATE, reply, reply);
    return Stream.of(
        replies.and(Field.IP_PROTO, HeaderOffsets.UDP).and(Field.UDP_SRC, PORT),
        replies.and(Field.IP_PROTO, HeaderOffsets.TCP).and(Field.TCP_SRC, PORT));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var set = network.get(DomainSet.class, uuid).orElseThrow();
    Consumer<String> problem = text -> out.problem("DomainSet", set.getName(), text);
    set.getDomainsList().stream()
        .filter(text -> DomainPattern.parse(text).isEmpty())
        .map(
            text ->
                "ignores "
                    + Quoted.of(text)
                    + "; write a name such as example.org or *.example.org")
        .forEach(problem);
    if (set.getServersCount() == 0 || set.getClientsCount() == 0) {
      problem.accept("gets no addresses; set both servers and clients");
    }
    if (!AddressSets.followsDns(set.getName(), network)) {
      problem.accept("has no effect, because an address set has the same name; rename one");
    }
    set.getClientsList().stream()
        .flatMap(
            group -> network.related(PortGroups.SWITCHES_WITH, UUID.fromString(group)).stream())
        .filter(logicalSwitch -> !tracks(logicalSwitch, network))
        .map(logicalSwitch -> network.row(LogicalSwitch.class, logicalSwitch).orElseThrow().name())
        .min(Comparator.naturalOrder())
        .map(
            name ->
                "reads no answers in switch "
                    + name
                    + ", which tracks no connections; add an allow-related ACL for the queries")
        .ifPresent(problem);
  }
}
