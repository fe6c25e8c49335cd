package io.heddle.model.host;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.AdmittedSubnet;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses from which a machine without a certificate may connect as a host, over both
 * protocols.
 *
 * @param subnets those of the setting {@link #SETTING}; rows of AdmittedSubnet add more
 */
public record Admission(List<Prefix> subnets) {
  public static final String SETTING = "hosts.admitted";

  /** The key in a host's external_ids with the ID of the cluster that has admitted it. */
  public static final String STORE = "heddle-store";

  /** Admits only by rows. */
  public static final Admission DEFAULT = new Admission(List.of());

  /**
   * Parses subnets that are separated by commas or spaces.
   *
   * @throws IllegalArgumentException with a message for operators
   */
  public static Admission of(String subnets) {
    var words = Stream.of(subnets.split("[\\s,;]", -1)).filter(word -> !word.isEmpty());
    try {
      return new Admission(words.map(Admission::subnet).toList());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(SETTING + ": " + e.getMessage(), e);
    }
  }

  /** Refuses host bits, because a mistyped length would admit far more machines than intended. */
  public static Prefix subnet(String text) {
    var prefix =
        Prefix.parse(text)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "\"" + text + "\" is not a subnet such as 192.0.2.0/24"));
    if (!prefix.equals(prefix.masked())) {
      throw new IllegalArgumentException(
          "%s has host bits; write %s, or only the address".formatted(text, prefix.masked()));
    }
    return prefix;
  }

  /** Whether machines at this address may connect under any name. */
  public boolean admitsAll(Address peer, Snapshot snapshot) {
    var stored = snapshot.values(AdmittedSubnet.class).map(row -> Prefix.of(row.getSubnet()));
    return Stream.concat(subnets.stream(), stored).anyMatch(subnet -> subnet.contains(peer));
  }

  /** Whether the chassis is bound to this address, or to none yet. */
  public static boolean isAddressOf(Row chassis, Address peer, Snapshot snapshot) {
    var bound = addresses(chassis.as(Chassis.class));
    var tunnels =
        snapshot.values(Encap.class, "chassis", chassis.uuid().toString()).map(Encap::getIp);
    return bound.isEmpty()
        || Stream.concat(bound.stream(), tunnels)
            .flatMap(text -> AddressText.address(text).stream())
            .anyMatch(peer::equals);
  }

  /** Returns the addresses that the chassis is bound to, besides its tunnel address. */
  public static List<String> addresses(Chassis chassis) {
    return chassis.getAdmittedAddressesCount() > 0 || chassis.getSourceAddress().isEmpty()
        ? chassis.getAdmittedAddressesList()
        : List.of(chassis.getSourceAddress());
  }
}
