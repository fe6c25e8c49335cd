package io.heddle.openflow.update;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.FlowSum;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.LongHashMap;
import io.heddle.framework.plan.Plans.PlanChange;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.Units;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * The plan of one switch, as references to shared layers, and its changes since the last bundle.
 *
 * <p>A flow that several units have is on the switch once, for as long as one of them is in the
 * plan. Features do not emit such flows, so a change that may concern one walks the whole plan.
 */
public final class SwitchPlan {
  /**
   * The changes for one bundle.
   *
   * @param flows by cookie, -1 for the flows that must go and 1 for those that the switch lacks
   * @param distinct whether no flow is repeated. The map then has only the flows of removed units,
   *     and so stays small while a large network arrives
   */
  record Changes(List<Unit> added, List<Unit> removed, LongHashMap flows, boolean distinct) {
    /** Whether the switch needs a flow of an added unit; must be asked before {@link #drops}. */
    boolean lacks(long cookie) {
      int known = flows.get(cookie);
      if (distinct ? known < 0 : known > 0) {
        flows.put(cookie, 0);
      }
      return distinct ? known == 0 : known > 0;
    }

    /** Whether a flow of a removed unit must go. */
    boolean drops(long cookie) {
      boolean goes = flows.get(cookie) < 0;
      flows.put(cookie, 0);
      return goes;
    }
  }

  private final Map<Layer, Units> layers = new HashMap<>();
  private FlowSum ofLayers = FlowSum.ZERO;

  /** The second and further occurrences of flows, as of the last bundle. */
  private List<Flow> repeated = List.of();

  /** 1 for the units that have come since the last bundle, and -1 for those that have gone. */
  private Map<Unit, Integer> pending = new LinkedHashMap<>();

  private Iterable<Consumer<Map<Layer, Units>>> history = List.of();
  private boolean mayRepeat;
  private boolean whole;

  /** Whether it was compared with the switch. Before that, changes need no record. */
  private boolean compared;

  private long revision;

  public void take(PlanChange change) {
    var lost =
        change.whole() ? Sets.difference(layers.keySet(), change.layers().keySet()) : change.lost();
    List.copyOf(lost).forEach(layer -> replace(layers.remove(layer), Units.NONE));
    change.layers().forEach((layer, now) -> replace(layers.put(layer, now), now));
    whole |= change.whole();
    mayRepeat |= change.mayRepeat();
    history = change.history();
    revision = change.revision();
  }

  /** Whether the whole plan has arrived. */
  public boolean isWhole() {
    return whole;
  }

  public long revision() {
    return revision;
  }

  /** Whether there are changes to send. */
  public boolean hasChanges() {
    return !pending.isEmpty();
  }

  /** A view of the layers. */
  public Map<Layer, Units> layers() {
    return Collections.unmodifiableMap(layers);
  }

  public Iterable<Unit> units() {
    return Iterables.concat(layers.values());
  }

  /** The flows that show in which conntrack zones there can be connections. */
  public Iterable<Flow> zoned() {
    return Iterables.concat(Iterables.transform(layers.values(), Units::zoned));
  }

  /** The totals of the distinct flows; valid while there are no changes to send. */
  FlowSum sum() {
    return ofLayers.plus(FlowSum.of(repeated), -1);
  }

  /**
   * Finds the version of the plan that a switch has, and records the changes since that one. It
   * visits no flow if the switch has the newest version.
   *
   * @param last the plan of the session before
   * @return empty if the version is unknown; {@link #restart} must follow then
   */
  Optional<Collection<Units>> recognise(FlowSum reported, Map<Layer, Units> last) {
    if (reported.equals(ofLayers)) {
      // The switch's totals are those of distinct flows.
      repeated = List.of();
      forgetChanges();
      return Optional.of(layers.values());
    }
    restart((unit, flow) -> {});
    var wanted = reported.plus(FlowSum.of(repeated), 1);
    var earlier = new HashMap<>(wanted.equals(sumOf(last)) ? last : layers);
    for (var steps = history.iterator(); !wanted.equals(sumOf(earlier)); ) {
      if (!steps.hasNext()) {
        return Optional.empty();
      }
      steps.next().accept(earlier);
    }
    for (var layer : Sets.union(layers.keySet(), earlier.keySet())) {
      record(earlier.getOrDefault(layer, Units.NONE), layers.getOrDefault(layer, Units.NONE));
    }
    return Optional.of(earlier.values());
  }

  /**
   * Forgets the changes, and passes on each distinct flow by its unit and its index there.
   *
   * @return how often each cookie occurs
   */
  LongHashMap restart(ObjIntConsumer<Unit> each) {
    forgetChanges();
    repeated = new ArrayList<>();
    var counts = new LongHashMap(ofLayers.flows());
    for (var unit : units()) {
      for (int i = 0; i < unit.flows().size(); i++) {
        if (counts.add(unit.flows().get(i).cookie(), 1) == 1) {
          each.accept(unit, i);
        } else {
          repeated.add(unit.flows().get(i));
        }
      }
    }
    return counts;
  }

  Changes takeChanges() {
    var flows = new LongHashMap();
    boolean distinct = !mayRepeat && repeated.isEmpty();
    var changes = new Changes(new ArrayList<>(), new ArrayList<>(), flows, distinct);
    pending.forEach(
        (unit, sign) -> {
          (sign > 0 ? changes.added() : changes.removed()).add(unit);
          if (sign < 0 || !distinct) {
            unit.flows().forEach(flow -> flows.add(flow.cookie(), sign));
          }
        });
    if (mayRepeat || repeated.stream().anyMatch(flow -> flows.get(flow.cookie()) != 0)) {
      repeated.forEach(flow -> flows.add(flow.cookie(), 1));
      restart((unit, flow) -> {});
      repeated.forEach(flow -> flows.add(flow.cookie(), -1));
    }
    forgetChanges();
    return changes;
  }

  private void forgetChanges() {
    // Clearing would take as long as the largest change so far.
    pending = new LinkedHashMap<>();
    mayRepeat = false;
    compared = true;
  }

  private void replace(Units formerOrNull, Units now) {
    var former = Objects.requireNonNullElse(formerOrNull, Units.NONE);
    ofLayers = ofLayers.plus(now.sum(), 1).plus(former.sum(), -1);
    if (compared) {
      record(former, now);
    }
  }

  /** A unit that comes and goes, in any order, is no change. */
  private void record(Units former, Units now) {
    now.changesSince(former, (unit, sign) -> pending.merge(unit, sign, (one, opposite) -> null));
  }

  private static FlowSum sumOf(Map<Layer, Units> layers) {
    return layers.values().stream().map(Units::sum).reduce(FlowSum.ZERO, (a, b) -> a.plus(b, 1));
  }
}
