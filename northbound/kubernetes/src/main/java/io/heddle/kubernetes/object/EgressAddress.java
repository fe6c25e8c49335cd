package io.heddle.kubernetes.object;

import com.google.common.collect.Multimaps;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The source addresses of some pods' connections to the outside.
 *
 * @param shares at least one, each for a part of the pods and with at most one address of each IP
 *     version
 * @param pods empty if a selector is invalid
 * @param destinations none for all
 * @param holders the field of its status
 * @param faults its invalid parts
 */
public record EgressAddress(
    String uid,
    List<List<Address>> shares,
    Optional<Policy.Pods> pods,
    List<Prefix> destinations,
    Attraction attraction,
    String holders,
    List<String> faults)
    implements ClusterObject {
  public List<Address> addresses() {
    return shares.stream().flatMap(List::stream).toList();
  }

  static EgressAddress read(Fields object) {
    var spec = object.at("spec");
    var faults = new ArrayList<String>();
    var selected =
        new Policy.Pods(
            Selector.read(spec.at("namespaceSelector"), faults::add),
            Selector.read(spec.at("podSelector"), faults::add));
    var pods = Optional.of(selected).filter(all -> faults.isEmpty());
    return new EgressAddress(
        object.at("metadata", "uid").text(),
        shares(spec.at("addresses").texts(), faults),
        pods,
        destinations(spec.at("destinations").texts(), faults),
        Attraction.read(spec, faults::add),
        object.at("status", "holders").text(),
        List.copyOf(faults));
  }

  private static List<List<Address>> shares(List<String> texts, List<String> faults) {
    var addresses =
        Cidrs.addresses(texts).stream().filter(ip -> new AddressRange(ip, ip).isUnicast()).toList();
    var versions = Multimaps.asMap(Multimaps.index(addresses, Address::bits)).values();
    if (addresses.size() < texts.size()
        || versions.stream().map(List::size).distinct().count() != 1) {
      faults.add(
          Quoted.of(String.join(", ", texts))
              + " are not unicast addresses of one IP version, or equally many of both");
      return List.of(List.of());
    }
    return IntStream.range(0, addresses.size() / versions.size())
        .mapToObj(i -> versions.stream().map(all -> all.get(i)).toList())
        .toList();
  }

  private static List<Prefix> destinations(List<String> texts, List<String> faults) {
    var invalid = texts.stream().filter(text -> Cidrs.parse(text).isEmpty()).toList();
    invalid.forEach(text -> faults.add(Quoted.of(text) + " in destinations is not a network"));
    return invalid.isEmpty() ? Cidrs.valid(texts) : List.of();
  }
}
