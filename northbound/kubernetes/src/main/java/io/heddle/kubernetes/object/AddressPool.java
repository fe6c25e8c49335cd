package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.List;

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
    List<String> faults)
    implements ClusterObject {
  public boolean contains(Address address) {
    byte end = (byte) address.low();
    return !(avoidBuggy && address.isIpv4() && (end == 0 || end == -1))
        && ranges.stream().anyMatch(range -> range.contains(address));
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
        List.copyOf(faults));
  }
}
