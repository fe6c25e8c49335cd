package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Draft.ProviderNetwork;
import io.heddle.it.compare.Draft.Segment;
import io.heddle.it.compare.Draft.Vm;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** One router, or two in a row, between VMs and a provider network. */
final class Tenant {
  /** Addresses for each tenant in an external subnet. */
  private static final int BLOCK = 40;

  final int number;

  /** The router at the provider network. */
  final String edge;

  /** The router of the VMs; may be the same. */
  final String core;

  final ProviderNetwork provider;
  final Set<Trait> traits;
  final List<Segment> segments = new ArrayList<>();
  final List<Vm> vms = new ArrayList<>();

  /** Those on which its VMs may run. */
  final List<String> hosts = new ArrayList<>(Draft.HOSTS);

  /** VMs that routes and policies lead to. They are neither clients nor servers. */
  final List<Machine> appliances = new ArrayList<>();

  /** The chassis of a gateway router; empty for other routers. */
  String chassis = "";

  private int externals;

  Tenant(int number, ProviderNetwork provider, Set<Trait> traits) {
    this.number = number;
    this.provider = provider;
    this.traits = traits;
    this.edge = "r" + number;
    this.core = is(Trait.BEHIND_PEER) || is(Trait.BEHIND_SWITCH) ? "c" + number : edge;
  }

  boolean is(Trait trait) {
    return traits.contains(trait);
  }

  String outerPort() {
    return edge + "-" + provider.name();
  }

  /** The number of the router's port in an external subnet. */
  int outerHost() {
    return number * BLOCK;
  }

  String outerAddress(Family family) {
    return (is(Trait.SINGLE_ADDRESS) ? Draft.ROUTED : provider.subnet())
        .address(family, outerHost());
  }

  /**
   * Returns an unused address by which the physical network reaches the router.
   *
   * @param routed whether it is outside the provider network's subnet
   */
  String external(Family family, boolean routed) {
    var address =
        (routed ? Draft.ROUTED : provider.subnet()).address(family, outerHost() + ++externals);
    if (routed) {
      provider.router().route(address, outerAddress(family));
    }
    return address;
  }

  @Override
  public String toString() {
    return edge;
  }
}
