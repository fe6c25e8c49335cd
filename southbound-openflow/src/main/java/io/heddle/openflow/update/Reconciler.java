package io.heddle.openflow.update;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.plan.FlowSum;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

  private final SwitchPlan plan = new SwitchPlan();
  private final ChangedRules rules = new ChangedRules();

  /** By cookie. Such a flow is not sent again until its unit changes. */
  private final Map<Long, Refused> refused = new HashMap<>();

  private ZoneUses zones = new ZoneUses();
  private FlowSum sent = FlowSum.ZERO;

  public SwitchPlan plan() {
    return plan;
  }

  /** Conntrack zones that flows use as of the last bundle. */
  public ZoneUses zones() {
    return zones;
  }

  /** Number of flows on the switch as of the last bundle, without refused flows. */
  public int flows() {
    return sent.flows() - refused.size();
  }

  /** Returns the changes since the last bundle and records them as sent. */
  public Bundle next() {
    return complete(withChanges(new Bundle()), ZoneUses.NONE);
  }

  /**
   * Continues from the version of the plan that the switch has, as after a takeover.
   *
   * @param reported the totals of the switch's flows
   * @return as {@link #resync}, which must follow if the switch has other flows or lacks a meter
   */
  public Optional<Bundle> adopt(FlowSum reported, Meters meters, LastSession last) {
    var installed = plan.recognise(reported, last.layers());
    var uses = new ZoneUses();
    var bundle = new Bundle();
    for (var layer : installed.orElse(List.of())) {
      layer.forEachNeed(
          (need, count) -> {
            uses.add(need, count);
            bundle.needs(need);
          });
    }
    if (installed.isEmpty() || !meters.serveAll(bundle.meters())) {
      return Optional.empty();
    }
    zones = uses;
    refused.clear();
    return Optional.of(complete(withChanges(bundle), last.zones()));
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
    var used = dump.size() == 0 ? last : dump.zones();
    zones = new ZoneUses();
    for (var layer : plan.layers().values()) {
      layer.forEachNeed((need, count) -> begin(bundle, need, count, used));
    }
    used.backends().all().forEach(use -> end(bundle, use));
    boolean served = meters.serveAll(bundle.meters());
    var has = dump.index();
    var kept = new BitSet(dump.size());
    var planned =
        plan.restart(
            (unit, i) -> {
              var flow = unit.flows().get(i);
              int found = has.get(flow.cookie()) - 1;
              if (found >= 0 && dump.agrees(found, flow) && (served || meters.serve(flow))) {
                kept.set(found);
                refused.remove(flow.cookie());
              } else if (!refused.containsKey(flow.cookie())) {
                bundle.add(unit, i);
              }
            });
    refused.keySet().removeIf(cookie -> planned.get(cookie) == 0);
    for (int i = kept.nextClearBit(0); i < dump.size(); i = kept.nextClearBit(i + 1)) {
      bundle.delete(dump.table(i), dump.cookie(i));
    }
    // No flow of the plan has learned these. A version with other table numbers may have written
    // them.
    dump.learned().stream()
        .filter(flows -> planned.get(flows.cookie()) == 0)
        .forEach(flows -> bundle.delete(flows.table(), flows.cookie()));
    return complete(bundle, last);
  }

  /** Records why the switch has refused flows of a bundle, by their cookies. */
  public void refuse(Bundle bundle, Map<Long, String> reasons) {
    for (var unit : reasons.isEmpty() ? List.<Unit>of() : bundle.units()) {
      for (var flow : unit.flows()) {
        if (reasons.containsKey(flow.cookie())) {
          refused.put(flow.cookie(), new Refused(unit.key(), reasons.get(flow.cookie())));
        }
      }
    }
  }

  /** All refused flows with their units. */
  public List<Refused> refused() {
    return List.copyOf(refused.values());
  }

  private Bundle withChanges(Bundle bundle) {
    var changes = plan.takeChanges();
    // Additions first, so that a zone that stays in use never loses its owner.
    changes.added().forEach(unit -> send(bundle, unit, changes));
    changes.removed().forEach(unit -> forget(bundle, unit, changes));
    return bundle;
  }

  /** Each host of a large network does this for each port, so it reads little of a flow. */
  private void send(Bundle bundle, Unit unit, SwitchPlan.Changes changes) {
    var flows = unit.flows();
    if (unit.hasNeeds()) {
      flows.forEach(flow -> flow.forEachNeed(need -> begin(bundle, need, 1, ZoneUses.NONE)));
    }
    for (int i = 0; i < flows.size(); i++) {
      long cookie = flows.get(i).cookie();
      boolean lacking = changes.lacks(cookie);
      if ((!refused.isEmpty() && refused.remove(cookie) != null) || lacking) {
        bundle.add(unit, i);
      }
    }
  }

  private void forget(Bundle bundle, Unit unit, SwitchPlan.Changes changes) {
    bundle.replaces(unit);
    for (var flow : unit.flows()) {
      flow.forEachNeed(
          need -> {
            zones.add(need, -1);
            end(bundle, need);
          });
      if (changes.drops(flow.cookie()) && refused.remove(flow.cookie()) == null) {
        bundle.delete(flow.table().number(), flow.cookie());
      }
    }
  }

  /**
   * Counts a need. The new owner of a zone must not inherit its connections, and no connection must
   * bypass a new service or NAT rule.
   */
  private void begin(Bundle bundle, Action need, int count, ZoneUses before) {
    bundle.needs(need);
    boolean first = zones.add(need, count);
    if (first && need instanceof Action.ZoneOwner use && !before.contains(use)) {
      bundle.flush(use.zone());
    } else if (first && need instanceof BackendUse use && !before.backends().contains(use)) {
      use.rule().ifPresent(rules::add);
      if (use.declaresService()) {
        bundle.end(use.untranslated());
      }
    }
  }

  /** Requires that the connections with a back end are deleted if no flow declares it any more. */
  private void end(Bundle bundle, Action need) {
    if (need instanceof BackendUse use
        && !use.declaresService()
        && !zones.backends().contains(use)) {
      use.rule().ifPresentOrElse(rules::remove, () -> bundle.end(use));
    }
  }

  private Bundle complete(Bundle bundle, ZoneUses last) {
    last.backends().all().forEach(use -> end(bundle, use));
    sent = plan.sum();
    bundle.leadsTo(sent.cookies());
    return rules.endIn(bundle, zones);
  }
}
