package io.heddle.kubernetes.tenant;

import com.google.common.primitives.Ints;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.AddressRange;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.object.TenantNetwork.Block;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Allocates the addresses of one tenant network. A network of layer 3 has a segment for each node
 * with pods, and the others have one. An address shows its segment, so the ports are the only
 * record.
 */
final class TenantAddresses {
  /** The first address is left to a gateway. */
  private static final long FIRST = 2;

  record Lease(Segment segment, List<Address> ips) {}

  /** The addresses of one switch. */
  static final class Segment {
    final int index;
    final List<Prefix> subnets;
    final List<Address> gateways;
    private final String node;

    /** Allocation continues here, so that a freed address rests as long as possible. */
    private final long[] next;

    /** The IP versions without a free address. */
    private final BitSet full = new BitSet();

    private int leases;

    private Segment(int index, List<Prefix> subnets, List<Address> gateways, String node) {
      this.index = index;
      this.subnets = subnets;
      this.gateways = gateways;
      this.node = node;
      this.next = new long[subnets.size()];
    }
  }

  private final TenantNetwork.Spec spec;
  private final Map<Integer, List<Block>> versions;
  private final SortedMap<Integer, Segment> segments = new TreeMap<>();
  private final Set<Address> used = new HashSet<>();
  private boolean changed;

  TenantAddresses(TenantNetwork.Spec spec) {
    this.spec = spec;
    this.versions =
        spec.blocks().stream()
            .collect(
                Collectors.groupingBy(
                    block -> block.network().network().bits(), TreeMap::new, Collectors.toList()));
    segments.put(0, newSegment(0, "").orElseThrow());
    settle();
  }

  Collection<Segment> segments() {
    return segments.values();
  }

  /** Takes these addresses, and free ones of the other IP versions; empty if that is impossible. */
  Optional<Lease> take(List<Address> wished, String node) {
    if (!isDivided()) {
      return take(segments.get(0), wished);
    } else if (!wished.isEmpty()) {
      return index(wished.get(0))
          .flatMap(
              index -> Optional.ofNullable(segments.get(index)).or(() -> newSegment(index, node)))
          .flatMap(one -> take(one, wished));
    }
    int unused = 0;
    for (var segment : segments.values()) {
      var lease = segment.node.equals(node) ? take(segment, wished) : Optional.<Lease>empty();
      if (lease.isPresent()) {
        return lease;
      }
      unused += segment.index == unused ? 1 : 0;
    }
    return newSegment(unused, node).flatMap(one -> take(one, wished));
  }

  private Optional<Lease> take(Segment segment, List<Address> wished) {
    var ips = new ArrayList<Address>();
    if (segment.subnets.isEmpty()) {
      // Without IPAM, pods choose any unused address.
      wished.stream().filter(ip -> !used.contains(ip)).forEach(ips::add);
    }
    for (int i = 0; i < segment.subnets.size(); i++) {
      var own = wished.stream().filter(segment.subnets.get(i)::contains).findFirst();
      (own.isPresent() ? own.filter(ip -> isFree(segment, ip)) : free(segment, i))
          .ifPresent(ips::add);
    }
    if (ips.size() < segment.subnets.size() || !ips.containsAll(wished)) {
      return Optional.empty();
    }
    used.addAll(ips);
    segment.leases++;
    changed |= segments.putIfAbsent(segment.index, segment) == null;
    return Optional.of(new Lease(segment, ips));
  }

  void release(Lease lease) {
    lease.ips.forEach(used::remove);
    lease.segment.leases--;
    lease.segment.full.clear();
  }

  boolean takeMac(Address mac, Segment segment) {
    return segment.gateways.stream().noneMatch(ip -> Names.mac(ip).equals(mac.toString()))
        && used.add(mac);
  }

  void releaseMac(Address mac) {
    used.remove(mac);
  }

  /** Removes the unused segments, and returns whether any has come or gone. */
  boolean settle() {
    boolean others = (isDivided() && segments.values().removeIf(one -> one.leases == 0)) || changed;
    changed = false;
    return others;
  }

  private boolean isDivided() {
    return spec.topology() == TenantNetwork.Topology.LAYER3;
  }

  private boolean isFree(Segment segment, Address ip) {
    return !used.contains(ip)
        && !segment.gateways.contains(ip)
        && spec.excluded().stream().noneMatch(part -> part.contains(ip))
        && segment.subnets.stream()
            .map(AddressRange::of)
            .noneMatch(all -> all.first().equals(ip) || all.last().equals(ip));
  }

  private Optional<Address> free(Segment segment, int version) {
    if (segment.full.get(version)) {
      return Optional.empty();
    }
    var subnet = segment.subnets.get(version);
    for (long start : new long[] {Math.max(FIRST, segment.next[version]), FIRST}) {
      for (long offset = start; offset < last(subnet); offset++) {
        var ip =
            new Address(
                subnet.network().bits(), subnet.network().high(), subnet.network().low() + offset);
        var skipped =
            Stream.concat(spec.reserved().stream(), spec.excluded().stream())
                .filter(part -> part.contains(ip))
                .findFirst();
        if (skipped.isPresent()) {
          offset |= last(skipped.get());
        } else if (isFree(segment, ip)) {
          segment.next[version] = offset + 1;
          return Optional.of(ip);
        }
      }
    }
    segment.full.set(version);
    return Optional.empty();
  }

  private static long last(Prefix network) {
    return (1L << Math.min(Long.SIZE - 2, network.hostBits())) - 1;
  }

  private Optional<Integer> index(Address ip) {
    long before = 0;
    for (var block : versions.getOrDefault(ip.bits(), List.of())) {
      var index = Cidrs.subnetOf(block.network(), block.length(), ip);
      if (index.isPresent()) {
        return Optional.of(Ints.saturatedCast(before + index.get()));
      }
      before += Cidrs.subnets(block.network(), block.length());
    }
    return Optional.empty();
  }

  private Optional<Segment> newSegment(int index, String node) {
    var subnets =
        versions.values().stream().flatMap(blocks -> subnet(blocks, index).stream()).toList();
    var gateways = subnets.stream().filter(any -> spec.hasRouter()).map(this::gateway).toList();
    return subnets.size() < versions.size()
        ? Optional.empty()
        : Optional.of(new Segment(index, subnets, gateways, node));
  }

  private Address gateway(Prefix subnet) {
    var infrastructure =
        spec.excluded().stream()
            .map(part -> part.network().equals(subnet.network()) ? part.at(1) : part.network());
    return Stream.concat(spec.gateways().stream(), infrastructure)
        .filter(subnet::contains)
        .findFirst()
        .orElse(subnet.at(1));
  }

  private static Optional<Prefix> subnet(List<Block> blocks, int index) {
    int rest = index;
    for (var block : blocks) {
      if (rest < Cidrs.subnets(block.network(), block.length())) {
        return Optional.of(Cidrs.subnet(block.network(), block.length(), rest));
      }
      rest -= Cidrs.subnets(block.network(), block.length());
    }
    return Optional.empty();
  }
}
