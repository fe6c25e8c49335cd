package io.heddle.model.allocation;

import io.heddle.model.allocation.UsedAddresses.RouterPorts;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NbGlobal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Switches whose plan changes in a draft: through their own other_config, or through the MAC prefix
 * in NB_Global, which applies to all switches without their own.
 *
 * @param used with the new prefix, but the old plans
 * @param plans the new plans; empty for a switch that no longer allocates addresses
 */
public record ChangedPlans(UsedAddresses used, Map<RowIdentity, Optional<AddressPlan>> plans) {
  public static final Comparator<Row> OLDEST_FIRST = Row.OLDEST_FIRST;

  /** Determines the changed plans and reports invalid settings to the draft. */
  static ChangedPlans of(PendingTransaction draft, UsedAddresses before) {
    var prefixed = ofPrefix(draft, before);
    var used = prefixed.used;
    var plans = new LinkedHashMap<>(prefixed.plans);
    for (var place : draft.places()) {
      if (place.kind().equals(UsedAddresses.SWITCHES)) {
        var plan = draft.valid(place).flatMap(row -> plan(draft, used, place, row));
        if (!plan.equals(used.plan(place.uuid()))) {
          plans.put(place, plan);
        }
      }
    }
    return new ChangedPlans(used, plans);
  }

  /** Returns the switches whose plan changes because of another prefix in NB_Global. */
  private static ChangedPlans ofPrefix(PendingTransaction draft, UsedAddresses before) {
    var none = new ChangedPlans(before, Map.of());
    var touched = new ArrayList<>(draft.places());
    touched.removeIf(place -> !place.kind().equals(UsedAddresses.GLOBAL));
    if (touched.isEmpty()) {
      return none;
    }
    var now = touched.stream().flatMap(place -> draft.valid(place).stream()).findFirst();
    var old = touched.stream().flatMap(place -> draft.validOld(place).stream()).findFirst();
    if (now.map(ChangedPlans::options).equals(old.map(ChangedPlans::options))) {
      return none;
    }
    long prefix =
        before.macPrefix(
            now, (key, why) -> draft.fault(now.orElseThrow(), "options[" + key + "]", why));
    if (prefix == before.terms().macPrefix()) {
      return none;
    }
    var used = withPrefix(draft, before, prefix);
    var plans = new LinkedHashMap<RowIdentity, Optional<AddressPlan>>();
    used.pages().keySet().stream()
        .flatMap(uuid -> draft.valid(new RowIdentity(UsedAddresses.SWITCHES, uuid)).stream())
        .sorted(OLDEST_FIRST)
        .forEach(row -> plans.put(new RowIdentity(row.kind(), row.uuid()), used.plan(row)));
    plans.entrySet().removeIf(e -> e.getValue().equals(used.plan(e.getKey().uuid())));
    plans.keySet().forEach(place -> draft.touch(place, touched.get(0)));
    return new ChangedPlans(used, plans);
  }

  /**
   * Counts MAC addresses with the new prefix. This is the only case that needs a pass over all
   * ports.
   */
  private static UsedAddresses withPrefix(
      PendingTransaction draft, UsedAddresses before, long prefix) {
    Collection<Row> ports =
        before.terms().asOvn() ? draft.validOld(UsedAddresses.PORTS) : List.of();
    RouterPorts routerPorts = name -> draft.validOld(UsedAddresses.ROUTER_PORTS, name);
    var used = before;
    for (var port : ports) {
      used = OtherMacs.without(used, port, routerPorts);
    }
    used = used.with(before.terms().with(prefix));
    for (var port : ports) {
      used = OtherMacs.with(used, port, routerPorts);
    }
    return used;
  }

  private static Optional<AddressPlan> plan(
      PendingTransaction draft, UsedAddresses used, RowIdentity place, Row row) {
    return draft.validOld(place).map(ChangedPlans::config).equals(Optional.of(config(row)))
        ? used.plan(row)
        : used.plan(row, (key, why) -> draft.fault(row, "other_config[" + key + "]", why));
  }

  private static Map<String, String> options(Row row) {
    return row.as(NbGlobal.class).getOptionsMap();
  }

  private static Map<String, String> config(Row row) {
    return row.as(LogicalSwitch.class).getOtherConfigMap();
  }
}
