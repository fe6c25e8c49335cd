package io.heddle.packets;

import static java.util.stream.Collectors.flatMapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Sets;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import io.heddle.model.observation.Mark;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.packets.Script.Entry;
import io.heddle.v1.ObservedConnection.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plays a file with observation switched on. The samples must agree with the drops that the tracer
 * finds by itself.
 */
final class ObservedReplay extends Replay {
  static final String OPTION = " options.observe=true";

  /** These tables drop frames that another host delivers, or that have served their purpose. */
  private static final Set<Table> SPARE_COPIES =
      Set.of(
          Table.DIRECT_IN,
          Table.RECOVERY_RESULT,
          Table.SWITCH_IN_ANSWER,
          Table.UPLINK,
          Table.RETURN,
          Table.SWITCH_LINK,
          Table.REPLICATE,
          Table.DELIVER,
          Table.SWITCH_OUT_STATELESS);

  /** Keeps the trace of the last packet. */
  static final class LastTrace implements TestScene.Witness {
    private Optional<Trace> last = Optional.empty();

    Trace get() {
      return last.orElseThrow();
    }

    @Override
    public void sent(
        TestScene scene, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
      last = Optional.of(trace);
    }

    @Override
    public void sentByVtep(
        TestScene scene,
        TracedNetwork.Host host,
        Address vtep,
        int vni,
        Packet packet,
        Trace trace) {
      last = Optional.of(trace);
    }
  }

  private final LastTrace last;

  ObservedReplay(Script script) {
    this(script, new LastTrace());
  }

  private ObservedReplay(Script script, LastTrace last) {
    super(script, Installation.NEW, last);
    this.last = last;
    if (script.entries().stream().noneMatch(entry -> entry.command().contains("NbGlobal"))) {
      scene.perform("row NbGlobal" + OPTION);
    }
  }

  /** Observation adds paths to the flows. */
  @Override
  List<String> play() {
    var faults = super.play();
    scene.network().chassis().forEach(host -> FlagPaths.check(Checks.flows(scene.network(), host)));
    return faults;
  }

  @Override
  boolean compares(Entry question) {
    return question.sends();
  }

  @Override
  void change(Entry entry) {
    var command = entry.command();
    boolean global = command.startsWith("row NbGlobal") && !command.contains(OPTION);
    scene.perform(global ? command + OPTION : command);
  }

  @Override
  void ask(Entry question) {
    super.ask(question);
    for (var table : rivalsOfMissFlows(scene)) {
      fault(question, "another flow has the priority of the miss flow in " + table);
    }
    if (ObservationOptions.of(scene.snapshot()).everywhere()) {
      wrongSample(last.get()).ifPresent(text -> fault(question, text));
    }
  }

  @Override
  boolean agrees(Entry question, List<String> actual) {
    return withoutUuids(question.expected()).equals(withoutUuids(actual));
  }

  /** The marks that the copies for {@link Table#OBSERVE} get. */
  static List<Mark> marks(Trace trace, boolean sampled) {
    return trace.hops().stream()
        .flatMap(Trace.Hop::allSteps)
        .filter(Trace.Copied.class::isInstance)
        .map(step -> ((Trace.Copied) step).steps())
        .filter(
            steps ->
                steps.size() >= 2
                    && steps.get(steps.size() - 1) instanceof Trace.Resubmitted to
                    && to.table() == Table.OBSERVE
                    && (!sampled || takesSample(to)))
        .map(steps -> ((Action.Load) ((Trace.Changed) steps.get(0)).action()).value().low())
        .map(source -> Mark.read(source, 0).orElseThrow())
        .toList();
  }

  private static boolean takesSample(Trace.Resubmitted to) {
    return to.steps().stream()
        .flatMap(step -> step instanceof Trace.Looked in ? in.hit().stream() : Stream.empty())
        .flatMap(hit -> hit.actions().stream())
        .anyMatch(Action.Sample.class::isInstance);
  }

  /** The tables in which another feature has flows of the same priority as a miss flow. */
  private static Set<Table> rivalsOfMissFlows(TestScene scene) {
    var tables =
        scene.network().chassis().stream()
            .flatMap(scene.network()::plan)
            .collect(
                partitioningBy(
                    unit -> unit.key().feature().equals("Observation"),
                    flatMapping(
                        unit ->
                            unit.flows().stream().filter(f -> f.priority() == 0).map(Flow::table),
                        toSet())));
    return Sets.intersection(tables.get(true), tables.get(false));
  }

  /** One more row changes the UUIDs of all later ones. */
  private static List<String> withoutUuids(List<String> lines) {
    return lines.stream()
        .map(line -> line.replaceAll("[-0-9a-f]{36}|0x\\w{12,}|\\d{7,}", ""))
        .toList();
  }

  private static long lookUps(Trace trace, Table table) {
    return trace.hops().stream()
        .flatMap(Trace.Hop::allSteps)
        .filter(step -> step instanceof Trace.Looked in && in.table() == table)
        .count();
  }

  /** Copies of floods and mirrors may be dropped while the packet itself arrives. */
  private static Optional<String> wrongSample(Trace trace) {
    var packet = trace.hops().get(0).packet();
    if ((packet.get(Field.ETH_DST).orElseThrow().low() & 0x0100_0000_0000L) != 0) {
      return Optional.empty();
    }
    var drops =
        marks(trace, false).stream()
            .map(Mark::cause)
            .filter(cause -> cause.verdict() != Verdict.ACCEPTED)
            .toList();
    if (trace.delivered()) {
      boolean copied =
          lookUps(trace, Table.PHYSICAL_OUT) > 1 || lookUps(trace, Table.TUNNEL_OUT) > 1;
      return drops.stream()
          .filter(cause -> cause.verdict() == Verdict.DROPPED)
          .filter(cause -> !copied && trace.drops().isEmpty())
          .findFirst()
          .map(cause -> "a delivered packet is sampled as " + cause);
    }
    // Open vSwitch itself drops the others, such as a frame to the port that it came by.
    return trace.drops().stream()
        .filter(drop -> drops.isEmpty() && List.of("", "no flow matched").contains(drop.why()))
        .filter(drop -> !SPARE_COPIES.contains(drop.table().orElseThrow()))
        .findFirst()
        .map(drop -> "no sample of a drop in " + drop.table().orElseThrow());
  }
}
