package io.heddle.openflow.update;

import com.google.common.base.Suppliers;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.framework.pipeline.NatChanges;

/** The NAT rules that one bundle adds and removes, by their zones. */
final class ChangedRules {
  private final SetMultimap<Integer, NatRule> added = HashMultimap.create();
  private final SetMultimap<Integer, NatRule> removed = HashMultimap.create();

  void add(NatRule rule) {
    added.put(rule.zone(), rule);
  }

  void remove(NatRule rule) {
    removed.put(rule.zone(), rule);
  }

  /**
   * Requires that the outdated connections are deleted, and returns the bundle.
   *
   * @param after the zones and rules that the switch has after the bundle
   */
  Bundle endIn(Bundle bundle, ZoneUses after) {
    var owned = Suppliers.memoize(after::owned);
    // A zone loses all connections when it gets an owner, now or later.
    for (int zone : Sets.difference(Sets.union(added.keySet(), removed.keySet()), bundle.zones())) {
      var now = after.backends().rulesIn(zone);
      NatChanges.outdated(removed.get(zone), added.get(zone), now).stream()
          .filter(old -> !now.isEmpty() || !old.owned() || owned.get().contains(zone))
          .map(BackendUse::ofRule)
          .forEach(bundle::end);
    }
    added.clear();
    removed.clear();
    return bundle;
  }
}
