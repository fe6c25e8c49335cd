package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Datagram.Protocol;
import io.heddle.it.compare.Draft.Target;
import io.heddle.it.compare.Draft.Vm;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Generates load balancers. Each has one back end, because implementations choose differently. */
final class RandomServices {
  static final int PORT = 80;
  static final int BACK_END_PORT = 8080;

  private static final Subnet INTERNAL = new Subnet("172.30.0.", "fd30::");

  private RandomServices() {}

  static void add(Draft draft, Tenant tenant) {
    var family = draft.family();
    var traits = Draft.traits(Trait.TO_SERVICE);
    boolean atRouter = !tenant.is(Trait.NO_GATEWAY) && draft.chance(70);
    var address =
        atRouter
            ? external(draft, tenant, family, traits)
            : INTERNAL.address(family, draft.number() % 250);
    var protocol =
        Optional.of(draft.any(List.of(Protocol.TCP, Protocol.UDP)))
            .filter(any -> traits.contains(Trait.SHARED_ADDRESS) || draft.chance(88));
    if (!draft.claim("service", address)) {
      return;
    }
    var outside =
        draft.vms.stream().filter(vm -> vm.logicalSwitch().equals(tenant.provider.name())).toList();
    Vm backEnd = draft.any(tenant.vms);
    if (!outside.isEmpty() && !tenant.is(Trait.SINGLE_ADDRESS) && draft.chance(15)) {
      backEnd = draft.any(outside);
      traits.add(Trait.BACK_END_OUTSIDE);
    }
    var name = "lb" + draft.number();
    var to = backEnd.machine().address(family);
    var options = options(draft, family);
    traits.addAll(options.contains("add_route") ? List.of(Trait.ADDED_ROUTE) : List.of());
    traits.addAll(options.contains("skip_snat") ? List.of(Trait.KEEPS_SOURCE) : List.of());
    draft.add(
        "row LoadBalancer name=%s %s%s",
        name,
        protocol
            .map(
                one ->
                    "protocol=%s vips.%s=%s"
                        .formatted(
                            one.name().toLowerCase(Locale.ROOT),
                            endpoint(address, PORT),
                            endpoint(to, BACK_END_PORT)))
            .orElse("vips." + address + "=" + to),
        options);
    if (atRouter) {
      traits.add(Trait.SERVICE_OF_ROUTER);
      draft.balance("LogicalRouter " + tenant.edge, name);
      if (protocol.isEmpty()) {
        backEnd.translations().get(family).add(Trait.CLIENT_BACK_END);
      }
    }
    if (!atRouter || draft.chance(50)) {
      traits.add(Trait.SERVICE_OF_SWITCH);
      tenant.segments.forEach(in -> draft.balance("LogicalSwitch " + in.name(), name));
    }
    draft.targets.add(
        new Target(address, protocol, Optional.of(backEnd), Optional.of(tenant), traits));
  }

  private static String external(Draft draft, Tenant tenant, Family family, Set<Trait> traits) {
    if (draft.chance(15)) {
      traits.add(Trait.SHARED_ADDRESS);
      return tenant.outerAddress(family);
    }
    boolean routed = RandomNat.routed(draft, tenant);
    traits.addAll(routed ? List.of(Trait.ROUTED) : List.of());
    return tenant.external(family, routed);
  }

  private static String options(Draft draft, Family family) {
    return (draft.chance(15) ? " options.hairpin_snat_ip=" + INTERNAL.address(family, 254) : "")
        + (draft.chance(10) ? " options.skip_snat=true" : "")
        + (draft.chance(20) ? " options.add_route=true" : "");
  }

  private static String endpoint(String ip, int port) {
    return (Subnet.family(ip) == Family.IPV4 ? ip : "[" + ip + "]") + ":" + port;
  }
}
