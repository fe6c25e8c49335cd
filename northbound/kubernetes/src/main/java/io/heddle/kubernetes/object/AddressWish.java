package io.heddle.kubernetes.object;

import com.google.common.base.CharMatcher;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import java.util.List;
import java.util.Optional;

/**
 * The addresses that a pod asks for, for one interface.
 *
 * @param ips at most one of each IP version
 * @param subnets those of the ips that have a prefix length
 * @param claim its {@link AddressClaim}
 */
public record AddressWish(
    Optional<Address> mac,
    List<Address> ips,
    List<Prefix> subnets,
    Optional<ObjectId> claim,
    Optional<String> fault) {
  public static final AddressWish NONE =
      new AddressWish(Optional.empty(), List.of(), List.of(), Optional.empty(), Optional.empty());

  /**
   * @param claim the name of the claim, unless the element has one; may be empty
   */
  static AddressWish read(Fields element, String namespace, String claim) {
    var text = element.at("mac").text().strip();
    var mac =
        Optional.of(CharMatcher.anyOf(":-.").removeFrom(text))
            .filter(digits -> digits.matches("\\p{XDigit}{12}"))
            .flatMap(digits -> PortAddresses.text(Long.parseLong(digits, 16)))
            .flatMap(AddressText::mac);
    var ips = ips(element.at("ips"));
    var fault = Optional.<String>empty();
    if (mac.isEmpty() && !text.isEmpty()) {
      fault = Optional.of("asks for " + Quoted.of(text) + ", which is no unicast MAC address");
    } else if (ips.stream().map(Address::bits).distinct().count()
        < element.at("ips").list().size()) {
      fault = Optional.of("has invalid ips; name at most one address of each IP version");
    }
    return new AddressWish(
        mac,
        ips,
        Cidrs.valid(element.at("ips").texts().stream().filter(one -> one.contains("/")).toList()),
        Optional.of(element.at("ipam-claim-reference").text(claim))
            .filter(name -> !name.isEmpty())
            .map(name -> new ObjectId(ObjectKind.ADDRESS_CLAIM, namespace, name)),
        fault);
  }

  /** Returns the subnet that the pod has named for an address. */
  public Optional<Prefix> subnet(Address ip) {
    return subnets.stream().filter(one -> one.contains(ip)).findFirst();
  }

  /** Reads addresses with or without the length of their prefix. */
  static List<Address> ips(Fields list) {
    return Cidrs.addresses(
        list.texts().stream().map(text -> text.replaceFirst("/.*", "").strip()).toList());
  }
}
