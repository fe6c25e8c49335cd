package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One interface in the annotation {@link Pod#INTERFACES}. Users can forge it, so it grants nothing
 * by itself.
 *
 * @param addresses each as "IP/LENGTH"
 * @param gateways empty in the records of older releases
 */
public record InterfaceRecord(
    String network,
    Optional<Address> mac,
    List<String> addresses,
    Optional<List<Address>> gateways) {
  /** Returns a pod's records by interface, without those that were copied from another pod. */
  public static Map<String, InterfaceRecord> of(Pod pod) {
    return pod.annotation(Pod.INTERFACES)
        .<Map<String, InterfaceRecord>>map(text -> read(Fields.parse(text), pod.uid()))
        .orElse(Map.of());
  }

  private static SortedMap<String, InterfaceRecord> read(Fields all, String uid) {
    var records = new TreeMap<String, InterfaceRecord>();
    for (var name : all.map().keySet()) {
      var one = all.at(name);
      if (one.at("pod").text().equals(uid)) {
        records.put(
            name,
            new InterfaceRecord(
                one.at("network").text(),
                AddressText.mac(one.at("mac").text()),
                one.at("ips").texts(),
                Optional.of(one.at("gateways"))
                    .filter(Fields::isPresent)
                    .map(list -> Cidrs.addresses(list.texts()))));
      }
    }
    return records;
  }
}
