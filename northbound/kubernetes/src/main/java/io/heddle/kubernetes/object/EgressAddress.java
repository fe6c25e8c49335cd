package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The source addresses of some pods' connections to the outside.
 *
 * @param addresses at most one of each IP version
 * @param pods empty if a selector is invalid
 * @param faults its invalid parts
 */
public record EgressAddress(
    String uid,
    List<Address> addresses,
    Optional<Policy.Pods> pods,
    Attraction attraction,
    List<String> faults)
    implements ClusterObject {
  static EgressAddress read(Fields object) {
    var spec = object.at("spec");
    var faults = new ArrayList<String>();
    var selected =
        new Policy.Pods(
            Selector.read(spec.at("namespaceSelector"), faults::add),
            Selector.read(spec.at("podSelector"), faults::add));
    var pods = Optional.of(selected).filter(all -> faults.isEmpty());
    var texts = spec.at("addresses").texts();
    var addresses =
        Cidr.addresses(texts).stream().filter(ip -> new AddressRange(ip, ip).isUnicast()).toList();
    if (texts.isEmpty()
        || addresses.stream().map(Address::bits).distinct().count() != texts.size()) {
      faults.add(
          Quoted.of(String.join(", ", texts))
              + " is not one unicast address, or one of each IP version");
      addresses = List.of();
    }
    return new EgressAddress(
        object.at("metadata", "uid").text(),
        addresses,
        pods,
        Attraction.read(spec, faults::add),
        List.copyOf(faults));
  }
}
