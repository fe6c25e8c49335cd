package io.heddle.openflow;

import io.heddle.model.cluster.Ownership;
import io.heddle.model.cluster.RoleGenerations;
import io.heddle.model.host.Admission;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.KeptNumbers;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** The chassis and their owners in the newest snapshot. Readable from any thread. */
final class ChassisDirectory {
  private final Function<Snapshot, Ownership> ownership;
  private volatile Snapshot network = Snapshot.empty();

  ChassisDirectory(Function<Snapshot, Ownership> ownership) {
    this.ownership = ownership;
  }

  /** Takes a snapshot unless it is older than the current one. */
  void update(Snapshot after) {
    if (after.revision() >= network.revision()) {
      network = after;
    }
  }

  Snapshot network() {
    return network;
  }

  Ownership ownership() {
    return ownership.apply(network);
  }

  /** Generation ID for role requests to the chassis' switch. */
  long generation(UUID chassis) {
    var now = network;
    return RoleGenerations.of(now, ownership.apply(now), chassis);
  }

  boolean contains(UUID chassis) {
    return row(chassis).isPresent();
  }

  /** Whether a switch without a certificate may connect as the chassis from this address. */
  boolean admits(UUID chassis, Address peer, Admission admission) {
    var now = network;
    return now.row(Chassis.class, chassis)
        .filter(row -> Admission.isAddressOf(row, peer, now) || admission.admitsAll(peer, now))
        .isPresent();
  }

  /** Whether the chassis uses the conntrack zones that OVN has chosen for its ports. */
  boolean comesFromOvn(UUID chassis) {
    return !network.index(KeptNumbers.class, "chassis", chassis.toString()).isEmpty();
  }

  /** Name of the chassis, or its UUID if its row is deleted. */
  String name(UUID chassis) {
    return row(chassis).map(Row::name).orElseGet(chassis::toString);
  }

  private Optional<Row> row(UUID chassis) {
    return network.row(Schema.rows().kind(Chassis.class), chassis);
  }

  /** The chassis whose rows claim this datapath ID, except remote ones. */
  List<UUID> withDatapathId(String datapathId) {
    var now = network;
    return now.index(Chassis.class, "datapath_id", datapathId).stream()
        .filter(chassis -> !RemoteChassis.is(chassis, now))
        .toList();
  }

  /** Explains why a switch with this datapath ID belongs to no chassis. */
  String whyUnknown(String datapathId) {
    var names = withDatapathId(datapathId).stream().map(this::name).sorted().toList();
    if (names.isEmpty()) {
      return "no chassis has its datapath id " + datapathId;
    }
    return "its datapath id "
        + datapathId
        + (names.size() == 1
            ? " is that of chassis " + names.get(0)
            : " is that of several chassis: " + names);
  }
}
