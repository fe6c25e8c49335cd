package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Datagram.Protocol;
import io.heddle.it.compare.Draft.Target;
import io.heddle.it.compare.Draft.Vm;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Chooses clients and destinations, so that most packets meet a NAT rule or a service. */
final class RandomConversations {
  private static final Map<Trait, Trait> OF_SERVER =
      Map.of(
          Trait.CLIENT_SNAT,
          Trait.SERVER_SNAT,
          Trait.CLIENT_FLOATING,
          Trait.SERVER_FLOATING,
          Trait.CLIENT_DISTRIBUTED,
          Trait.SERVER_DISTRIBUTED,
          Trait.CLIENT_STATELESS,
          Trait.SERVER_STATELESS,
          Trait.CLIENT_ADDED_ROUTE,
          Trait.SERVER_ADDED_ROUTE,
          Trait.CLIENT_BACK_END,
          Trait.SERVER_BACK_END,
          Trait.CLIENT_VLAN,
          Trait.SERVER_VLAN);

  /** Ports for each conversation, which may be held {@linkplain Conversation#again again}. */
  private static final int PORTS = 10;

  private final Draft draft;
  private int port = 10_000;

  RandomConversations(Draft draft) {
    this.draft = draft;
  }

  /** Returns different ones; fewer in a small network. */
  List<Conversation> next(int count) {
    var conversations = new ArrayList<Conversation>();
    var seen = new HashSet<Datagram>();
    for (int tries = 0; tries < 3 * count && conversations.size() < count; tries++) {
      to(target()).filter(one -> seen.add(one.request().from(0))).ifPresent(conversations::add);
    }
    return conversations;
  }

  private Target target() {
    int kind = draft.between(1, 100);
    if (kind <= 55 && !draft.targets.isEmpty()) {
      return draft.any(draft.targets);
    }
    var family = draft.family();
    var tenant = draft.any(draft.tenants);
    if (kind <= 80) {
      var vm = draft.any(draft.vms);
      return new Target(
          vm.machine().address(family),
          Optional.empty(),
          Optional.of(vm),
          vm.tenant(),
          vm.tenant().isPresent()
              ? Set.of(Trait.TO_VM)
              : Set.of(Trait.TO_VM, Trait.TO_PROVIDER_VM));
    }
    if (kind <= 95) {
      var provider = draft.any(draft.providers);
      var address =
          draft.chance(70) ? provider.far().address(family, 9) : provider.router().address(family);
      return new Target(
          address, Optional.empty(), Optional.empty(), Optional.empty(), Set.of(Trait.TO_OUTSIDE));
    }
    var address =
        draft.chance(50)
            ? tenant.outerAddress(family)
            : draft.any(tenant.segments).subnet().address(family, 1);
    return new Target(
        address,
        Optional.of(Protocol.ICMP),
        Optional.empty(),
        Optional.of(tenant),
        Set.of(Trait.TO_ROUTER));
  }

  private Optional<Conversation> to(Target target) {
    var family = Subnet.family(target.address());
    var traits = Draft.traits();
    traits.addAll(target.traits());
    target.tenant().ifPresent(tenant -> traits.addAll(tenant.traits));
    target
        .server()
        .ifPresent(
            vm -> vm.translations().get(family).forEach(one -> traits.add(OF_SERVER.get(one))));
    Machine client;
    String source;
    if (target.tenant().isPresent() && draft.chance(35)) {
      var provider = target.tenant().get().provider;
      client = provider.router();
      source = draft.chance(70) ? provider.far().address(family, 9) : client.address(family);
      traits.add(Trait.FROM_OUTSIDE);
    } else {
      var vm =
          draft.any(
              target
                  .tenant()
                  .filter(any -> draft.chance(65))
                  .map(tenant -> tenant.vms)
                  .orElse(draft.vms));
      client = vm.machine();
      source = client.address(family);
      describe(vm, family, target, traits);
    }

    if (source.equals(target.address())) {
      return Optional.empty();
    }
    var protocol = target.protocol().orElseGet(() -> draft.any(List.of(Protocol.values())));
    int to =
        traits.contains(Trait.TO_SERVICE) && target.protocol().isPresent()
            ? RandomServices.PORT
            : RandomServices.BACK_END_PORT;
    port += PORTS;
    var request =
        new Datagram(
            protocol, false, source, port, target.address(), protocol == Protocol.ICMP ? 0 : to);
    return Optional.of(new Conversation(client, request, traits));
  }

  private static void describe(Vm client, Family family, Target target, Set<Trait> traits) {
    traits.addAll(client.translations().get(family));
    client.tenant().ifPresent(tenant -> traits.addAll(tenant.traits));
    if (target.server().filter(client::equals).isPresent()) {
      traits.add(Trait.FROM_ITSELF);
    }
    if (target.server().map(Vm::logicalSwitch).equals(Optional.of(client.logicalSwitch()))) {
      traits.add(Trait.FROM_SAME_SWITCH);
    }
    if (client.tenant().isEmpty()) {
      traits.add(Trait.FROM_PROVIDER_VM);
    } else if (target.tenant().isPresent()) {
      traits.add(
          client.tenant().equals(target.tenant())
              ? Trait.FROM_SAME_TENANT
              : Trait.FROM_OTHER_TENANT);
    }
  }
}
