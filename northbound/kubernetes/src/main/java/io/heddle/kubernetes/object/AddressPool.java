package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.Quoted;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Addresses for services of the type LoadBalancer.
 *
 * @param autoAssign whether services get an address without naming it or the pool
 * @param avoidBuggy whether IPv4 addresses that end in .0 or .255 are left out
 * @param faults its invalid parts
 */
public record AddressPool(
    String uid,
    List<AddressRange> ranges,
    boolean autoAssign,
    boolean avoidBuggy,
    Selector namespaces,
    Selector services,
    Attraction attraction,
    Map<String, String> status,
    List<String> faults)
    implements ClusterObject {
  public boolean contains(Address address) {
    byte end = (byte) address.low();
    return !(avoidBuggy && address.isIpv4() && (end == 0 || end == -1))
        && ranges.stream().anyMatch(range -> range.contains(address));
  }

  /** Returns the number of its addresses of one IP version, up to two billion for each range. */
  public long size(boolean ipv6) {
    long size = 0;
    for (var range : ranges.stream().filter(one -> one.first().isIpv6() == ipv6).toList()) {
      size +=
          Cidrs.number(range.last())
                  .subtract(Cidrs.number(range.first()))
                  .min(BigInteger.valueOf(Integer.MAX_VALUE))
                  .longValue()
              + 1;
      if (avoidBuggy && !ipv6) {
        size -= buggyUpTo(range.last().low()) - buggyUpTo(range.first().low() - 1);
      }
    }
    return size;
  }

  private static long buggyUpTo(long address) {
    return (address >> Byte.SIZE) + ((address + 1) >> Byte.SIZE);
  }

  static AddressPool read(Fields object) {
    var spec = object.at("spec");
    var faults = new ArrayList<String>();
    var ranges = new ArrayList<AddressRange>();
    for (var text : spec.at("addresses").texts()) {
      AddressRange.parse(text)
          .filter(AddressRange::isUnicast)
          .ifPresentOrElse(
              ranges::add,
              () ->
                  faults.add(
                      Quoted.of(text) + " is no network or range FIRST-LAST of unicast addresses"));
    }
    return new AddressPool(
        object.at("metadata", "uid").text(),
        List.copyOf(ranges),
        spec.at("autoAssign").isTrue(true),
        spec.at("avoidBuggyIPs").isTrue(false),
        Selector.read(spec.at("namespaceSelector"), faults::add),
        Selector.read(spec.at("serviceSelector"), faults::add),
        Attraction.read(spec, faults::add),
        object.at("status").map(),
        List.copyOf(faults));
  }
}
