package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Draft.Target;
import io.heddle.it.compare.Draft.Vm;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Generates NAT rules. No two of them are in conflict. */
final class RandomNat {
  private RandomNat() {}

  static void addSource(Draft draft, Tenant tenant) {
    var family = draft.family();
    var segment = draft.any(tenant.segments);
    var vm = draft.any(tenant.vms);
    int kind = draft.between(1, 10);
    var logical =
        kind <= 7
            ? segment.subnet().network(family)
            : kind <= 9
                ? (family == Family.IPV4 ? "10.0.0.0/16" : "fd00::/16")
                : vm.machine().address(family);
    if (!draft.claim("source", tenant, logical)) {
      return;
    }
    var external =
        draft.chance(60)
            ? tenant.outerAddress(family)
            : tenant.external(family, routed(draft, tenant));
    draft.add(
        "row Nat %s", common(tenant, "snat", external, logical) + selection(draft, tenant, family));
    tenant.vms.stream()
        .filter(
            one ->
                kind <= 7
                    ? one.logicalSwitch().equals(segment.name())
                    : kind <= 9 || one.equals(vm))
        .forEach(one -> one.translations().get(family).add(Trait.CLIENT_SNAT));
  }

  private static String selection(Draft draft, Tenant tenant, Family family) {
    if (!draft.chance(15)) {
      return "";
    }
    var set = "set" + draft.number();
    var network = draft.chance(50) ? tenant.provider.far() : tenant.provider.subnet();
    draft.add("row AddressSet name=%s addresses=%s", set, network.network(family));
    return (draft.chance(50) ? " allowed_ext_ips=" : " exempted_ext_ips=") + set;
  }

  static void addFloating(Draft draft, Tenant tenant) {
    var family = draft.family();
    var vm = draft.any(tenant.vms);
    var logical = vm.machine().address(family);
    if (!draft.claim("source", tenant, logical)) {
      return;
    }
    var marks = Draft.traits(Trait.CLIENT_FLOATING);
    var more = "";
    if (tenant.is(Trait.GATEWAY_PORT) && tenant.core.equals(tenant.edge) && draft.chance(55)) {
      marks.add(Trait.CLIENT_DISTRIBUTED);
      more += " logical_port=" + vm.name() + " external_mac=" + draft.mac();
    }
    if (draft.chance(12)) {
      marks.add(Trait.CLIENT_STATELESS);
      more += " options.stateless=true";
    }
    if (tenant.is(Trait.NO_PROVIDER) || draft.chance(30)) {
      marks.add(Trait.CLIENT_ADDED_ROUTE);
      more += " options.add_route=true";
    }
    addDestination(draft, tenant, "dnat_and_snat", vm, family, more, marks);
  }

  static void addForward(Draft draft, Tenant tenant) {
    addDestination(draft, tenant, "dnat", draft.any(tenant.vms), draft.family(), "", Set.of());
  }

  private static void addDestination(
      Draft draft,
      Tenant tenant,
      String type,
      Vm vm,
      Family family,
      String more,
      Set<Trait> marks) {
    boolean routed = routed(draft, tenant);
    var external = tenant.external(family, routed);
    var traits = Draft.traits(marks.isEmpty() ? Trait.TO_DNAT : Trait.TO_FLOATING);
    traits.addAll(routed ? List.of(Trait.ROUTED) : List.of());
    traits.addAll(more.contains("add_route") ? List.of(Trait.ADDED_ROUTE) : List.of());
    var target =
        new Target(external, Optional.empty(), Optional.of(vm), Optional.of(tenant), traits);
    draft.targets.add(target);
    vm.translations().get(family).addAll(marks);
    draft.add("row Nat %s", common(tenant, type, external, vm.machine().address(family)) + more);
    draft.removals.add(
        () -> {
          draft.add("delete Nat external_ip=%s", external);
          draft.targets.remove(target);
          vm.translations().get(family).removeAll(marks);
        });
  }

  static boolean routed(Draft draft, Tenant tenant) {
    return tenant.is(Trait.SINGLE_ADDRESS) || tenant.is(Trait.NO_PROVIDER) || draft.chance(25);
  }

  static String common(Tenant tenant, String type, String external, String logical) {
    boolean several = tenant.is(Trait.TWO_PROVIDERS) && tenant.is(Trait.GATEWAY_PORT);
    return "routers=%s type=%s external_ip=%s logical_ip=%s"
            .formatted(tenant.edge, type, external, logical)
        + (several ? " gateway_port=" + tenant.outerPort() : "");
  }
}
