package io.heddle.it.compare;

import java.util.List;

/** A random network with its machines, and the rounds in which it is built, changed and used. */
record Trial(List<Machine> machines, List<Round> rounds) {
  private static final int FIRST_CONVERSATIONS = 30;
  private static final int LATER_CONVERSATIONS = 15;

  /**
   * @param commands of a packet file
   * @param conversations follow the commands
   */
  record Round(List<String> commands, List<Conversation> conversations) {}

  static Trial of(long seed) {
    var draft = new Draft(seed);
    RandomTopology.addTo(draft);
    for (var tenant : draft.tenants) {
      for (int i = draft.between(3, 9); i > 0; i--) {
        addFeature(draft, tenant);
      }
    }
    var conversations = new RandomConversations(draft);
    var first = new Round(draft.take(), conversations.next(FIRST_CONVERSATIONS));
    for (int i = draft.between(2, 5); i > 0; i--) {
      change(draft);
    }
    var second = new Round(draft.take(), conversations.next(LATER_CONVERSATIONS));
    return new Trial(draft.machines, List.of(first, second));
  }

  static void addFeature(Draft draft, Tenant tenant) {
    int kind =
        draft.between(
            tenant.is(Trait.NO_GATEWAY) ? 53 : tenant.is(Trait.NO_PROVIDER) ? 23 : 1, 100);
    if (kind <= 22) {
      RandomNat.addSource(draft, tenant);
    } else if (kind <= 46) {
      RandomNat.addFloating(draft, tenant);
    } else if (kind <= 52) {
      RandomNat.addForward(draft, tenant);
    } else if (kind <= 78) {
      RandomServices.add(draft, tenant);
    } else if (kind <= 86) {
      RandomAcls.addGroup(draft, tenant);
    } else if (kind <= 91) {
      RandomAcls.addRule(draft, tenant);
    } else if (kind <= 96) {
      RandomRoutes.addPolicy(draft, tenant);
    } else {
      RandomRoutes.addRoute(draft, tenant);
    }
  }

  static void change(Draft draft) {
    var tenant = draft.any(draft.tenants);
    int kind = draft.between(1, 100);
    if (kind <= 25) {
      var vm = draft.any(draft.vms);
      draft.add("move %s to %s", vm.name(), draft.any(vm.hosts()));
    } else if (kind <= 40 && tenant.is(Trait.GATEWAY_PORT) && !tenant.is(Trait.TWO_PROVIDERS)) {
      draft.add(
          "set GatewayChassis %s chassis_name=%s", tenant.outerPort(), draft.any(Draft.HOSTS));
      tenant.traits.remove(Trait.GATEWAY_ABSENT);
    } else if (kind <= 65 && !draft.removals.isEmpty()) {
      draft.removals.remove(draft.between(0, draft.removals.size() - 1)).run();
    } else {
      addFeature(draft, tenant);
    }
  }
}
