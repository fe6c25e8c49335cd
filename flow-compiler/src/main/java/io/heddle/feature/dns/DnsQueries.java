package io.heddle.feature.dns;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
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
 * ControllerHeartbeat}). Otherwise queries go to the resolver that the VM has asked. So do the
 * queries of a client that asks for more other names than the controller reads ({@link Bypass}).
 */
public final class DnsQueries implements Feature {
  static final int UDP = 17;
  static final int PORT = 53;

  /**
   * In {@link Field#PUNT}: the heartbeat is late, so the query goes to both the resolver and the
   * controller.
   */
  static final Bits COPY = Bits.of(0x100 | Punt.DNS.number());

  /** Limit on the bypasses of one scope and IP version on a chassis. */
  private static final int MOST_BYPASSES = 1_024;

  /** Two flows for each bypass, and three for the heartbeats. */
  private static final int LEARNED = 2 * MOST_BYPASSES + 3;

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.repliedWith(
            Set.of(Punt.DNS, Punt.DNS_BYPASS),
            services ->
                new DnsReplies(services.store(), services.problems(), services.scheduler())),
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
    var wake = new Action.Learn(Table.PRESENT, 0, 1, LEARNED, List.of());
    var first = Match.of(Field.HEARTBEAT, ControllerHeartbeat.FIRST);
    out.flow(layer, Flow.of(Table.PRESENCE, PresenceBands.NUMBERED, first, present, late, wake));
    for (var scope : Bypass.Scope.values()) {
      for (var request : scope.requests()) {
        var specs = scope.specs(request);
        var direct = bypass(4, DnsLimits.UNCOUNTED, specs, 0);
        var counted = bypass(3, DnsLimits.BYPASS, specs, Punt.DNS_BYPASS.number());
        out.flow(
            layer, Flow.of(Table.PRESENCE, PresenceBands.NUMBERED, request, direct, counted, wake));
      }
    }
  }

  private static Action bypass(int priority, Duration time, List<Action.Spec> match, int result) {
    var specs = new ArrayList<>(match);
    specs.add(new Action.Spec.LoadValue(Bits.of(result), Field.PUNT));
    return new Action.Learn(Table.PRESENT, priority, (int) time.toSeconds(), LEARNED, specs);
  }

  private static Action heard(int priority, Duration time, Bits result) {
    var specs = List.<Action.Spec>of(new Action.Spec.LoadValue(result, Field.PUNT));
    return new Action.Learn(Table.PRESENT, priority, (int) time.toSeconds(), LEARNED, specs);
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
    out.flow(layer, copying(from.and(Field.PUNT, COPY), punt));
    var bypassing = from.and(Field.PUNT, Punt.DNS_BYPASS.number());
    out.flow(layer, copying(bypassing, Action.punt(Punt.DNS_BYPASS, share)));
  }

  private static Flow copying(Match queries, Action punt) {
    return Flow.of(Table.SWITCH_IN_ASK, AskBands.QUESTIONS, queries, punt, load(Field.PUNT, 0))
        .then(Stage.LOOKUP);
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
    network
        .ask(new RecordFaults(uuid))
        .faults()
        .forEach(fault -> out.problem("Dns", uuid.toString(), fault + "; set one"));
  }
}
