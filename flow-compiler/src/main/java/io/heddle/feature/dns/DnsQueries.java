package io.heddle.feature.dns;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IpAddress.Family;
import io.heddle.framework.flow.LookupTables.AskBands;
import io.heddle.framework.flow.LookupTables.PresenceBands;
import io.heddle.framework.flow.LookupTables.QuestionBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.v1.Dns;
import io.heddle.v1.LogicalSwitch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Answers DNS queries of VMs for the names in their switch's rows. Switches send queries to the
 * controller only if they have received its heartbeat in the last seconds ({@link
 * ControllerHeartbeat}). Otherwise queries go to the resolver that the VM has asked. So do all
 * queries of a port that asks for very many other names, such as the port of a resolver.
 */
public final class DnsQueries implements Feature {
  private static final int UDP = 17;
  private static final int PORT = 53;

  /**
   * In {@link Field#PUNT}: the heartbeat is late, so the query goes to both the resolver and the
   * controller.
   */
  static final Bits COPY = Bits.of(0x100 | Punt.DNS.number());

  /** Limit on the ports of a chassis whose queries go directly to the resolver. */
  private static final int MOST_DIRECT = 1_024;

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.repliedWith(
            Set.of(Punt.DNS), services -> new DnsReplies(services.store(), services.scheduler())),
        PacketIns.sent(ControllerHeartbeat::new).alsoAsDeputy());
  }

  /** Switches with Dns rows. */
  private static final Relation<UUID, Need> NEEDS =
      SwitchNeeds.NEEDS.part(
          new Relation<>(
              "NEEDS_OF_DNS",
              Dns.class,
              (dns, network) ->
                  network.index(LogicalSwitch.class, "dns_records", dns.toString()).stream()
                      .map(user -> new Pair<>(user, Need.NAMES))
                      .toList()));

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(NEEDS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(DnsQueries::emit),
        Rule.forEach(BoundPorts.placedIn(HasNames.SWITCHES), DnsQueries::emitPort),
        Rule.forEach(Domain.rows(Dns.class), DnsQueries::report));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var present = heard(2, DnsLimits.SILENCE, Bits.of(Punt.DNS.number()));
    var late = heard(1, DnsLimits.COPIES, COPY);
    out.flow(layer, Flow.of(Table.PRESENCE, PresenceBands.PLAIN, Match.ALL, present, late));
    // Open vSwitch keeps its cached flows when it learns from a packet of the controller, but not
    // when a flow expires. So another one, without effect, expires after a second.
    var wake = new Action.Learn(Table.PRESENT, 0, 1, MOST_DIRECT + 3, List.of());
    var first = Match.of(Field.HEARTBEAT, ControllerHeartbeat.FIRST);
    out.flow(layer, Flow.of(Table.PRESENCE, PresenceBands.NUMBERED, first, present, late, wake));
    var port =
        List.<Action.Spec>of(
            new Action.Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
            new Action.Spec.MatchField(Field.INPORT, Field.INPORT));
    int seconds = (int) DnsLimits.DIRECTLY.toSeconds();
    var direct = new Action.Learn(Table.PRESENT, 3, seconds, MOST_DIRECT, port);
    var busy = Match.of(Field.HEARTBEAT, ControllerHeartbeat.BUSY);
    out.flow(layer, Flow.of(Table.PRESENCE, PresenceBands.NUMBERED, busy, direct, wake));
  }

  private static Action heard(int priority, Duration time, Bits result) {
    var specs = List.<Action.Spec>of(new Action.Spec.LoadValue(result, Field.PUNT));
    return new Action.Learn(
        Table.PRESENT, priority, (int) time.toSeconds(), MOST_DIRECT + 3, specs);
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow();
    var port = placed.port();
    var from = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    int share = PortShare.of(uuid, network);
    placed.hosts().forEach(layer -> emitClient(port, share, from, layer, network, out));
  }

  /**
   * Emits the flows for the queries of a port, if its switch has names.
   *
   * @param share see {@link PortShare}
   * @param from matches the packets of the port on a chassis
   */
  static void emitClient(
      Port port, int share, Match from, Layer layer, Reads network, Emission.Sink out) {
    if (!network.ask(new HasNames(port.logicalSwitch()))) {
      return;
    }
    emitQueries(from, List.of(), layer, out);
    var present = from.and(Field.PUNT, Punt.DNS.number());
    var punt = new ProtocolLimit(port.logicalSwitch(), Protocol.DNS).punt(Punt.DNS, share, network);
    out.flow(layer, Flow.of(Table.SWITCH_IN_ASK, AskBands.QUESTIONS, present, punt));
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_ASK,
                AskBands.QUESTIONS,
                from.and(Field.PUNT, COPY),
                punt,
                load(Field.PUNT, 0))
            .then(Stage.LOOKUP));
  }

  /**
   * Finds the queries among some packets, and checks whether the controller has sent a heartbeat.
   *
   * @param first actions before this check
   */
  static void emitQueries(Match from, List<Action> first, Layer layer, Emission.Sink out) {
    var actions = new ArrayList<>(first);
    actions.add(load(Field.PUNT, 0));
    actions.add(resubmit(Table.PRESENT));
    for (var family : Family.values()) {
      var queries = family.of(from).and(Field.IP_PROTO, UDP).and(Field.UDP_DST, PORT);
      out.flow(
          layer,
          Flow.of(Table.SWITCH_IN_QUESTIONS, QuestionBands.DNS, queries, actions)
              .then(Table.SWITCH_IN_ASK));
    }
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    DnsNames.of(network.get(Dns.class, uuid).orElseThrow())
        .faults()
        .forEach(fault -> out.problem("Dns", uuid.toString(), fault + "; set one"));
  }
}
