package io.heddle.kubernetes.cluster;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.v1.Chassis;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The addresses that nodes report in their chassis, such as those of a second NIC. Node ports and
 * host ports work on them too, although the Node does not list them.
 */
public final class FurtherAddresses {
  /** The most addresses of one node. heddle-cni has the same limit. */
  private static final int PER_NODE = 32;

  private static final Pattern REPORT = Pattern.compile("(?:^|,)heddle-addresses=([^,]*)");
  private static final Prefix LINK_LOCAL = Prefix.of("169.254.0.0/16");

  private final SetMultimap<String, Address> ofNode = HashMultimap.create();
  private final SetMultimap<Address, String> holders = HashMultimap.create();

  /** Replaces the addresses of a node, and returns the nodes whose host ports are affected. */
  public Set<String> set(String node, Optional<Chassis> chassis) {
    var now =
        chassis.stream()
            .flatMap(
                row -> REPORT.matcher(row.getOtherConfigOrDefault("ovn-cms-options", "")).results())
            .flatMap(report -> Splitter.on(';').splitToStream(report.group(1)))
            .limit(PER_NODE)
            .flatMap(text -> AddressText.address(text).stream())
            .collect(Collectors.toSet());
    var affected = new HashSet<String>();
    for (var ip : Sets.symmetricDifference(ofNode.replaceValues(node, now), now)) {
      affected.add(node);
      holders.remove(ip, node);
      if (holders.get(ip).size() == 1) {
        affected.addAll(holders.get(ip));
      }
      if (now.contains(ip)) {
        holders.put(ip, node);
      }
    }
    return affected;
  }

  public Set<Address> of(String node) {
    return ofNode.get(node);
  }

  public Set<Address> all() {
    return holders.keySet();
  }

  /** Whether the address means the same node on all nodes, unlike that of Docker's bridge. */
  public boolean isUnique(Address ip) {
    return holders.get(ip).size() == 1 && !LINK_LOCAL.contains(ip);
  }
}
