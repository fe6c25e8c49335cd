package io.heddle.kubernetes.cluster;

import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Allocates the addresses of one node's pods. Peers may still trust the address of a deleted pod,
 * so freed addresses rest. The store keeps all state: the addresses in the ports, and the resting
 * ones in an address set.
 */
public final class NodeAddresses {
  public static final int ROUTER = 1;
  public static final int NODE = 2;

  /** The source of the node's own connections to services. */
  public static final int OWN_SOURCE = 3;

  /** The source of other clients' connections that the node translates. */
  public static final int CLIENT_SOURCE = 4;

  /** The number of freed addresses that rest in each network, while others are free. */
  public static final int RESTING = 100;

  private static final int FIRST_POD = 5;
  private static final int MOST_HOST_BITS = 16;

  private final String node;
  private final List<Pool> pools;

  /** Also has the networks that only running pods keep. Their addresses do not rest. */
  private final List<Pool> allPools;

  /** The addresses of one network, as distances from its first one. */
  private static final class Pool {
    final Prefix network;
    final int end;
    final BitSet used = new BitSet();
    final Set<Integer> resting = new LinkedHashSet<>();

    Pool(Prefix network) {
      this.network = network;
      this.end = (1 << Math.min(MOST_HOST_BITS, network.hostBits())) - 1;
    }

    Optional<Integer> offset(List<Address> addresses) {
      return addresses.stream()
          .filter(ip -> network.contains(ip) && ip.high() == network.network().high())
          .map(ip -> ip.low() - network.network().low())
          .filter(offset -> offset >= FIRST_POD && offset < end)
          .map(Long::intValue)
          .findFirst();
    }

    Optional<Integer> free() {
      int offset = used.nextClearBit(FIRST_POD);
      while (resting.contains(offset)) {
        offset = used.nextClearBit(offset + 1);
      }
      return offset < end ? Optional.of(offset) : resting.stream().findFirst();
    }

    void rest(int offset) {
      used.clear(offset);
      resting.remove(offset);
      resting.add(offset);
    }

    void trim() {
      while (resting.size() > RESTING) {
        resting.remove(resting.iterator().next());
      }
    }
  }

  /**
   * All addresses in the stored ports rest until their pods claim them.
   *
   * @param all the networks, and then those of {@link FormerNetworks}
   */
  public NodeAddresses(String node, List<Prefix> networks, List<Prefix> all, Snapshot snapshot) {
    this.node = node;
    this.allPools = all.stream().map(Pool::new).toList();
    this.pools = allPools.subList(0, networks.size());
    restAsStored(snapshot);
  }

  /** Lets those addresses rest that no pod has claimed, and that the store has for the node. */
  public void restAsStored(Snapshot snapshot) {
    pools.forEach(pool -> pool.resting.clear());
    snapshot.get(AddressSet.class, uuid(node)).stream()
        .flatMap(set -> set.getAddressesList().stream())
        .flatMap(text -> AddressText.address(text).stream())
        .forEach(address -> restIfUnused(List.of(address)));
    var logicalSwitch = Names.nodeSwitch(node).toString();
    snapshot.index(LogicalSwitchPort.class, "logical_switch", logicalSwitch).stream()
        .sorted()
        .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
        .forEach(port -> restIfUnused(PortAddresses.listed(port)));
  }

  private void restIfUnused(List<Address> addresses) {
    for (var pool : pools) {
      pool.offset(addresses).filter(offset -> !pool.used.get(offset)).ifPresent(pool::rest);
    }
  }

  /** Returns whether the network has room for pods. */
  public static boolean fits(Prefix network) {
    return network.hostBits() >= 3;
  }

  /** Takes one of these addresses in each network; empty if one is missing or in use. */
  public Optional<List<Address>> claim(List<Address> wished) {
    if (wished.isEmpty()) {
      return Optional.empty();
    }
    return claim(pools, wished);
  }

  /** Whether {@link #keep} can have another result than {@link #claim}. */
  public boolean mayDiffer(List<Address> addresses) {
    return allPools.size() != pools.size() || addresses.size() != pools.size();
  }

  /** Takes all addresses of a running pod, which may have had other networks at its start. */
  public Optional<List<Address>> keep(List<Address> addresses) {
    var own =
        addresses.stream()
            .flatMap(ip -> allPools.stream().filter(pool -> pool.network.contains(ip)))
            .toList();
    return own.isEmpty() || own.size() != addresses.size()
        ? Optional.empty()
        : claim(own, addresses);
  }

  private static Optional<List<Address>> claim(List<Pool> pools, List<Address> wished) {
    return take(pools, pool -> pool.offset(wished).filter(offset -> !pool.used.get(offset)));
  }

  /** Takes a free address in each network; empty if a network has none. */
  public Optional<List<Address>> allocate() {
    return take(pools, Pool::free);
  }

  private static Optional<List<Address>> take(
      List<Pool> pools, Function<Pool, Optional<Integer>> choice) {
    var offsets = pools.stream().flatMap(pool -> choice.apply(pool).stream()).toList();
    if (offsets.size() < pools.size()) {
      return Optional.empty();
    }
    var addresses = new ArrayList<Address>(pools.size());
    for (var pool : pools) {
      int offset = offsets.get(addresses.size());
      pool.used.set(offset);
      pool.resting.remove(offset);
      addresses.add(pool.network.at(offset));
    }
    return Optional.of(List.copyOf(addresses));
  }

  public void release(List<Address> addresses) {
    allPools.forEach(pool -> pool.offset(addresses).ifPresent(pool::rest));
  }

  public static String owner(String node) {
    return "resting addresses of Node " + node;
  }

  /**
   * Ends the rest of the oldest addresses beyond the limit, and returns the row with the others.
   */
  public Part settle() {
    var row = AddressSet.newBuilder().setName(Names.identifier(uuid(node)));
    for (var pool : pools) {
      pool.trim();
      pool.resting.forEach(offset -> row.addAddresses(pool.network.at(offset).toString()));
    }
    var part = Part.of(owner(node));
    part.add(uuid(node), row);
    return part;
  }

  /** Returns the UUID of the set of a node's resting addresses. */
  public static UUID uuid(String node) {
    return Names.uuid(owner(node));
  }
}
