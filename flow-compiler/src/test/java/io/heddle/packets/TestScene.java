package io.heddle.packets;

import io.heddle.analysis.explain.Explainer;
import io.heddle.analysis.explain.Question;
import io.heddle.analysis.trace.Failures;
import io.heddle.analysis.trace.Hashes;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TraceText;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.WordReader;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.FirstRows;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.gateway.GatewayLink.Path;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.StoppableTime;
import io.heddle.v1.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The network of one data file, by default in a new {@link Installation}. Its commands:
 *
 * <pre>
 * host NAME TYPE[,TYPE] IP [mtu MTU] [without CAPABILITY]…
 *                                     a host with all its encapsulations and the capabilities that
 *                                     its datapath lacks; repeat the command to change them
 * switch NAME ["KEY=VALUE"…]          a switch with that other_config; repeat it to change these
 * port NAME on SWITCH [at HOST] [disabled] [addresses "ADDRESSES"…]
 * bind PORT at HOST [as INTERFACE]    an interface with that iface-id appears
 * unbind INTERFACE [at HOST]          it disappears
 * move INTERFACE to HOST              it disappears from its host and appears there
 * enable PORT | disable PORT
 * fail HOST switch|tunnels|link       its switch stops, or its tunnels or links to physical
 *                                     networks carry nothing; others notice
 * fail HOST network NAME VLAN         only its link to this network carries nothing; 0 is untagged
 * fail HOST tunnel OTHER              only the tunnel between these two carries nothing
 * fail HOST watches                   it has no ports yet by which it watches gateways
 * mend HOST                           it works again
 * addresses PORT ["ADDRESSES"…]       replaces the port's addresses
 * row KIND FIELD=VALUE…               any row; FIELD.KEY=VALUE for a map, repeated for a list;
 *                                     a row without a name is referred to by one FIELD=VALUE
 * set KIND NAME FIELD=VALUE…          changes these fields; NAME may be FIELD=VALUE instead
 * add|remove KIND NAMES FIELD=VALUE…  the same for single entries of maps and lists; commas separate
 *                                     the names or UUIDs
 * delete port|switch|host|KIND NAME   or, instead of a name, FIELD=VALUE…
 * send INTERFACE [at HOST] PACKET     prints where the packet and the controller's replies to its
 *                                     packet-ins come out, or else where and why they do not
 * send vtep IP vni VNI at HOST PACKET the same for a frame from a VTEP of EVPN
 * inject at HOST STAGE [REGISTER=HEX…] PACKET
 *                                     the same for a packet of the controller, in generated files
 * trace INTERFACE [at HOST] PACKET    the same with every step; the switches learn nothing from it
 * recirculations INTERFACE [at HOST] PACKET
 *                                     prints how often it comes back from each host's datapath; the
 *                                     switches learn nothing from it
 * decide INTERFACE [at HOST] [ct STATE[,STATE]…]… PACKET
 *                                     prints what access rules decide, and the result; ct assumes
 *                                     the packet's connection state
 * explain FROM TO [PROTOCOL PORT] [size BYTES]
 *                                     prints whether a port reaches another one, and why
 * learned                             prints what the switches have learned
 * problems                            prints the problems
 * </pre>
 *
 * MACs may be short, as in {@code 0a:01}. {@link Checks} is a witness that checks the invariants of
 * the compiler.
 */
public final class TestScene {
  static final Set<String> COMMANDS =
      Set.of(
          "host",
          "switch",
          "port",
          "bind",
          "unbind",
          "move",
          "enable",
          "disable",
          "fail",
          "mend",
          "addresses",
          "row",
          "set",
          "add",
          "remove",
          "delete",
          "send",
          "inject",
          "trace",
          "recirculations",
          "decide",
          "learned",
          "explain",
          "problems");

  /** Receives the events of a scene. */
  public interface Witness {
    /** Ignores all events. */
    Witness NOBODY = new Witness() {};

    /** All effects of the changes are complete. A packet or a question follows. */
    default void settled(TestScene scene) {}

    /** A packet was sent, and the tracer returned this trace. */
    default void sent(
        TestScene scene, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {}

    /** The same for a frame from a VTEP. */
    default void sentByVtep(
        TestScene scene,
        TracedNetwork.Host host,
        Address vtep,
        int vni,
        Packet packet,
        Trace trace) {}

    /** The same for a packet of the controller. */
    default void injected(TestScene scene, TracedNetwork.Host host, Injection sent, Trace trace) {}

    /** Whether the rows themselves leave the choice between these flows to the switch. */
    default boolean isHarmless(Trace.Looked ambiguous) {
      return false;
    }

    /** The file asked what the switches have learned, and the tracer returned this. */
    default void learned(TestScene scene, LearnedState learned) {}

    /** Rows have changed. This method must update the network to the new snapshot. */
    default void changing(Network network, Snapshot after, List<Change> changes) {
      network.update(after, changes);
    }
  }

  private final PacketInReceiver replies;
  private final Store store;
  private final Network network = new Network(Features.ALL);
  private final Witness witness;
  private final Installation installation;

  /** What does not work, by the name of the host. */
  private final Map<String, String> failed = new HashMap<>();

  /** Pairs of hosts whose tunnel does not work. */
  private final Set<Set<String>> separated = new HashSet<>();

  private final Set<Failures.Cut> cut = new HashSet<>();

  private Snapshot snapshot = FirstRows.NEW_STORE;
  private LearnedState learned = LearnedState.NOTHING;

  /** The network for traces; empty from a change until the next trace. */
  private Optional<TracedNetwork> fabric = Optional.empty();

  /**
   * @param store an empty store that completes commits at once and has no other writers
   */
  public TestScene(Store store, Witness witness) {
    this(store, witness, Installation.NEW);
  }

  /** Creates a scene for a test whose subject is another kind of installation. */
  public TestScene(Store store, Witness witness, Installation installation) {
    this.installation = installation;
    this.store = store.valid();
    this.witness = witness;
    this.replies = Features.replies(store, StoppableTime.stopped());
    this.store.subscribe((after, changes) -> step(after, changes));
    network.update(snapshot, List.of());
  }

  /** Lets the switches choose other back ends and next hops than the first. */
  public void chooseBy(Hashes hashes) {
    learned = learned.choosingBy(hashes);
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public Network network() {
    return network;
  }

  public TracedNetwork fabric() {
    if (fabric.isEmpty()) {
      fabric = Optional.of(compiled());
    }
    return fabric.get();
  }

  /**
   * Executes a command and returns its output.
   *
   * @throws IllegalArgumentException if it cannot be executed
   */
  public List<String> perform(String command) {
    var words = new WordReader(command);
    var verb = words.word("a command");
    if (Script.asks(verb)) {
      settle();
    }
    switch (verb) {
      case "send", "trace", "recirculations" -> {
        return send(words, verb, command);
      }
      case "inject" -> {
        return inject(Injected.parse(command));
      }
      case "decide" -> {
        return decisions(words, command);
      }
      case "explain" -> {
        var asked = Question.of(List.of(command.split(" ")).subList(1, command.split(" ").length));
        var explanation = Explainer.explain(snapshot, fabric(), asked);
        var lines = new ArrayList<>(List.of(explanation.verdict()));
        Reachability.lines(explanation.steps()).forEach(line -> lines.add("  " + line));
        return shortened(lines.stream());
      }
      case "problems" -> {
        return problems();
      }
      case "learned" -> {
        return learned();
      }
      case "fail" -> {
        var host = words.word("a host");
        var part = words.word("what fails");
        if (part.equals("tunnel")) {
          separated.add(Set.of(host, words.word("another host")));
        } else if (part.equals("network")) {
          var path = new Path(words.word("a network"), words.number("a VLAN, or 0", Short.SIZE));
          cut.add(new Failures.Cut(host, path));
        } else {
          failed.put(host, part);
        }
        fabric = Optional.empty();
      }
      case "mend" -> {
        var host = words.word("a host");
        failed.remove(host);
        cut.removeIf(link -> link.host().equals(host));
        separated.removeIf(pair -> pair.contains(host));
        fabric = Optional.empty();
      }
      default -> change(command);
    }
    return List.of();
  }

  public Failures failures() {
    return new Failures(
        failed("switch"), failed("tunnels"), separated, failed("link"), cut, failed("watches"));
  }

  private Set<String> failed(String part) {
    return failed.entrySet().stream()
        .filter(failure -> failure.getValue().equals(part))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private void change(String command) {
    var operations = Edits.read(snapshot, installation, command);
    commit(operations.get(0));
    for (var more : operations.subList(1, operations.size())) {
      settle();
      commit(more);
    }
  }

  /** Completes all effects of the changes so far. */
  void settle() {
    learned = learned.in(fabric());
    witness.settled(this);
  }

  private void commit(List<Operation> operations) {
    if (store.commit(Edit.observation(operations)).join() instanceof Outcome.Refused refused) {
      throw new IllegalArgumentException("refused: " + refused);
    }
  }

  private void step(Snapshot after, List<Change> changes) {
    witness.changing(network, after, changes);
    snapshot = after;
    fabric = Optional.empty();
  }

  private TracedNetwork compiled() {
    Map<UUID, List<io.heddle.framework.plan.Unit>> plans =
        network.chassis().stream().collect(Collectors.toMap(c -> c, c -> network.plan(c).toList()));
    Function<UUID, List<io.heddle.framework.plan.Unit>> planned =
        chassis -> plans.getOrDefault(chassis, List.of());
    return failures().equals(Failures.NONE)
        ? TracedNetwork.of(snapshot, planned)
        : TracedNetwork.of(snapshot, planned, failures());
  }

  private List<String> sendFromVtep(WordReader words, String command) {
    var vtep = AddressText.address(words.word("an address")).orElseThrow();
    words.expect("vni");
    int vni = words.number("a VNI", 24);
    words.expect("at");
    var name = words.word("a host");
    var host =
        fabric().hosts().stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
    var packet = Packet.parse(command.substring(Script.packetAt(command)));
    var trace = answered(Tracer.fromVtep(fabric(), learned, host.chassis(), vtep, vni, packet));
    checkDefinite(trace);
    learned = trace.learned();
    witness.sentByVtep(this, host, vtep, vni, packet, trace);
    return answer(trace);
  }

  private void checkDefinite(Trace trace) {
    var open = trace.ambiguities().stream().filter(one -> !witness.isHarmless(one)).toList();
    if (!open.isEmpty()) {
      throw new IllegalArgumentException("ambiguous: " + open);
    }
  }

  private List<String> inject(Injected sent) {
    var host =
        fabric().hosts().stream()
            .filter(one -> one.name().equals(sent.host()))
            .findFirst()
            .orElseThrow();
    var trace = answered(follow(sent.injection(), learned, host.chassis()));
    checkDefinite(trace);
    learned = trace.learned();
    witness.injected(this, host, sent.injection(), trace);
    return answer(trace);
  }

  private List<String> send(WordReader words, String verb, String command) {
    if (verb.equals("send") && words.take("vtep")) {
      return sendFromVtep(words, command);
    }
    var name = words.word("an interface");
    var from = place(name, words.take("at") ? words.word("a host") : "");
    var packet = Packet.parse(command.substring(Script.packetAt(command)));
    var trace =
        answered(Tracer.trace(fabric(), learned, from.host().chassis(), from.ofport(), packet));
    checkDefinite(trace);
    if (verb.equals("trace")) {
      return shortened(TraceText.of(fabric(), trace).lines());
    } else if (verb.equals("recirculations")) {
      return trace.hops().stream()
          .map(hop -> hop.host().name() + ": " + hop.effort().recirculations())
          .toList();
    }
    learned = trace.learned();
    witness.sent(this, from.host(), from.ofport(), packet, trace);
    return answer(trace);
  }

  private List<String> decisions(WordReader words, String command) {
    var name = words.word("an interface");
    var from = place(name, words.take("at") ? words.word("a host") : "");
    var states = new ArrayList<Set<ConnectionState>>();
    while (words.take("ct")) {
      states.add(ConnectionState.parse(words.word("a state")));
    }
    var packet = Packet.parse(command.substring(Script.packetAt(command)));
    var known = states.isEmpty() ? learned : learned.assuming(states);
    var trace = Tracer.trace(fabric(), known, from.host().chassis(), from.ofport(), packet);
    var decided = trace.decisions().stream().map(d -> TraceText.decision(fabric(), d));
    return Stream.concat(shortened(decided).stream(), answer(trace).stream()).toList();
  }

  /** Adds the controller's replies to packet-ins, and what becomes of them. */
  private Trace answered(Trace trace) {
    var hops = new ArrayList<>(trace.hops());
    var handovers = new ArrayDeque<>(trace.handovers());
    var known = trace.learned();
    while (!handovers.isEmpty()) {
      var handover = handovers.removeFirst();
      var punted = new PuntedPacket(handover.why(), handover.packet(), handover.registers());
      if (!network.accepts(handover.host().chassis(), punted)) {
        throw new AssertionError("the controller would ignore " + text(handover));
      }
      var answers = new ArrayList<Injection>();
      replies.punted(handover.host().chassis(), punted, answers::add);
      for (var answer : answers) {
        var more = follow(answer, known, handover.host().chassis());
        hops.addAll(more.hops());
        handovers.addAll(more.handovers());
        known = more.learned();
      }
    }
    return new Trace(hops, known);
  }

  private Trace follow(Injection answer, LearnedState known, UUID chassis) {
    return Tracer.trace(
        fabric(), known, chassis, answer.table(), answer.registers(), answer.packet());
  }

  private List<String> answer(Trace trace) {
    var deliveries = trace.deliveries();
    var dropped = trace.delivered() ? List.<Trace.Drop>of() : trace.drops();
    var sent =
        Stream.of(
                deliveries.stream().map(TestScene::text),
                trace.departures().stream()
                    .map(one -> shortened(TraceText.departure(fabric(), one))),
                trace.handovers().stream().map(TestScene::text))
            .flatMap(lines -> lines);
    var drops = shortened(dropped.stream().map(d -> TraceText.drop(fabric(), d)).distinct());
    return Stream.concat(sent.sorted(), drops.stream()).toList();
  }

  /** The output for a packet that leaves by an interface. */
  public static String text(String host, String name, Packet packet) {
    return shortened(host + " " + name + ": " + packet);
  }

  public static String text(Trace.Delivery delivery) {
    return shortened(
        delivery.host().name() + " " + delivery.to().name() + ": " + delivery.packet());
  }

  /** The output for a packet-in. */
  public static String text(Trace.Handover handover) {
    return shortened(TraceText.handover(handover));
  }

  private record Place(TracedNetwork.Host host, int ofport) {}

  private Place place(String name, String hostName) {
    var places =
        fabric().hosts().stream()
            .filter(host -> hostName.isEmpty() || host.name().equals(hostName))
            .flatMap(
                host ->
                    host.wires().entrySet().stream()
                        .filter(
                            e ->
                                e.getValue() instanceof TracedNetwork.Wire.Interface i
                                    && i.name().equals(name))
                        .map(e -> new Place(host, e.getKey())))
            .toList();
    if (places.size() != 1) {
      throw new IllegalArgumentException(places.size() + " hosts have an interface " + name);
    }
    return places.get(0);
  }

  private List<String> problems() {
    return shortened(
        network.problems().stream()
            .map(Remedies::require)
            .map(p -> p.kind() + " " + p.name() + ": " + p.message())
            .sorted());
  }

  private List<String> learned() {
    witness.learned(this, learned);
    var hosts =
        fabric().hosts().stream()
            .collect(Collectors.toMap(TracedNetwork.Host::name, TracedNetwork.Host::chassis));
    return hosts.keySet().stream()
        .sorted()
        .flatMap(host -> learned.of(hosts.get(host)).stream().map(e -> host + " " + e))
        .toList();
  }

  private static List<String> shortened(Stream<String> lines) {
    return lines.map(TestScene::shortened).toList();
  }

  private static String shortened(String line) {
    return line.replaceAll(
            "(?<![:\\p{XDigit}])(\\p{XDigit}{2})(:00){4}:(\\p{XDigit}{2})(?![:\\p{XDigit}])",
            "$1:$3")
        .replace("ff:ff:ff:ff:ff:ff", "broadcast");
  }
}
