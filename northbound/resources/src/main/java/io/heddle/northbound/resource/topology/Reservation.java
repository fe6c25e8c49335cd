package io.heddle.northbound.resource.topology;

import io.heddle.model.net.Address;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.v1.AddressSet;
import java.util.List;
import java.util.Optional;

/**
 * An address of an uplink that is kept for an owner. Its row is an address set, which has no flows.
 */
public final class Reservation {
  private Reservation() {}

  public static String rowName(Address address) {
    return "reserved_" + address.toString().replaceAll("[.:]", "_");
  }

  public static Optional<Stored<AddressSet>> row(Rows rows, Address address) {
    return rows.where(AddressSet.class, "name", rowName(address)).stream()
        .filter(set -> !set.id(Mark.RESERVATION).isEmpty())
        .findFirst();
  }

  /** The mark's value is the name of the uplink. */
  public static List<Stored<AddressSet>> all(Rows rows) {
    return rows.withKey(AddressSet.class, Mark.RESERVATION.key());
  }

  /**
   * Whether a resource may share an address with this row. One file may create the resources of
   * several owners.
   */
  public static boolean mayShare(Stored<?> row, Draft draft) {
    return row.owner().isEmpty()
        || row.owner().equals(draft.rights().owner())
        || draft.rights().follows()
        || draft.whole().change().getTakeOver()
        || draft.whole().creates(row.uuid());
  }

  static AddressBook.User user(Stored<AddressSet> row) {
    return new AddressBook.User(
        "reservation",
        "a reservation of the owner \"" + row.owner() + "\"",
        draft -> mayShare(row, draft));
  }
}
