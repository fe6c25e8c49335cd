package io.heddle.it.compare;

import io.heddle.it.compare.Draft.Target;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * A random network with real machines, and one change to it.
 *
 * @param rows the commands of a packet file that build it
 * @param targets the addresses of NAT rules and services, before or after the change
 */
record GuestTrial(
    long seed, List<Guest> guests, List<String> rows, List<String> change, List<Target> targets) {
  static GuestTrial of(long seed) {
    var draft = new Draft(seed);
    RandomTopology.addTo(draft);
    var guests = new RandomGuests(draft);
    for (var tenant : draft.tenants) {
      if (draft.chance(50)) {
        guests.addAllowedAddress(tenant);
      }
      if (draft.chance(40)) {
        guests.addCarelessAcl(tenant);
      }
      for (int i = draft.between(2, 6); i > 0; i--) {
        Trial.addFeature(draft, tenant);
      }
    }
    guests.take();
    var rows = List.copyOf(guests.commands);
    var targets = new LinkedHashSet<>(draft.targets);
    for (int i = draft.between(1, 3); i > 0; i--) {
      guests.change();
    }
    var change = guests.take();
    targets.addAll(draft.targets);
    return new GuestTrial(seed, guests.guests(), rows, change, new ArrayList<>(targets));
  }

  Guest guest(String name) {
    return guests.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }
}
