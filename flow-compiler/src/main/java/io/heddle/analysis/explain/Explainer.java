package io.heddle.analysis.explain;

import io.heddle.analysis.explain.FirstHop.Hop;
import io.heddle.analysis.explain.NeighbourSearch.Asker;
import io.heddle.analysis.explain.PacketPath.Arrival;
import io.heddle.analysis.explain.PacketPath.Departure;
import io.heddle.analysis.explain.PacketPath.Start;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Family;
import io.heddle.framework.packet.Packet;
import io.heddle.model.analysis.Reachability.Step;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Explains whether a port, or a machine outside, reaches a port or an address. Sends two packets of
 * a connection and their replies through the compiled flows, with the packets that both VMs need
 * first, and describes what happens to them.
 */
public final class Explainer {
  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Question question;
  private final Places places;
  private final PhysicalNetwork physical;
  private final PacketPath path;
  private final Arrivals arrivals;
  private final List<Explanation.Leg> legs = new ArrayList<>();
  private final Set<String> assumptions = new LinkedHashSet<>();
  private final Predicate<Address> announced;
  private String networks = "";

  private Explainer(
      Snapshot snapshot, TracedNetwork network, Question question, Predicate<Address> announced) {
    this.announced = announced;
    this.snapshot = snapshot;
    this.network = network;
    this.question = question;
    this.places = new Places(snapshot);
    this.physical = new PhysicalNetwork(snapshot, network);
    this.path = new PacketPath(snapshot, network, places, question, legs);
    this.arrivals = new Arrivals(snapshot, question, physical);
  }

  /** Explains a question in a network without BGP. */
  public static Explanation explain(Snapshot snapshot, TracedNetwork network, Question question) {
    return explain(snapshot, network, question, address -> false);
  }

  /**
   * @param network made of the same snapshot
   * @param announced whether physical networks learn a route to an address by BGP
   */
  public static Explanation explain(
      Snapshot snapshot, TracedNetwork network, Question question, Predicate<Address> announced) {
    var explainer = new Explainer(snapshot, network, question, announced);
    var found = explainer.decide();
    var words = new TraceWords(explainer.places, network, explainer.physical);
    var steps =
        found.legs().stream().flatMap(leg -> words.steps(leg.reply(), leg.trace()).stream());
    return new Explanation(
        found.works(), found.verdict(), steps.toList(), found.legs(), found.assumptions());
  }

  /** Like {@link #explain} without BGP, but saves the time for describing the steps. */
  public static Explanation withoutSteps(
      Snapshot snapshot, TracedNetwork network, Question question) {
    return new Explainer(snapshot, network, question, address -> false).decide();
  }

  private Explanation decide() {
    try {
      return result(true, connect());
    } catch (Departure departure) {
      return result(true, departure.getMessage());
    } catch (Obstacle obstacle) {
      return result(false, obstacle.getMessage());
    }
  }

  private Explanation result(boolean works, String verdict) {
    var sentence = verdict + networks + NodeTranslations.of(legs, snapshot);
    return new Explanation(works, sentence, List.of(), legs, List.copyOf(assumptions));
  }

  /** Describes what happens to any packet. */
  public static List<Step> steps(Snapshot snapshot, TracedNetwork network, Trace trace) {
    var physical = new PhysicalNetwork(snapshot, network);
    return new TraceWords(new Places(snapshot), network, physical).steps(false, trace);
  }

  /**
   * Describes in a sentence why a packet was not delivered.
   *
   * @param what such as "the packet"
   */
  public static String loss(Snapshot snapshot, TracedNetwork network, Trace trace, String what) {
    return new Refusals(snapshot, network, Question.ANY, what)
        .by(trace)
        .or(
            () ->
                trace.drops().stream()
                    .findFirst()
                    .map(drop -> DropWords.of(what, drop, Optional.empty())))
        .or(
            () ->
                trace.handovers().stream()
                    .findFirst()
                    .map(
                        at ->
                            "%s goes from %s to the controller (%s)"
                                .formatted(what, at.host().name(), at.why().note())))
        .orElse(what + " is not delivered");
  }

  private record Route(PortEnd.Held source, Address destination) {}

  private String connect() throws Obstacle, Departure {
    var names = new Names(snapshot);
    var outside = names.outside(question.from());
    if (outside.isPresent()) {
      return new OutsideClient(snapshot, network, question, outside.get(), legs, assumptions)
          .connect();
    }
    var from = names.sender(question.from());
    var binding = from.binding(snapshot);
    if (RemoteChassis.is(chassis(binding), snapshot)) {
      throw new Obstacle(
          "%s is on the remote chassis %s; trace its packets with the controller of that host"
              .formatted(from.name(), network.host(chassis(binding)).name()));
    }
    var to = names.destination(question, Optional.of(from));
    var receiver = Optional.<UUID>empty();
    if (to.port().isPresent()) {
      receiver = Optional.of(chassis(to.port().get().binding(snapshot)));
      if (to.port().get().port().equals(from.port())) {
        throw new Obstacle(question.from() + " is both ends; name another port or address");
      }
    }
    networks = TenantNetworks.of(from, to.port());
    var route = route(from, to);
    var source = route.source();
    var asker = new Asker(from, source, chassis(binding), binding.getOfport());
    var hop = new FirstHop(snapshot, network, asker).towards(route.destination(), Optional.empty());
    var request =
        Probe.request(
            question, source.mac(), hop.mac(), from.tag(), source.ip(), route.destination());
    var start = new Start(chassis(binding), binding.getOfport(), LearnedState.NOTHING);
    Arrival arrived;
    try {
      arrived = send(false, hop, start, request, to.port(), receiver);
    } catch (Obstacle obstacle) {
      var unlinked = missingLink(to, route.destination());
      if (to.port().isPresent() && unlinked.isPresent()) {
        throw new Obstacle(unlinked.get());
      }
      unlinked.ifPresent(cause -> networks += "; " + cause);
      throw obstacle;
    }
    if (physical.of(arrived.at()).isPresent()) {
      missingLink(to, route.destination()).ifPresent(cause -> networks += "; " + cause);
    }
    if (arrived.answered(from)) {
      return arrivals.answered(route.destination());
    }
    var at = arrived.at();
    var hopBack =
        new WayBack(snapshot, network, places, physical)
            .from(at, legs.get(legs.size() - 1).trace());
    var learned = reply(arrived, hopBack, asker, route);
    // Connection tracking may treat the packets after the first reply differently.
    var first = List.copyOf(legs);
    legs.clear();
    try {
      var again = new Start(start.chassis(), start.ofport(), learned);
      var later = path.follow(false, again, Probe.later(question, request), to.port(), receiver);
      reply(later, hopBack, asker, route);
    } catch (Obstacle obstacle) {
      throw new Obstacle("the first packet and its reply pass, but then " + obstacle.getMessage());
    }
    legs.clear();
    legs.addAll(first);
    boolean unknownWayBack =
        arrivals.needsRoute(at)
            && Probe.source(at.packet()).equals(source.ip())
            && !announced.test(source.ip());
    var verdict = arrivals.reached(at, to, route.destination(), unknownWayBack);
    if (unknownWayBack) {
      throw new Obstacle(verdict);
    }
    return verdict;
  }

  /** An address may also belong to a machine outside, so for an address this is only a remark. */
  private Optional<String> missingLink(Destination to, Address destination) {
    return to.port()
        .or(
            () ->
                Optional.of(new Names(snapshot).holders(destination))
                    .filter(ports -> ports.size() == 1)
                    .map(List::getFirst))
        .flatMap(port -> new MissingLink(snapshot, places).to(port, destination, legs));
  }

  /** Follows the reply to a packet, and returns what the switches know afterwards. */
  private LearnedState reply(Arrival request, Hop hop, Asker client, Route route)
      throws Obstacle, Departure {
    var at = request.at();
    var back = new Start(at.host().chassis(), at.ofport(), request.learned());
    var reply = Probe.reply(question, at.packet(), hop.mac());
    var from = client.vm();
    var returned = send(true, hop, back, reply, Optional.of(from), Optional.of(client.chassis()));
    var replier = Probe.source(returned.at().packet());
    if (!replier.equals(route.destination())) {
      throw new Obstacle(
          "the reply comes from %s instead of %s, so %s ignores it: it does not pass the translation again; add an SNAT rule for %s"
              .formatted(
                  replier.toString(),
                  route.destination().toString(),
                  from.name(),
                  route.source().ip().toString()));
    }
    return returned.learned();
  }

  private static UUID chassis(PortBinding binding) {
    return UUID.fromString(binding.getChassis());
  }

  /** Chooses two addresses of the same family: IPv4 if possible, and then from one subnet. */
  private Route route(PortEnd from, Destination to) throws Obstacle {
    if (from.held().isEmpty()) {
      throw new Obstacle(from.name() + " has no IP address in its row (addresses)");
    }
    if (to.addresses().isEmpty()) {
      throw new Obstacle(
          question.to() + " has no IP address in its row (addresses); name its address instead");
    }
    var routes = new VmRoutes(snapshot, new Segment(snapshot, from.logicalSwitch()), from);
    return from.held().stream()
        .flatMap(
            held ->
                to.addresses().stream()
                    .filter(ip -> Family.of(ip) == Family.of(held.ip()))
                    .map(ip -> new Route(held, ip)))
        .min(
            Comparator.comparing((Route route) -> Family.of(route.destination()))
                .thenComparing(
                    route -> !routes.shareSubnet(route.source().ip(), route.destination())))
        .orElseThrow(() -> new Obstacle(mismatch(from, to)));
  }

  private String mismatch(PortEnd from, Destination to) {
    boolean six = to.addresses().get(0).isIpv6();
    var lacks = "%s has no %s address".formatted(from.name(), six ? "IPv6" : "IPv4");
    return AddressText.address(question.to()).isPresent()
        ? lacks + ", so it cannot send to " + question.to()
        : "%s, but %s has only %s".formatted(lacks, question.to(), to.addresses().get(0));
  }

  /**
   * Follows a packet, and then checks what its sender needs first. A cause that also drops the
   * packet itself, such as port security, is easier to understand there.
   */
  private Arrival send(
      boolean reply,
      Hop hop,
      Start start,
      Packet packet,
      Optional<PortEnd> target,
      Optional<UUID> receiver)
      throws Obstacle, Departure {
    assumptions.addAll(hop.assumptions());
    Arrival arrival;
    try {
      arrival = path.follow(reply, start, packet, target, receiver);
    } catch (Departure departure) {
      require(reply, hop);
      throw departure;
    }
    require(reply, hop);
    return arrival;
  }

  /** Shows the way of the packet that is lost, instead of one that is never sent. */
  private void require(boolean reply, Hop hop) throws Obstacle {
    if (hop.failure().isPresent()) {
      var trace = hop.failure().get().trace();
      legs.removeIf(leg -> leg.reply() == reply);
      legs.add(new Explanation.Leg(reply, trace));
      assumptions.addAll(hop.failure().get().assumptions());
      throw new Obstacle(hop.failure().get().sentence());
    }
  }
}
