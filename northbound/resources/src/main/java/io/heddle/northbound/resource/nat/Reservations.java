package io.heddle.northbound.resource.nat;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Reservation;
import io.heddle.northbound.resource.topology.Uplink;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.AddressSet;
import io.heddle.v1.FloatingResource;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Floating IPs without a port. Heddle never chooses their addresses, and only their owner can ask
 * for them.
 */
final class Reservations {
  private Reservations() {}

  static Stream<FloatingResource> all(Rows rows) {
    return Reservation.all(rows).stream()
        .flatMap(set -> Addresses.in(set.row().getAddressesList()).stream())
        .map(Reservations::describe);
  }

  /** Empty for a request that names a port. */
  static Optional<Stored<AddressSet>> row(FloatingResource wanted, Rows rows) {
    return AddressText.address(wanted.getAddress())
        .filter(any -> wanted.getPort().isEmpty())
        .flatMap(address -> Reservation.row(rows, address));
  }

  static Optional<FloatingResource> find(FloatingResource wanted, Rows rows) {
    return row(wanted, rows).map(any -> describe(Addresses.parse(wanted.getAddress())));
  }

  private static FloatingResource describe(Address address) {
    return FloatingResource.newBuilder()
        .setAddress(address.toString())
        .setIpv6(address.isIpv6())
        .build();
  }

  static void write(FloatingResource wanted, Draft draft) {
    if (wanted.getAddress().isEmpty()) {
      throw CommandFailure.invalid("a floating IP needs a port, or an address to reserve");
    }
    draft.requireUpgrade();
    var rows = draft.rows();
    var address = Addresses.parse(wanted.getAddress());
    var old = Stored.first(row(wanted, rows).stream().toList(), AddressSet.getDefaultInstance());
    var uplink =
        rows.withKey(LogicalSwitch.class, Mark.UPLINK.key()).stream()
            .map(own -> Uplink.read(rows, own.id(Mark.UPLINK)))
            .filter(
                own ->
                    own.pool().stream().anyMatch(range -> range.contains(address))
                        || own.name().equals(old.id(Mark.RESERVATION)))
            .findFirst()
            .orElseThrow(
                () -> CommandFailure.refused(address + " is not in the pool of an uplink"));
    draft.save(
        old,
        old.row().toBuilder()
            .setName(Reservation.rowName(address))
            .clearAddresses()
            .addAddresses(address.toString())
            .putExternalIds(Mark.RESERVATION.key(), uplink.name()));
    if (!old.exists()) {
      draft.note("the floating IP " + address + " is reserved");
      draft.later(Phase.CHECKS, () -> refuseOtherOwners(address, draft));
    }
  }

  private static void refuseOtherOwners(Address address, Draft draft) {
    var users =
        Stream.<Stored<?>>concat(
            draft.rows().having(Nat.class, address).stream(),
            draft.rows().having(LoadBalancer.class, address).stream());
    Dependents.refuse(
        Reason.OWNED,
        "other owners use " + address,
        users.filter(user -> !Reservation.mayShare(user, draft)).map(Stored::owner),
        "reserve another address");
  }
}
