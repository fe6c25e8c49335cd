package io.heddle.kubernetes.tenant;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Allocates the address that each primary network has in the link networks, as a number. Nodes and
 * DNS pods have connections of a deleted network's address, so that address is the last choice.
 */
final class LinkAddresses {
  /** Further routers would share conntrack zones with EgressAddresses. */
  private static final int MAX_NETWORKS = 6_000;

  /** The cluster's router has 1. */
  private static final int FIRST = 2;

  private final List<Prefix> links;
  private final int capacity;
  private final BitSet used = new BitSet();

  /** The numbers that a network has had. */
  private final BitSet worn = new BitSet();

  LinkAddresses(List<Prefix> links) {
    this.links = links;
    this.capacity =
        links.stream()
            .mapToInt(link -> Cidrs.subnets(link, link.network().bits()) - FIRST - 1)
            .reduce(MAX_NETWORKS, Math::min);
  }

  int capacity() {
    return capacity;
  }

  List<Address> addresses(int number) {
    return links.stream().map(link -> link.at(number)).toList();
  }

  Optional<Integer> number(Address address) {
    return links.stream()
        .flatMap(link -> Cidrs.subnetOf(link, link.network().bits(), address).stream())
        .findFirst();
  }

  /** Takes a network's former number, and returns whether it was free. */
  boolean take(int number) {
    if (!isValid(number) || used.get(number)) {
      return false;
    }
    used.set(number);
    return true;
  }

  /** Takes a free number. The search begins at a hash, because a restart forgets worn numbers. */
  OptionalInt allocate(String uid) {
    if (used.cardinality() == capacity) {
      return OptionalInt.empty();
    }
    int start = Names.uuid(uid).hashCode() >>> 2;
    var free = free(start).filter(number -> !worn.get(number)).findFirst();
    if (free.isEmpty()) {
      worn.clear();
      free = free(start).findFirst();
    }
    free.ifPresent(used::set);
    return free;
  }

  void release(int number) {
    used.clear(number);
    avoid(number);
  }

  void avoid(int number) {
    if (isValid(number)) {
      worn.set(number);
    }
  }

  private IntStream free(int start) {
    return IntStream.range(0, capacity)
        .map(offset -> FIRST + (start + offset) % capacity)
        .filter(number -> !used.get(number));
  }

  private boolean isValid(int number) {
    return number >= FIRST && number < FIRST + capacity;
  }
}
