package io.heddle.northbound.resource;

import io.heddle.model.net.Address;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.FloatingResource;
import io.heddle.v1.Nat;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** The addresses at which the outside reaches ports. */
final class FloatingIps implements ResourceKind<FloatingResource> {
  @Override
  public Stream<FloatingResource> all(FloatingResource selection, Rows rows) {
    return rows.all(Nat.class).stream()
        .filter(nat -> nat.row().containsExternalIds(Mark.PORT.key()))
        .map(FloatingIps::describe)
        .sorted(Comparator.comparing(FloatingResource::getAddress));
  }

  @Override
  public Optional<FloatingResource> find(FloatingResource wanted, Rows rows) {
    var place =
        wanted.getPort().isEmpty() || rows.marked(Nat.class, Mark.PORT, wanted.getPort()).isEmpty()
            ? wanted
            : wanted.toBuilder()
                .clearAddress()
                .setIpv6(isIpv6(wanted, Port.read(rows, wanted.getPort())))
                .build();
    return matching(place, rows).findFirst().map(FloatingIps::describe);
  }

  private static boolean isIpv6(FloatingResource wanted, Port port) {
    return address(wanted).map(Address::isIpv6).orElse(wanted.getIpv6() || port.lacksIpv4());
  }

  private static Optional<Address> address(FloatingResource wanted) {
    return Fields.given(wanted.getAddress()).map(Addresses::parse);
  }

  /** The rows with all fields that are given. */
  private static Stream<Stored<Nat>> matching(FloatingResource wanted, Rows rows) {
    return address(wanted)
        .map(own -> rows.where(Nat.class, DerivedIndexes.ADDRESS, own.toString()))
        .orElseGet(() -> rows.marked(Nat.class, Mark.PORT, wanted.getPort()))
        .stream()
        .filter(nat -> nat.row().containsExternalIds(Mark.PORT.key()))
        .filter(
            nat -> wanted.getPort().isEmpty() || describe(nat).getPort().equals(wanted.getPort()))
        .filter(nat -> !wanted.hasIpv6() || describe(nat).getIpv6() == wanted.getIpv6());
  }

  private static FloatingResource describe(Stored<Nat> stored) {
    var nat = stored.row();
    return FloatingResource.newBuilder()
        .setPort(nat.getExternalIdsOrThrow(Mark.PORT.key()))
        .setAddress(nat.getExternalIp())
        .setIpv6(nat.getExternalIp().contains(":"))
        .setInside(nat.getLogicalIp())
        .build();
  }

  @Override
  public CommandFailure absent(FloatingResource wanted, Rows rows) {
    return CommandFailure.refused(
        Fields.given(wanted.getAddress()).orElse(wanted.getPort())
            + " is no floating IP, and no port with one; heddlectl floating list shows them");
  }

  @Override
  public void create(FloatingResource wanted, Rows rows, Draft draft) {
    var name = wanted.getPort();
    var port = Port.read(rows, name);
    var router = Router.read(rows, Network.read(rows, port.network()).router());
    var book = router.uplink(rows).book(rows);
    var outside = address(wanted).orElseGet(() -> book.free(isIpv6(wanted, port)));
    var inside = port.address(outside.isIpv6()).toString();
    var earlier =
        rows.marked(Nat.class, Mark.PORT, name).stream()
            .map(Stored::row)
            .filter(nat -> nat.getLogicalIp().equals(inside));
    Dependents.refuse(
        "port " + name + " has a floating IP already",
        earlier.map(Nat::getExternalIp),
        "remove it first");
    book.check(outside);
    draft.create(
        Nat.newBuilder()
            .addRouters(router.uuid())
            .setType("dnat_and_snat")
            .setExternalIp(outside.toString())
            .setLogicalIp(inside)
            .putExternalIds(Mark.PORT.key(), name)
            .putExternalIds(Mark.NETWORK.key(), port.network()));
    draft.note("port " + name + " has the floating IP " + outside);
  }

  @Override
  public void update(FloatingResource wanted, FloatingResource present, Rows rows, Draft draft) {
    var outside =
        address(wanted).filter(other -> !other.equals(Addresses.parse(present.getAddress())));
    if (outside.isPresent()) {
      var network = Network.read(rows, Port.read(rows, present.getPort()).network());
      Router.read(rows, network.router()).uplink(rows).book(rows).check(outside.get());
      matching(present, rows)
          .forEach(
              nat -> draft.update(nat, nat.row().toBuilder().setExternalIp("" + outside.get())));
    }
  }

  @Override
  public boolean hasRows(FloatingResource wanted, Rows rows) {
    return matching(wanted, rows).findAny().isPresent();
  }

  @Override
  public void delete(FloatingResource wanted, Rows rows, Draft draft) {
    matching(wanted, rows).forEach(draft::delete);
  }
}
