package io.heddle.compiler;

import io.heddle.engine.Engine;
import io.heddle.engine.Engine.Changed;
import io.heddle.engine.Query;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.EmissionQuery;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import io.heddle.framework.plan.Units;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.Problem;
import io.heddle.model.progress.PlanHashes;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Workers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The compiled network: the layers of every chassis, their units, and all problems and routes.
 * Follows the store's snapshots step by step and returns what each step changed. Not thread-safe.
 */
public final class Network {
  /**
   * The changes of one step.
   *
   * @param units changed units of each layer
   * @param placements chassis with other layers than before
   * @param problems those that ended and began
   * @param routes changes of the routes for BGP
   */
  public record Step(
      Map<Layer, UnitChanges> units,
      Map<UUID, LayerChanges> placements,
      ProblemChanges problems,
      Announcements.Changes routes) {}

  /** A problem may be in both lists. */
  public record ProblemChanges(List<Problem> removed, List<Problem> added) {
    ProblemChanges() {
      this(new ArrayList<>(), new ArrayList<>());
    }
  }

  /**
   * A layer's former version, its new and changed units, and the keys of removed ones; each once.
   */
  public record UnitChanges(Units before, List<Unit> set, List<UnitKey> removed) {
    /** Number of changed and removed units. */
    public int size() {
      return set.size() + removed.size();
    }
  }

  private final HeapGuard heap;
  private Engine engine;
  private final Map<Layer, Units> units = new ConcurrentHashMap<>();
  private RepeatedFlows repeated = new RepeatedFlows();
  private final Map<UUID, Set<Layer>> placements = new ConcurrentHashMap<>();
  private final Map<UUID, Placement.Layers> hosts = new ConcurrentHashMap<>();
  private final PacketOrigins origins = new PacketOrigins();
  private volatile boolean compiled;
  private boolean astray;
  private final Map<Query<?>, List<Problem>> problems = new LinkedHashMap<>();
  private final Map<Query<?>, List<Announcement>> announcements = new HashMap<>();
  private Snapshot snapshot = Snapshot.empty();

  public Network(List<Feature> features) {
    this(features, new HeapGuard("", () -> false));
  }

  /** After a {@link HeapGuard.Full} from an update or a trial, only {@link #discard} is valid. */
  Network(List<Feature> features, HeapGuard heap) {
    this.heap = heap;
    this.engine = NetworkEngine.of(features);
    engine.observe(_ -> heap.step());
  }

  /** Compiles a whole snapshot. */
  public static Network of(List<Feature> features, Snapshot snapshot) {
    var network = new Network(features);
    network.update(snapshot, all(snapshot));
    return network;
  }

  /** Returns the changes from the empty snapshot to this one. */
  public static List<Change> all(Snapshot snapshot) {
    return Schema.rows().kinds().stream()
        .flatMap(
            kind ->
                snapshot.rows(kind).values().stream()
                    .map(r -> new Change(kind, r.uuid(), Optional.empty(), Optional.of(r))))
        .toList();
  }

  /**
   * Moves on to a new snapshot.
   *
   * @param changes all differences between the last snapshot and this one
   */
  public Step update(Snapshot next, Collection<Change> changes) {
    return update(next, changes, Workers.NONE);
  }

  /** The same with more threads, which only the first update can use for its queries. */
  public Step update(Snapshot next, Collection<Change> changes, Workers workers) {
    snapshot = next;
    var stepUnits = new LinkedHashMap<Layer, UnitChanges>();
    var answers = engine.update(next, changes, workers);
    var replaced = LayerChanges.of(answers);
    replaced.forEach(this::place);
    var routes = new Announcements.Changes();
    var reported = new ProblemChanges();
    for (var changed : answers) {
      heap.step();
      report(changed.root(), apply(changed, stepUnits), reported);
      announce(changed, routes);
    }
    workers.forEach(stepUnits.entrySet(), one -> replace(one.getKey(), one.getValue()));
    compiled = true;
    return new Step(stepUnits, replaced, reported, routes);
  }

  /**
   * Tells what {@link #update} would change. Only the engine goes to the other snapshot and back,
   * so units, followers and the check of packet-ins never see it.
   */
  Trial tryOut(Snapshot other, List<Change> changes) {
    astray = true;
    var changed = engine.update(other, changes);
    engine.update(snapshot, changes.stream().map(Change::inverse).toList());
    astray = false;
    return new Trial(this, problems, changed);
  }

  /**
   * Frees the memory of all flows and queries. Afterwards the network has no valid plans, and
   * serves only {@link #accepts} and {@link #arePeers}, for the flows that the hosts still have.
   */
  void discard() {
    engine = NetworkEngine.of(List.of());
    units.clear();
    repeated = new RepeatedFlows();
    problems.clear();
    announcements.clear();
  }

  /** Whether the engine has failed in {@link #tryOut}. */
  boolean isAstray() {
    return astray;
  }

  /**
   * Whether a chassis can have sent a packet-in. Any thread may call this. Before the first update
   * all can, because BFD sessions and neighbours must outlast the start of a controller.
   */
  public boolean accepts(UUID chassis, PuntedPacket packet) {
    return !compiled || origins.accepts(layers(chassis), packet);
  }

  /** Whether two chassis have flows for a tunnel between them. Any thread may call this. */
  public boolean arePeers(UUID one, UUID other) {
    return knows(one, other) && knows(other, one);
  }

  private boolean knows(UUID chassis, UUID other) {
    var here = hosts.get(chassis);
    var there = hosts.get(other);
    return here != null
        && there != null
        && here.end().reaches(there.end())
        && (there.end().hub()
            || layers(chassis).contains(new Layer.Peer(there.asPeer(), here.end().tunnels())));
  }

  /** Applies a changed answer; returns its problems. */
  private List<Problem> apply(Changed<?> changed, Map<Layer, UnitChanges> stepUnits) {
    if (changed.root() instanceof Placement own) {
      var after = changed.after().map(Placement.Layers.class::cast);
      hosts.compute(own.chassis(), (chassis, before) -> after.orElse(null));
      return after.map(Placement.Layers::problems).orElse(List.of());
    } else if (changed.root() instanceof EmissionQuery<?> emitted) {
      var after = emission(changed.after());
      apply(emitted, emission(changed.before()), after, stepUnits);
      return after.problems();
    } else if (changed.root() instanceof PacketOrigins.Root) {
      origins.replace(changed.before(), changed.after());
    }
    return List.of();
  }

  private void announce(Changed<?> changed, Announcements.Changes routes) {
    var before = announced(changed.before());
    var after = announced(changed.after());
    if (!before.equals(after)) {
      routes.replace(before, after);
      announcements.compute(changed.root(), (root, old) -> after.isEmpty() ? null : after);
    }
  }

  private static Emission emission(Optional<?> answer) {
    return answer.isPresent() ? (Emission) answer.get() : Emission.NOTHING;
  }

  private static List<Announcement> announced(Optional<?> answer) {
    return answer.isPresent() && answer.get() instanceof Emission emission
        ? emission.announcements()
        : List.of();
  }

  private void place(UUID chassis, LayerChanges changes) {
    var layers = placements.computeIfAbsent(chassis, first -> ConcurrentHashMap.newKeySet());
    layers.addAll(changes.gained());
    changes.lost().forEach(layers::remove);
    if (layers.isEmpty()) {
      placements.remove(chassis);
    }
  }

  private void report(Query<?> root, List<Problem> found, ProblemChanges changes) {
    var before = found.isEmpty() ? problems.remove(root) : problems.put(root, found);
    if (before != null) {
      changes.removed().addAll(before);
    }
    if (!found.isEmpty()) {
      changes.added().addAll(found);
    }
  }

  private void apply(
      EmissionQuery<?> emitted,
      Emission before,
      Emission after,
      Map<Layer, UnitChanges> stepUnits) {
    var flowsBefore = before.flows();
    var flowsAfter = after.flows();
    var decisions = after.decisions();
    // Counters and traces need the new decisions; the switches need no change for them.
    boolean decided = !decisions.equals(before.decisions());
    if (flowsBefore.isEmpty() && flowsAfter.isEmpty()) {
      return;
    }
    // Iterates with forEach, because a map keeps the key set once it was requested, and there are
    // very many maps.
    flowsAfter.forEach(
        (layer, flows) -> {
          if (decided || !flows.equals(flowsBefore.get(layer))) {
            in(stepUnits, layer).set().add(new Unit(key(emitted, layer), flows, decisions));
          }
        });
    flowsBefore.forEach(
        (layer, flows) -> {
          if (!flowsAfter.containsKey(layer)) {
            in(stepUnits, layer).removed().add(key(emitted, layer));
          }
        });
  }

  static UnitKey key(EmissionQuery<?> emitted, Layer layer) {
    return new UnitKey(emitted.feature(), emitted.number(), emitted.key(), layer);
  }

  private UnitChanges in(Map<Layer, UnitChanges> stepUnits, Layer layer) {
    return stepUnits.computeIfAbsent(
        layer, l -> new UnitChanges(units(l), new ArrayList<>(), new ArrayList<>(0)));
  }

  /** Several threads may do this at once, for different layers. */
  private void replace(Layer layer, UnitChanges changes) {
    heap.check();
    var after = new Units(changes.before(), changes.set(), changes.removed());
    units.compute(layer, (l, before) -> after.isEmpty() ? null : after);
    repeated.replace(layer, changes.before(), after);
  }

  RepeatedFlows repeated() {
    return repeated;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  /** All chassis with a plan. */
  public Set<UUID> chassis() {
    return Set.copyOf(placements.keySet());
  }

  /** Whether the chassis has a plan, which may be without flows. */
  public boolean placed(UUID chassis) {
    return placements.containsKey(chassis);
  }

  /** The layers of a chassis, as a view that is valid until the next update. */
  public Set<Layer> layers(UUID chassis) {
    return Collections.unmodifiableSet(placements.getOrDefault(chassis, Set.of()));
  }

  /** The present version of a layer. */
  public Units units(Layer layer) {
    return units.getOrDefault(layer, Units.NONE);
  }

  /** The present versions of all layers, which later updates do not change. */
  public Map<Layer, Units> units() {
    return new HashMap<>(units);
  }

  /** The whole plan of a chassis; empty if the chassis does not exist. */
  public Stream<Unit> plan(UUID chassis) {
    return layers(chassis).stream().flatMap(layer -> units(layer).stream());
  }

  /** Hashes of all plans. */
  public PlanHashes hashes() {
    var hashes = new HashMap<UUID, Long>();
    placements.forEach(
        (chassis, layers) ->
            hashes.put(chassis, layers.stream().mapToLong(l -> units(l).sum().cookies()).sum()));
    return new PlanHashes(snapshot.revision(), hashes);
  }

  /** All routes for BGP, in no particular order. */
  public List<Announcement> announcements() {
    return announcements.values().stream().flatMap(list -> list.stream().distinct()).toList();
  }

  public List<Problem> problems() {
    return problems.values().stream().flatMap(List::stream).toList();
  }

  /** Number of the engine's cells. */
  int cells() {
    return engine.size();
  }

  /** Number of queries run so far. */
  public long queriesRun() {
    return engine.queriesRun();
  }

  /** Calls the observer with each query that runs from now on. */
  public void observe(Consumer<Query<?>> queries) {
    engine.observe(queries);
  }
}
