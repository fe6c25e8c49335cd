package io.heddle.openflow.update;

import io.heddle.flow.Action;
import io.heddle.flow.Flow;
import io.heddle.flow.StatefulActions.BackendUse;
import io.heddle.pipeline.BackendZones;
import io.heddle.plan.Plans.PlanChange;
import io.heddle.plan.Unit;
import io.heddle.plan.UnitKey;
import io.heddle.plan.Units;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares the flows that one switch should have with those that it was sent. It does no input or
 * output. Flows are identified by their cookies.
 */
public final class Reconciler {
  /**
   * A flow that the switch refused.
   *
   * @param unit unit that contains the flow
   * @param reason the switch's error, for people
   */
  public record Refused(UnitKey unit, String reason) {}

  private final Units desired = new Units();

  /** Those of these units that show in which conntrack zones there can be connections. */
  private final Units zoned = new Units();

  /** Units that changed since the last bundle, as they were then. */
  private Map<UnitKey, Optional<Unit>> dirty = new LinkedHashMap<>();

  /** The flows as of the last bundle. */
  private SentFlows sent = new SentFlows(0);

  /** Conntrack zones that these flows use. */
  private ZoneUses zones = new ZoneUses();

  /**
   * Cookies of refused flows and the reasons. Such a flow is not sent again until its unit changes.
   */
  private final Map<Long, String> refused = new HashMap<>();

  /**
   * The result of {@link #refused()}, which searches the plan; empty after a change to these flows.
   */
  private Optional<List<Refused>> listed = Optional.empty();

  private boolean planned;
  private boolean synced;
  private final ChangedRules rules = new ChangedRules();
  private long revision;

  public void plan(PlanChange change) {
    change.removed().forEach(this::drop);
    if (change.whole()) {
      dropAllBut(change.set());
      desired.expect(change.set().size());
      planned = true;
    }
    change.set().forEach(this::set);
    revision = change.revision();
  }

  private void dropAllBut(List<Unit> units) {
    if (!desired.isEmpty()) {
      var stays = new HashSet<UnitKey>();
      units.forEach(u -> stays.add(u.key()));
      var goes = new ArrayList<UnitKey>();
      desired.forEach(
          u -> {
            if (!stays.contains(u.key())) {
              goes.add(u.key());
            }
          });
      goes.forEach(this::drop);
    }
  }

  private void drop(UnitKey key) {
    var before = desired.remove(key);
    zoned.remove(key);
    if (before.isPresent()) {
      changed(key, before);
    }
  }

  @SuppressWarnings("ReferenceEquality") // A unit is one object.
  private void set(Unit unit) {
    var before = desired.put(unit);
    if (showsZones(unit)) {
      zoned.put(unit);
    } else if (before.isPresent()) {
      zoned.remove(unit.key());
    }
    if (before.isEmpty() || before.get() != unit) {
      changed(unit.key(), before);
    }
  }

  private static boolean showsZones(Unit unit) {
    // By index, because there are very many units.
    for (int i = 0; i < unit.flows().size(); i++) {
      if (BackendZones.areShownBy(unit.flows().get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Before the first read-back there is nothing to compare with, so changes are not recorded. */
  private void changed(UnitKey key, Optional<Unit> before) {
    if (synced) {
      dirty.putIfAbsent(key, before);
    }
  }

  /** Whether the whole plan has arrived. */
  public boolean planned() {
    return planned;
  }

  /** The whole plan. */
  public Iterable<Unit> desired() {
    return desired;
  }

  /** The units of the plan that show in which conntrack zones there can be connections. */
  public Iterable<Unit> zoned() {
    return zoned;
  }

  /** Revision of the newest plan. */
  public long revision() {
    return revision;
  }

  /** Conntrack zones that flows use as of the last bundle. */
  public ZoneUses zones() {
    return zones;
  }

  /** Whether there are changes to send. */
  public boolean due() {
    return !dirty.isEmpty();
  }

  /** Number of flows on the switch as of the last bundle, without refused flows. */
  public int flows() {
    return sent.size() - refused.size();
  }

  /** Returns the changes since the last bundle and records them as sent. */
  public Bundle next() {
    var bundle = new Bundle();
    for (var key : dirty.keySet()) {
      desired.get(key).ifPresent(now -> send(bundle, now));
    }
    dirty.values().forEach(before -> before.ifPresent(unit -> forget(bundle, unit)));
    // Clearing would take as long as the largest change so far.
    dirty = new LinkedHashMap<>();
    sent.compact();
    bundle.leadsTo(sent.sum());
    return rules.endIn(bundle, zones);
  }

  private void send(Bundle bundle, Unit unit) {
    for (int i = 0; i < unit.flows().size(); i++) {
      long cookie = unit.flows().get(i).cookie();
      boolean again = refused.remove(cookie) != null;
      if (again) {
        listed = Optional.empty();
      }
      boolean first = sent.add(unit.flows().get(i));
      if (first || again) {
        bundle.add(unit, i);
      }
      if (first) {
        ZoneUses.forEach(unit.flows().get(i), use -> begin(bundle, use, ZoneUses.NONE));
        BackendUses.forEach(unit.flows().get(i), use -> declare(bundle, use, ZoneUses.NONE));
      }
    }
  }

  /**
   * Requires that the zone's connections are deleted if it gets a new owner, which must not inherit
   * them.
   */
  private void begin(Bundle bundle, Action.ZoneOwner use, ZoneUses before) {
    if (zones.add(use) && !before.contains(use)) {
      bundle.flush(use.zone());
    }
  }

  /** Requires that the connections which bypass a new service or NAT rule are deleted. */
  private void declare(Bundle bundle, BackendUse use, ZoneUses before) {
    if (zones.backends().add(use) && !before.backends().contains(use)) {
      use.rule().ifPresent(rules::add);
      if (use.declaresService()) {
        bundle.end(use.untranslated());
      }
    }
  }

  /** Requires that the connections with a back end are deleted if no flow declares it any more. */
  private void end(Bundle bundle, BackendUse use) {
    if (!use.declaresService() && !zones.backends().contains(use)) {
      use.rule().ifPresentOrElse(rules::remove, () -> bundle.end(use));
    }
  }

  private void forget(Bundle bundle, Unit unit) {
    bundle.replaces(unit);
    for (var flow : unit.flows()) {
      if (refused.containsKey(flow.cookie())) {
        listed = Optional.empty();
      }
      boolean last = sent.remove(flow);
      if (last) {
        ZoneUses.forEach(flow, zones::remove);
        BackendUses.forEach(
            flow,
            use -> {
              zones.backends().remove(use);
              end(bundle, use);
            });
      }
      if (last && refused.remove(flow.cookie()) == null) {
        bundle.delete(flow);
      }
    }
  }

  /**
   * Continues where the session before has ended, if the switch still has those flows. Only units
   * that have changed since are examined.
   *
   * @param earlier has sent its whole plan, and must not be used afterwards
   * @return as {@link #resync}; empty if the switch has other flows
   */
  @SuppressWarnings("ReferenceEquality") // A unit is one object.
  public Optional<Bundle> resume(Reconciler earlier, FlowSummary summary, Meters meters) {
    if (!summary.proves(earlier.sent) || !meters.serveAll(earlier.sent)) {
      return Optional.empty();
    }
    startFrom(earlier.sent, earlier.zones);
    for (var unit : desired) {
      var before = earlier.desired.remove(unit.key());
      if (before.isEmpty() || before.get() != unit) {
        dirty.put(unit.key(), before);
      }
    }
    earlier.desired.forEach(gone -> dirty.put(gone.key(), Optional.of(gone)));
    return Optional.of(first());
  }

  /**
   * Records the plan as sent if the switch has it already, as after a takeover.
   *
   * @return as {@link #resync}; empty if the switch has other flows
   */
  public Optional<Bundle> adopt(FlowSummary summary, Meters meters, ZoneUses last) {
    var flows = new SentFlows(plannedFlows());
    var uses = new ZoneUses();
    Consumer<Flow> count =
        flow -> {
          if (flows.add(flow)) {
            uses.addAll(flow);
          }
        };
    desired.forEach(unit -> unit.flows().forEach(count));
    if (!summary.proves(flows) || !meters.serveAll(flows)) {
      return Optional.empty();
    }
    startFrom(flows, uses);
    var bundle = first();
    last.backends().all().forEach(use -> end(bundle, use));
    return Optional.of(rules.endIn(bundle, zones));
  }

  /** Returns the first bundle for a switch with known flows. */
  private Bundle first() {
    refused.clear();
    var bundle = next();
    sent.dependent().forEach(bundle::keep);
    return bundle;
  }

  private void startFrom(SentFlows flows, ZoneUses uses) {
    sent = flows;
    zones = uses;
    dirty.clear();
    synced = true;
    listed = Optional.empty();
  }

  private int plannedFlows() {
    return desired.stream().mapToInt(unit -> unit.flows().size()).sum();
  }

  /**
   * Returns the difference between the switch's flows and the plan, and records it as sent. The
   * bundle needs all meters of the plan.
   *
   * @param last zones in use over the last connection. They count if the switch has no flows, for
   *     example after a crash: connections in the kernel survive that. Its back ends always count,
   *     because that connection may have ended before those with removed ones were deleted
   */
  public Bundle resync(FlowDump dump, Meters meters, ZoneUses last) {
    var bundle = new Bundle();
    var has = dump.index();
    var kept = new BitSet(dump.size());
    startFrom(new SentFlows(plannedFlows()), new ZoneUses());
    var used = dump.size() == 0 ? last : dump.zones();
    Consumer<Action.ZoneOwner> zone = use -> begin(bundle, use, used);
    Consumer<BackendUse> backend = use -> declare(bundle, use, used);
    for (var unit : desired) {
      for (int i = 0; i < unit.flows().size(); i++) {
        var flow = unit.flows().get(i);
        if (!sent.add(flow)) {
          continue;
        }
        ZoneUses.forEach(flow, zone);
        BackendUses.forEach(flow, backend);
        int found = has.get(flow.cookie()) - 1;
        if (found >= 0 && dump.agrees(found, flow) && meters.serve(flow)) {
          kept.set(found);
          bundle.keep(flow);
          refused.remove(flow.cookie());
        } else if (!refused.containsKey(flow.cookie())) {
          bundle.add(unit, i);
        }
      }
    }
    used.backends().all().forEach(use -> end(bundle, use));
    last.backends().all().forEach(use -> end(bundle, use));
    sent.compact();
    bundle.leadsTo(sent.sum());
    refused.keySet().removeIf(cookie -> !sent.contains(cookie));
    for (int i = kept.nextClearBit(0); i < dump.size(); i = kept.nextClearBit(i + 1)) {
      bundle.delete(dump.table(i), dump.cookie(i));
    }
    // No flow of the plan has learned these. A version with other table numbers may have written
    // them.
    dump.learned().stream()
        .filter(flows -> !sent.contains(flows.cookie()))
        .forEach(flows -> bundle.delete(flows.table(), flows.cookie()));
    return rules.endIn(bundle, zones);
  }

  /** Records that the switch refused a flow. */
  public void refuse(long cookie, String reason) {
    if (sent.contains(cookie)) {
      refused.put(cookie, reason);
      listed = Optional.empty();
    }
  }

  /** All refused flows with their units. */
  public List<Refused> refused() {
    if (listed.isEmpty()) {
      listed = Optional.of(refused.isEmpty() ? List.of() : findRefused());
    }
    return listed.get();
  }

  private List<Refused> findRefused() {
    var found = new ArrayList<Refused>();
    for (var unit : desired) {
      for (var flow : unit.flows()) {
        var reason = refused.get(flow.cookie());
        if (reason != null) {
          found.add(new Refused(unit.key(), reason));
        }
      }
    }
    return found;
  }
}
