package io.heddle.analysis.explain;

import io.heddle.analysis.explain.FirstHop.Hop;
import io.heddle.analysis.explain.NeighbourSearch.Asker;
import io.heddle.analysis.explain.PacketPath.Arrival;
import io.heddle.analysis.explain.PacketPath.Departure;
import io.heddle.analysis.explain.PacketPath.Start;
import io.heddle.analysis.explain.Question.Protocol;
import io.heddle.analysis.trace.Hashes;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.packet.Packet;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.observation.Conversations;
import io.heddle.model.observation.Entrances.Entrance;
import io.heddle.model.observation.Target;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.PortBinding;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Opens observed connections in one version of the flows, and reports how far they get. */
final class Attempts {
  /** How far a connection gets, in this order. */
  enum Progress {
    /** Rows do not show how its sender reaches the next hop. */
    UNSENT,
    LOST,
    /** It waits for the controller, which resolves a next hop or answers. */
    HANDED_OVER,
    ARRIVED,
    ANSWERED,
    /** Its later packets pass too, but ARP or DHCP does not. */
    CONTINUED,
    /** Only the outside's route for its replies is not known. */
    RESOLVED,
    COMPLETE
  }

  /**
   * @param backend the address after the first translation of the destination; empty without one
   * @param row the rule, policy or route that has dropped a packet
   */
  record Result(Progress progress, String reason, String backend, Optional<Row> row) {}

  /** First hops that are remembered. */
  private static final int HOPS = 1_000;

  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Places places;
  private final PhysicalNetwork physical;
  private final Map<List<Object>, Hop> hops = new HashMap<>();

  Attempts(Snapshot snapshot, TracedNetwork network) {
    this.snapshot = snapshot;
    this.network = network;
    this.places = new Places(snapshot);
    this.physical = new PhysicalNetwork(snapshot, network);
  }

  /**
   * Returns one result for each back end or next hop that switches can choose.
   *
   * @param entrance empty if the line's source is a port
   */
  List<Result> all(ObservedConnection line, Optional<Entrance> entrance) {
    var results = new ArrayList<Result>();
    for (var choice = new Choice(); choice.next(); ) {
      results.add(new Attempt(line, entrance, choice).run());
    }
    return results;
  }

  /** Takes each member in turn, up to the size of the largest group on the way. */
  private static final class Choice implements Hashes {
    private int number = -1;
    private int members = 1;

    boolean next() {
      return ++number < members;
    }

    private int among(int size) {
      members = Math.max(members, size);
      return number % size;
    }

    @Override
    public int ofDatapath(Packet packet) {
      return 0;
    }

    @Override
    public int member(Action.Select select, int hash) {
      return among(select.members());
    }

    @Override
    public int member(Action.Multipath multipath, Packet packet) {
      return among(multipath.members());
    }
  }

  private interface HopSearch {
    Hop run() throws Obstacle;
  }

  /** The search costs more than the connection, and a scan repeats it for each port. */
  private Hop hop(List<Object> ends, HopSearch search) throws Obstacle {
    if (hops.size() == HOPS) {
      hops.clear();
    }
    if (!hops.containsKey(ends)) {
      hops.put(ends, search.run());
    }
    return hops.get(ends);
  }

  private static Address ip(String text) {
    return AddressText.address(text).orElseThrow();
  }

  /** One connection with one choice of back end. */
  private final class Attempt {
    private final ObservedConnection line;
    private final Optional<Entrance> entrance;
    private final LearnedState first;
    private final Address source;
    private final Address destination;
    private final Optional<Protocol> protocol;
    private final Question question;
    private final List<Explanation.Leg> legs = new ArrayList<>();
    private final PacketPath path;
    private Progress progress = Progress.LOST;
    private Optional<PortEnd> sender = Optional.empty();
    private Optional<PortEnd> receiver = Optional.empty();
    private Optional<UUID> receiving = Optional.empty();

    Attempt(ObservedConnection line, Optional<Entrance> entrance, Hashes choice) {
      var target = entrance.map(Entrance::target).orElse(Target.of(line));
      this.line = line;
      this.entrance = entrance;
      this.first = LearnedState.NOTHING.choosingBy(choice);
      this.source = ip(line.getSource().getAddress());
      this.destination = ip(target.address());
      this.protocol =
          Stream.of(Protocol.values())
              .filter(one -> one.word().equals(target.protocol()))
              .findAny();
      var from = entrance.isPresent() ? source.toString() : line.getSource().getRow().getName();
      this.question =
          new Question(from, target.address(), protocol.orElse(Protocol.ICMP), target.port(), 0);
      this.path = new PacketPath(snapshot, network, places, question, legs);
    }

    Result run() {
      var reason = "";
      try {
        open();
        progress = Progress.COMPLETE;
      } catch (Departure beyond) {
        progress = Progress.COMPLETE;
      } catch (Obstacle obstacle) {
        reason = obstacle.getMessage();
        if (progress == Progress.LOST && isHandedOver()) {
          progress = Progress.HANDED_OVER;
        }
      }
      return new Result(progress, reason, backend(), refusing());
    }

    private Optional<PortEnd> port(ConnectionEnd end) {
      return snapshot
          .byName(LogicalSwitchPort.class, end.getRow().getName())
          .filter(port -> Conversations.isPort(end))
          .map(port -> PortEnd.of(snapshot, port));
    }

    private void open() throws Obstacle, Departure {
      receiver = port(line.getDestination()).filter(port -> port.has(destination));
      if (receiver.isPresent()) {
        receiving = Optional.of(UUID.fromString(receiver.get().binding(snapshot).getChassis()));
      }
      if (entrance.isPresent()) {
        var hop = new Hop(entrance.get().mac().low(), Optional.empty(), List.of());
        exchange(uplink(entrance.get().port()), NeighbourSearch.UNKNOWN, hop);
        return;
      }
      var from =
          port(line.getSource())
              .orElseThrow(() -> new Obstacle("the port " + question.from() + " is deleted"));
      var binding = from.binding(snapshot);
      var chassis = UUID.fromString(binding.getChassis());
      long mac =
          Stream.concat(
                  from.held().stream()
                      .filter(one -> one.ip().equals(source))
                      .map(PortEnd.Held::mac),
                  PortEnd.addresses(from.port()).map(known -> known.mac()))
              .findFirst()
              .orElse(NeighbourSearch.UNKNOWN);
      var held = new PortEnd.Held(source, mac);
      sender = Optional.of(from.with(held));
      progress = Progress.UNSENT;
      if (RemoteChassis.is(chassis, snapshot)) {
        throw new Obstacle(from.name() + " is on a remote chassis");
      }
      var asker = new Asker(sender.get(), held, chassis, binding.getOfport());
      var hop =
          hop(
              List.of(from.name(), source, destination),
              () -> new FirstHop(snapshot, network, asker).towards(destination, Optional.empty()));
      progress = Progress.LOST;
      exchange(binding, mac, hop);
    }

    private PortBinding uplink(String port) throws Obstacle {
      var near = receiving.or(() -> physical.holder(destination)).map(UUID::toString).orElse("");
      return snapshot
          .values(PortBinding.class, "logical_port", port)
          .filter(binding -> binding.getOfport() != 0)
          .min(Comparator.comparing(binding -> !binding.getChassis().equals(near)))
          .orElseThrow(() -> new Obstacle("no host has the provider port " + port));
    }

    private void exchange(PortBinding from, long mac, Hop hop) throws Obstacle, Departure {
      // The provider bridge removes the VLAN tag of a frame from outside.
      int tag = sender.map(PortEnd::tag).orElse(0);
      var request =
          protocol.isPresent()
              ? Probe.request(question, mac, hop.mac(), tag, source, destination)
              : Probe.other(
                  Integer.parseInt(line.getProtocol()), mac, hop.mac(), tag, source, destination);
      var start = new Start(UUID.fromString(from.getChassis()), from.getOfport(), first);
      var arrived = path.follow(false, start, request, receiver, receiving);
      var at = arrived.at();
      progress = Progress.ARRIVED;
      var needed = new ArrayList<>(List.of(hop));
      // A router answers pings itself.
      if (protocol.isPresent() && !Probe.isReply(at.packet())) {
        var way = legs.get(legs.size() - 1).trace();
        var back =
            hop(
                List.of(
                    at.host().chassis(),
                    at.ofport(),
                    Probe.source(at.packet()),
                    Probe.destination(at.packet())),
                () -> new WayBack(snapshot, network, places, physical).from(at, way));
        needed.add(back);
        var learned = reply(arrived, back, start);
        progress = Progress.ANSWERED;
        var again = new Start(start.chassis(), start.ofport(), learned);
        var later = Probe.later(question, request);
        reply(path.follow(false, again, later, receiver, receiving), back, start);
      }
      progress = Progress.CONTINUED;
      var failure = needed.stream().flatMap(one -> one.failure().stream()).findFirst();
      if (failure.isPresent()) {
        legs.add(new Explanation.Leg(false, failure.get().trace()));
        throw new Obstacle(failure.get().sentence());
      }
      progress = Progress.RESOLVED;
      if (new Arrivals(snapshot, question, physical).needsRoute(at)
          && Probe.source(at.packet()).equals(source)) {
        throw new Obstacle(
            "it leaves without SNAT, so replies need a route to %s outside"
                .formatted(source.toString()));
      }
    }

    private LearnedState reply(Arrival request, Hop hop, Start client) throws Obstacle, Departure {
      var at = request.at();
      var start = new Start(at.host().chassis(), at.ofport(), request.learned());
      var reply = Probe.reply(question, at.packet(), hop.mac());
      var returned = path.follow(true, start, reply, sender, sender.map(any -> client.chassis()));
      var replier = Probe.source(returned.at().packet());
      if (!replier.equals(destination)) {
        throw new Obstacle(
            "the reply comes from %s instead of %s"
                .formatted(replier.toString(), destination.toString()));
      }
      return returned.learned();
    }

    private Stream<Trace> last() {
      return legs.stream().skip(Math.max(0, legs.size() - 1)).map(Explanation.Leg::trace);
    }

    private boolean isHandedOver() {
      return last()
          .flatMap(trace -> trace.handovers().stream())
          .map(at -> at.why().reason())
          .anyMatch(reason -> !reason.error() && !reason.copy());
    }

    private Optional<Row> refusing() {
      return last()
          .filter(trace -> progress != Progress.COMPLETE)
          .flatMap(trace -> trace.decisions().stream())
          .flatMap(decided -> network.row(decided).stream())
          .filter(
              row ->
                  row.value() instanceof Acl acl
                      ? Set.of("drop", "reject").contains(acl.getAction())
                      : row.value() instanceof LogicalRouterPolicy policy
                          ? policy.getAction().equals("drop")
                          : row.value() instanceof StaticRoute route
                              && route.getNexthop().equals("discard"))
          .reduce((earlier, later) -> later);
    }

    private String backend() {
      return legs.stream()
          .flatMap(leg -> leg.trace().hops().stream())
          .flatMap(Trace.Hop::allSteps)
          .filter(Trace.Tracked.class::isInstance)
          .flatMap(step -> ((Trace.Tracked) step).action().translation().stream())
          .filter(translation -> translation.kind() == Translation.Kind.DESTINATION)
          .flatMap(translation -> translation.addresses().stream())
          .map(range -> range.first().toString())
          .findFirst()
          .orElse("");
    }
  }
}
