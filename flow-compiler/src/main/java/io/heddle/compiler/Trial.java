package io.heddle.compiler;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import io.heddle.analysis.explain.ConnectionReplay;
import io.heddle.engine.Engine;
import io.heddle.engine.Query;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.EmissionQuery;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.Units;
import io.heddle.model.analysis.Forecast;
import io.heddle.model.bgp.Destination;
import io.heddle.model.change.ChangeLimits;
import io.heddle.model.observation.Replay;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostFlows;
import io.heddle.v1.PlannedRoutes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The answers that an update would change, compared with a {@link Network} that has not taken them.
 * It is valid until the network's next update.
 */
final class Trial {
  private final Network network;
  private final Map<Query<?>, List<Problem>> problems;
  private final Map<UUID, LayerChanges> placements;

  /** For each changed layer, how many more or fewer times it has the flow with a cookie. */
  private final Map<Layer, Map<Long, Integer>> flows = new HashMap<>();

  /** The emissions that differ; empty for those that end. */
  private final Map<EmissionQuery<?>, Optional<Emission>> emissions = new HashMap<>();

  /** How many more or fewer routes of BGP each destination has. */
  private final Map<Destination, Integer> routes = new HashMap<>();

  /** The layers through which a chassis gets other flows. Many chassis have the same. */
  private record Exposure(Set<Layer> changed, Set<Layer> gained, Set<Layer> lost) {}

  private record Count(int added, int removed) {}

  /**
   * @param problems the network's problems by the query that reports them
   */
  Trial(Network network, Map<Query<?>, List<Problem>> problems, List<Engine.Changed<?>> changed) {
    this.network = network;
    this.problems = new LinkedHashMap<>(problems);
    this.placements = LayerChanges.of(changed);
    changed.forEach(this::note);
  }

  private void note(Engine.Changed<?> changed) {
    if (changed.root() instanceof Placement placement) {
      var after = changed.after().map(Placement.Layers.class::cast);
      problems.put(placement, after.map(Placement.Layers::problems).orElse(List.of()));
    } else if (changed.root() instanceof EmissionQuery<?> emitted) {
      var after = changed.after().map(Emission.class::cast);
      emissions.put(emitted, after);
      changed.before().map(Emission.class::cast).ifPresent(emission -> count(emission, -1));
      after.ifPresent(emission -> count(emission, 1));
      problems.put(changed.root(), after.map(Emission::problems).orElse(List.of()));
    }
  }

  private void count(Emission emission, int sign) {
    emission.announcements().stream()
        .distinct()
        .forEach(route -> routes.merge(route.destination(), sign, Integer::sum));
    emission
        .flows()
        .forEach(
            (layer, some) -> count(some, sign, flows.computeIfAbsent(layer, l -> new HashMap<>())));
  }

  private static void count(List<Flow> some, int sign, Map<Long, Integer> counts) {
    some.forEach(flow -> add(counts, flow.cookie(), sign));
  }

  private static void add(Map<Long, Integer> counts, Long cookie, int more) {
    counts.merge(cookie, more, (one, other) -> one + other == 0 ? null : one + other);
  }

  /** The plan that a chassis would have. */
  List<Unit> plan(UUID chassis) {
    return plan(chassis, network.layers(chassis), network::units);
  }

  private List<Unit> plan(UUID chassis, Set<Layer> before, Function<Layer, Units> present) {
    var layers = placements.getOrDefault(chassis, LayerChanges.NONE).appliedTo(before);
    var replaced = new HashSet<List<Object>>();
    var units = new ArrayList<Unit>();
    emissions.forEach(
        (query, emission) -> {
          replaced.add(List.of(query.feature(), query.number(), query.key()));
          emission.ifPresent(now -> units.addAll(units(query, now, layers)));
        });
    layers.stream()
        .flatMap(layer -> present.apply(layer).stream())
        .filter(
            unit ->
                !replaced.contains(
                    List.of(unit.key().feature(), unit.key().rule(), unit.key().subject())))
        .forEach(units::add);
    return units;
  }

  private static List<Unit> units(EmissionQuery<?> query, Emission emission, Set<Layer> layers) {
    return emission.flows().entrySet().stream()
        .filter(some -> layers.contains(some.getKey()))
        .map(
            some ->
                new Unit(Network.key(query, some.getKey()), some.getValue(), emission.decisions()))
        .toList();
  }

  Forecast forecast(Snapshot before, TransactionResult result) {
    var all = new HashSet<>(network.chassis());
    all.addAll(placements.keySet());
    var counts = new HashMap<Exposure, Count>();
    var hosts = new ArrayList<HostFlows>();
    for (var chassis : all) {
      var row =
          result
              .snapshot()
              .row(Chassis.class, chassis)
              .or(() -> before.row(Chassis.class, chassis));
      var name = row.map(Row::name).orElseGet(chassis::toString);
      var count = counts.computeIfAbsent(exposure(chassis), this::count);
      if (count.added() + count.removed() > 0) {
        hosts.add(
            HostFlows.newBuilder()
                .setChassis(name)
                .setAdded(count.added())
                .setRemoved(count.removed())
                .build());
      }
    }
    var after = problems.values().stream().flatMap(List::stream).toList();
    hosts.sort(Comparator.comparing(HostFlows::getChassis));
    return new Forecast(
        before,
        result,
        Problem.planned(network.problems()),
        Problem.planned(after),
        hosts,
        routes(),
        replay(result.snapshot().valid()));
  }

  /** Copies the references to the present layers, so that replays do not delay the compiler. */
  private Supplier<Replay> replay(Snapshot after) {
    var before = network.snapshot();
    var units = network.units();
    var layers = new HashMap<UUID, List<Layer>>();
    network.chassis().forEach(host -> layers.put(host, List.copyOf(network.layers(host))));
    Function<UUID, List<Layer>> at = host -> layers.getOrDefault(host, List.of());
    Function<Layer, Units> present = layer -> units.getOrDefault(layer, Units.NONE);
    return () ->
        new ConnectionReplay(
            before,
            host ->
                at.apply(host).stream().flatMap(layer -> present.apply(layer).stream()).toList(),
            after,
            host -> plan(host, new HashSet<>(at.apply(host)), present));
  }

  private PlannedRoutes routes() {
    routes.values().removeIf(more -> more == 0);
    var present = HashMultiset.<Destination>create();
    if (!routes.isEmpty()) {
      network.announcements().forEach(route -> present.add(route.destination()));
    }
    var announced = names(to -> !present.contains(to));
    var withdrawn = names(to -> present.count(to) + routes.get(to) == 0);
    return PlannedRoutes.newBuilder()
        .setAnnounced(announced.size())
        .setWithdrawn(withdrawn.size())
        .addAllFirstAnnounced(Iterables.limit(announced, ChangeLimits.LISTED_ROUTES))
        .addAllFirstWithdrawn(Iterables.limit(withdrawn, ChangeLimits.LISTED_ROUTES))
        .build();
  }

  private List<String> names(Predicate<Destination> wanted) {
    return routes.keySet().stream()
        .filter(wanted)
        .map(to -> to.key() + (to.vrf().isEmpty() ? "" : " in VRF " + to.vrf()))
        .sorted()
        .toList();
  }

  private Exposure exposure(UUID chassis) {
    var layers = placements.getOrDefault(chassis, LayerChanges.NONE);
    var after = layers.appliedTo(network.layers(chassis));
    var changed =
        after.size() < flows.size()
            ? select(after, flows::containsKey)
            : select(flows.keySet(), after::contains);
    return new Exposure(changed, layers.gained(), layers.lost());
  }

  private static Set<Layer> select(Set<Layer> layers, Predicate<Layer> wanted) {
    return layers.stream().filter(wanted).collect(Collectors.toSet());
  }

  /** A flow that only moves to another layer of the chassis does not count. */
  private Count count(Exposure exposure) {
    var counts = new HashMap<Long, Integer>();
    exposure
        .changed()
        .forEach(layer -> flows.get(layer).forEach((cookie, more) -> add(counts, cookie, more)));
    exposure
        .gained()
        .forEach(layer -> network.units(layer).forEach(unit -> count(unit.flows(), 1, counts)));
    exposure
        .lost()
        .forEach(layer -> network.units(layer).forEach(unit -> count(unit.flows(), -1, counts)));
    int added = (int) counts.values().stream().filter(more -> more > 0).count();
    return new Count(added, counts.size() - added);
  }
}
