package io.heddle.feature.l3;

import inet.ipaddr.IPAddressString;
import io.heddle.engine.Reads;
import io.heddle.feature.l3.Policies.Verdict;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Match;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads the next hops of policies. They apply to matching packets of both IP versions, as in OVN.
 */
final class Reroutes {
  /**
   * First bit of a next hop's position within its policy, in the key of the next hop; the lower
   * bits are the policy's key.
   */
  private static final int PLACE_SHIFT = 16;

  private Reroutes() {}

  /** Empty if the policy has no next hop that can be used; adds the reasons to the faults. */
  static Optional<Verdict> of(
      LogicalRouterPolicy row, List<Product> products, Reads network, List<String> faults) {
    var nexthops = nexthops(row);
    if (nexthops.isEmpty()) {
      faults.add("it has no next hop; set nexthops");
      return Optional.empty();
    }
    if (nexthops.size() > Policies.NEXT_HOPS) {
      faults.add(
          "it has "
              + nexthops.size()
              + " next hops, more than "
              + Policies.NEXT_HOPS
              + "; remove some");
      return Optional.empty();
    }
    var family = Family.of(nexthops.get(0));
    if (nexthops.stream().anyMatch(ip -> Family.of(ip) != family)) {
      faults.add("its next hops mix IPv4 and IPv6; make a policy for each");
      return Optional.empty();
    }
    var hops =
        IntStream.range(0, nexthops.size())
            .filter(place -> !down(row, nexthops.get(place), network))
            .mapToObj(place -> hop(row, place, nexthops.get(place), network, faults))
            .flatMap(Optional::stream)
            .toList();
    var families = families(products);
    return hops.isEmpty() || families.isEmpty()
        ? Optional.empty()
        : Optional.of(new Verdict.Reroute(families, hops));
  }

  private static Optional<Hop.Out> hop(
      LogicalRouterPolicy row, int place, Address nexthop, Reads network, List<String> faults) {
    var router = UUID.fromString(row.getLogicalRouter());
    int key = (place + 1) << PLACE_SHIFT | row.getPolicyKey();
    var port =
        row.hasOutputPort()
            ? Optional.of(UUID.fromString(row.getOutputPort()))
            : Routes.portTowards(router, nexthop, network);
    var hop = port.flatMap(by -> Hop.Out.by(by, router, key, Optional.of(nexthop), network));
    hop.filter(Hop.Out::disabled)
        .ifPresent(
            to ->
                faults.add(
                    "drops its packets: port " + to.port().name() + " is disabled; enable it"));
    if (hop.isEmpty()) {
      faults.add(
          row.hasOutputPort()
              ? "output_port is no working port of the router; set another or enable it"
              : nexthop.isIpv6LinkLocal()
                  ? "next hop " + nexthop.toString() + " is link-local; set output_port"
                  : "next hop "
                      + nexthop.toString()
                      + " is in no network of the router; set an address in the network of one of"
                      + " its ports");
    }
    return hop;
  }

  private static List<Address> nexthops(LogicalRouterPolicy row) {
    var texts = row.getNexthopsCount() > 0 ? row.getNexthopsList() : List.of(row.getNexthop());
    return texts.stream()
        .filter(text -> !text.isEmpty())
        .map(text -> Address.ip(new IPAddressString(text).getAddress().getBytes()))
        .distinct()
        .toList();
  }

  /** Whether a session watches the next hop and says that it is down. */
  private static boolean down(LogicalRouterPolicy row, Address nexthop, Reads network) {
    return row.getBfdSessionsList().stream()
        .map(session -> network.ask(new SessionState(UUID.fromString(session))))
        .anyMatch(state -> state.peer().equals(nexthop) && !state.up());
  }

  /** Whether a policy sends packets to next hops of the other IP version. */
  static boolean mixes(LogicalRouterPolicy row, Product packets) {
    return row.getAction().equals("reroute")
        && nexthops(row).stream().anyMatch(ip -> !admits(packets, Family.of(ip).packets()));
  }

  /** The IP versions that matching packets can have. */
  private static Set<Family> families(List<Product> products) {
    return Arrays.stream(Family.values())
        .filter(family -> products.stream().anyMatch(product -> admits(product, family.packets())))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static boolean admits(Product product, Match packets) {
    return product.common().overlaps(packets)
        && product.clauses().stream()
            .allMatch(
                clause ->
                    clause instanceof Product.Listed listed
                        ? listed.matches().stream().anyMatch(packets::overlaps)
                        : ((Product.Members) clause).base().overlaps(packets));
  }
}
