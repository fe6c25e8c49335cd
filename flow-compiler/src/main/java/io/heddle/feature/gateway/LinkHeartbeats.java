package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.output;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Link;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.framework.topology.Uplinks.Uplink;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.gateway.GatewayLink.Path;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Flows by which gateways watch each other over their physical network, as hosts watch them by
 * tunnel ({@link Heartbeats}). A gateway that reaches no other host by tunnel reports this in its
 * own questions and answers none, so that another gateway takes over. If neither of two gateways
 * reaches another host, the one with the lower key answers.
 *
 * <p>The source MAC address contains the key of the asking gateway and the number of its session
 * ({@link LinkSessions}), so that each network learns where each gateway is. A question goes to the
 * source address of the peer's own questions. So switches that flood no unknown unicast deliver it,
 * also after they have forgotten their addresses.
 */
public final class LinkHeartbeats implements Feature {
  static final long PREFIX = 0x0afe_8000_0000L;
  private static final int KIND = 26;
  private static final int FROM = 13;

  /** Set in answers that are not sent. */
  private static final int SILENT = 29;

  /** The meaning of a frame. */
  private enum Kind {
    QUESTION,
    /** A question from a gateway that reaches no other host by tunnel. */
    CUT_OFF,
    ANSWER;

    private long mac(int from, int to) {
      return PREFIX | (long) ordinal() << KIND | (long) from << FROM | to;
    }
  }

  /** The source address of the answers in one session of the gateway with this key. */
  static long answers(int key, int session) {
    return Kind.ANSWER.mac(session, key);
  }

  /** No host answered by tunnel. */
  private static final Match NOBODY = Action.FirstLive.none(Field.CHASSIS);

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(GatewayPeers.LINKS), LinkHeartbeats::emit));
  }

  private static void emit(Link link, Reads network, Emission.Sink out) {
    if (Stream.of(link.from(), link.to()).anyMatch(one -> Remotes.isRemote(one, network))) {
      return;
    }
    int peer = network.ask(new ChassisKey(link.to()));
    var reported = network.ask(new LinkSessions.Reported(link.from()));
    if (reported.isEmpty()) {
      var first = network.first(GatewayPeers.LINKS, link).orElseThrow();
      emit(link, peer, first.logicalSwitch(), network, out);
      return;
    }
    var switches = new HashMap<Path, UUID>();
    for (var way : new TreeSet<>(network.related(GatewayPeers.LINKS, link))) {
      path(new Site(way.logicalSwitch(), link.from()), network)
          .ifPresent(path -> switches.putIfAbsent(path, way.logicalSwitch()));
    }
    for (var session : reported) {
      if (session.peer() == peer && switches.containsKey(session.path())) {
        emit(link, session.number(), switches.get(session.path()), network, out);
      }
      if (session.peer() == peer && session.number() != peer) {
        out.flow(
            new Layer.Host(link.from()),
            Flow.of(
                Table.LINK_PEER,
                10,
                Action.FirstLive.found(Field.CHASSIS, WatchPort.linkSession(session.number())),
                load(Field.CHASSIS, 0, Action.FirstLive.WIDTH, WatchPort.linkSession(peer))));
      }
    }
  }

  private static Optional<Path> path(Site site, Reads network) {
    return network
        .first(Uplinks.UPLINKS, site)
        .map(uplink -> network.ask(new LinkSessions.PathOf(uplink.port())));
  }

  /** Emits the flows of the session with this number, which runs in this switch. */
  private static void emit(Link link, int number, UUID to, Reads network, Emission.Sink out) {
    var here = network.first(Uplinks.UPLINKS, new Site(to, link.from()));
    var there = network.first(Uplinks.UPLINKS, new Site(to, link.to()));
    if (here.isPresent() && there.isPresent()) {
      int from = network.ask(new ChassisKey(link.from()));
      emitQuestion(
          link, from, number, here.get().ofport(), asker(link, there.get(), network), network, out);
      emitAnswer(link, from, number, there.get(), network, out);
    }
  }

  /** The address from which the watched gateway asks the other one by this uplink. */
  private static long asker(Link link, Uplink there, Reads network) {
    int from = network.ask(new ChassisKey(link.from()));
    var path = network.ask(new LinkSessions.PathOf(there.port()));
    int number =
        network.ask(new LinkSessions.Reported(link.to())).stream()
            .filter(back -> back.peer() == from && back.path().equals(path))
            .mapToInt(GatewayLink::number)
            .findFirst()
            .orElse(from);
    return Kind.QUESTION.mac(network.ask(new ChassisKey(link.to())), number);
  }

  /** Flows of the gateway that watches the other one. */
  private static void emitQuestion(
      Link link, int from, int to, int uplink, long peer, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(link.from());
    int port = WatchPort.linkPackets(to);
    var actions =
        new ArrayList<Action>(
            List.of(
                Action.ctClear(),
                load(Field.DATAPATH, 0),
                load(Field.ETH_SRC, Kind.QUESTION.mac(from, to)),
                load(Field.ETH_DST, peer),
                Claims.UNROUTABLE));
    actions.addAll(CutOffGateways.reached(link.from(), Field.CHASSIS, network));
    out.flow(
        layer,
        Flow.of(
                Table.PHYSICAL_IN,
                PhysicalInBands.INTERFACES,
                Family.IPV4.of(Match.of(Field.IN_PORT, port)),
                actions)
            .then(Table.LINK_HEARTBEAT));
    var asks = Match.of(Field.ETH_SRC, Kind.QUESTION.mac(from, to));
    out.flow(layer, Flow.of(Table.LINK_HEARTBEAT, 10, asks, output(uplink)));
    out.flow(
        layer,
        Flow.of(
            Table.LINK_HEARTBEAT,
            20,
            asks.and(NOBODY),
            load(Field.ETH_SRC, Kind.CUT_OFF.mac(from, to)),
            output(uplink)));
    var answer = Match.of(Field.IN_PORT, uplink).and(Field.ETH_SRC, Kind.ANSWER.mac(to, from));
    out.flow(
        layer, Flow.of(Table.PHYSICAL_IN, PhysicalInBands.TAGS_AND_LINKS, answer, output(port)));
  }

  /** Flows of the gateway that answers. */
  private static void emitAnswer(
      Link link, int from, int to, Uplink there, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(link.to());
    int uplink = there.ofport();
    int key = network.ask(new ChassisKey(link.to()));
    var path = network.ask(new LinkSessions.PathOf(there.port()));
    var back = LinkSessions.of(new Link(link.to(), link.from()), path, network);
    long answer = Kind.ANSWER.mac(to, from);
    for (var kind : List.of(Kind.QUESTION, Kind.CUT_OFF)) {
      var asked = Match.of(Field.IN_PORT, uplink).and(Field.ETH_SRC, kind.mac(from, to));
      boolean always = kind == Kind.CUT_OFF && key < from;
      var actions = new ArrayList<Action>();
      actions.add(Action.ctClear());
      actions.add(load(Field.DATAPATH, 0));
      // Only while the session is down, so that a later failure of the link is noticed at once.
      var session = new Action.FirstLive(List.of(back.port()), Field.CHASSIS);
      actions.add(Action.clone(session, resubmit(Stage.HEARTBEATS)));
      out.flow(
          layer,
          Flow.of(
              Table.LINK_HEARTBEAT,
              10,
              NOBODY.and(Field.ETH_SRC, kind.mac(from, to)),
              ReturningGateways.heard(from, back, network)));
      actions.add(Action.mayReturn());
      actions.add(load(Field.ETH_DST, kind.mac(from, to)));
      actions.add(load(Field.ETH_SRC, answer));
      if (always) {
        actions.addAll(ReturningGateways.replace(from, key, network));
        actions.add(output(uplink));
      } else {
        actions.addAll(ReplacedGateways.markSilence(Field.ETH_SRC, SILENT));
        actions.addAll(CutOffGateways.reached(link.to(), Field.CHASSIS, network));
      }
      var flow = Flow.of(Table.PHYSICAL_IN, PhysicalInBands.TAGS_AND_LINKS, asked, actions);
      out.flow(layer, always ? flow : flow.then(Table.LINK_HEARTBEAT));
    }
    var answers = Match.of(Field.ETH_SRC, answer);
    out.flow(layer, Flow.of(Table.LINK_HEARTBEAT, 10, answers, output(uplink)));
    if (from < key) {
      var replaces = new ArrayList<>(ReturningGateways.replace(from, key, network));
      replaces.add(output(uplink));
      var cutOff = answers.and(Field.ETH_DST, Kind.CUT_OFF.mac(from, to));
      out.flow(layer, Flow.of(Table.LINK_HEARTBEAT, 15, cutOff, replaces));
    }
    out.flow(layer, Flow.of(Table.LINK_HEARTBEAT, 20, answers.and(NOBODY)));
  }
}
