package io.heddle.northbound.resource.nat;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.stored.VirtualIp;
import io.heddle.northbound.resource.topology.AddressBook;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.FloatingResource;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The addresses at which the outside reaches ports and virtual IPs. */
public final class FloatingIps implements ResourceKind<FloatingResource> {
  @Override
  public Phase phase() {
    return Phase.ADDRESSES;
  }

  @Override
  public String name(FloatingResource wanted) {
    if (wanted.getPort().contains("/")) {
      return port(wanted);
    }
    boolean ipv6 =
        wanted.getAddress().isEmpty() ? wanted.getIpv6() : wanted.getAddress().contains(":");
    return wanted.getPort().isEmpty()
        ? AddressText.canonical(wanted.getAddress()).orElse(wanted.getAddress())
        : wanted.getPort() + (ipv6 ? " for IPv6" : "");
  }

  /** The name of the port, or the canonical one of the virtual IP. */
  private static String port(FloatingResource wanted) {
    return VirtualIp.parse(wanted.getPort()).map(VirtualIp::toString).orElse(wanted.getPort());
  }

  /** Asks for IPv6 where a port will have nothing else, so that {@link #name} needs no rows. */
  public static List<Resource> withVersions(List<Resource> resources, Rows rows) {
    var networks = new HashMap<String, String>();
    var subnets = new HashMap<String, List<String>>();
    for (var one : resources) {
      Fields.given(one.getPort().getNetwork())
          .ifPresent(own -> networks.put(one.getPort().getName(), own));
      if (one.getNetwork().getSubnetsCount() > 0) {
        subnets.put(one.getNetwork().getName(), one.getNetwork().getSubnetsList());
      }
    }
    var completed = new ArrayList<Resource>();
    for (var one : resources) {
      var port = one.getFloating().getPort();
      if (port.isEmpty() || port.contains("/") || !one.getFloating().getAddress().isEmpty()) {
        completed.add(one);
        continue;
      }
      var network =
          networks.computeIfAbsent(
              port,
              any ->
                  rows.first(LogicalSwitchPort.getDefaultInstance(), Mark.PORT, port)
                      .id(Mark.NETWORK));
      var own =
          subnets.computeIfAbsent(
              network,
              any ->
                  rows.first(LogicalRouterPort.getDefaultInstance(), Mark.NETWORK, network)
                      .row()
                      .getNetworksList());
      boolean ipv6 = own.size() == 1 && own.get(0).contains(":");
      completed.add(
          ipv6
              ? one.toBuilder().setFloating(one.getFloating().toBuilder().setIpv6(true)).build()
              : one);
    }
    return completed;
  }

  /** Identifies the floating IP of a row. */
  public static FloatingResource key(Stored<Nat> nat) {
    return describe(nat).toBuilder().clearAddress().clearInside().build();
  }

  @Override
  public Stream<FloatingResource> all(FloatingResource selection, Rows rows) {
    return Stream.concat(
            rows.withKey(Nat.class, Mark.PORT.key()).stream().map(FloatingIps::describe),
            Reservations.all(rows))
        .sorted(Comparator.comparing(FloatingResource::getAddress));
  }

  @Override
  public Optional<FloatingResource> find(FloatingResource wanted, Rows rows) {
    var place =
        wanted.getPort().isEmpty() || rows.marked(Nat.class, Mark.PORT, port(wanted)).isEmpty()
            ? wanted
            : wanted.toBuilder().clearAddress().setIpv6(isIpv6(wanted, rows)).build();
    return Reservations.find(wanted, rows)
        .or(() -> matching(place, rows).findFirst().map(FloatingIps::describe));
  }

  private static boolean isIpv6(FloatingResource wanted, Rows rows) {
    return VirtualIp.parse(wanted.getPort())
        .map(VirtualIp::address)
        .or(() -> address(wanted))
        .map(Address::isIpv6)
        .orElseGet(() -> wanted.getIpv6() || Port.read(rows, wanted.getPort()).lacksIpv4());
  }

  private static Optional<Address> address(FloatingResource wanted) {
    return Fields.given(wanted.getAddress()).map(Addresses::parse);
  }

  /** The rows with all fields that are given. */
  private static Stream<Stored<Nat>> matching(FloatingResource wanted, Rows rows) {
    return address(wanted)
        .map(own -> rows.where(Nat.class, DerivedIndexes.ADDRESS, own.toString()))
        .orElseGet(() -> rows.marked(Nat.class, Mark.PORT, port(wanted)))
        .stream()
        .filter(nat -> nat.row().containsExternalIds(Mark.PORT.key()))
        .filter(nat -> wanted.getPort().isEmpty() || describe(nat).getPort().equals(port(wanted)))
        .filter(
            nat ->
                !wanted.hasIpv6()
                    || wanted.getPort().contains("/")
                    || describe(nat).getIpv6() == wanted.getIpv6());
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
        Reason.NOT_FOUND,
        Fields.given(wanted.getAddress()).orElse(wanted.getPort())
            + " is no floating IP, and no port with one; heddlectl floating list shows them");
  }

  @Override
  public List<? extends Stored<?>> mainRows(FloatingResource wanted, Rows rows) {
    return wanted.getPort().isEmpty()
        ? Reservations.row(wanted, rows).stream().toList()
        : translations(wanted, rows);
  }

  private List<Stored<Nat>> translations(FloatingResource wanted, Rows rows) {
    return rows.marked(Nat.class, Mark.PORT, port(wanted)).stream()
        .filter(nat -> name(key(nat)).equals(name(wanted)))
        .toList();
  }

  @Override
  public CommandFailure taken(FloatingResource wanted) {
    return CommandFailure.refused(
        Reason.EXISTS,
        wanted.getPort().isEmpty()
            ? wanted.getAddress() + " is reserved already"
            : called(wanted.getPort()) + " has a floating IP already; remove it first");
  }

  @Override
  public void claim(FloatingResource wanted, Rows rows, Claims claims) {
    claims.add(Claims.ANYWHERE, List.of(wanted.getAddress()));
  }

  @Override
  public void write(FloatingResource wanted, Draft draft) {
    if (wanted.getPort().isEmpty()) {
      Reservations.write(wanted, draft);
      return;
    }
    var rows = draft.rows();
    var name = port(wanted);
    var virtual = VirtualIp.parse(name);
    var ports =
        virtual
            .map(shared -> sharing(shared, wanted, rows))
            .orElseGet(() -> List.of(Port.read(rows, name)));
    var port = ports.getFirst();
    var router = Router.read(rows, Network.read(rows, port.network()).neededRouter());
    var book = router.uplink(rows).book(rows);
    var old = Stored.first(translations(wanted, rows), Nat.getDefaultInstance());
    var present = AddressText.address(old.row().getExternalIp());
    var asked = address(wanted);
    if (asked.isPresent() && !asked.equals(present)) {
      release(asked.get(), name, draft);
      book.take(asked.get(), AddressBook.User.floating(name), draft);
    } else if (present.isPresent() && !book.fits(present.get())) {
      draft.keep("the floating IP of " + name, "address", present.get(), "");
      if (asked.isPresent()) {
        book.take(asked.get(), "", draft);
      }
    }
    var outside =
        asked
            .or(() -> present.filter(book::fits))
            .orElseGet(
                () ->
                    book.free(
                        virtual.isPresent() ? isIpv6(wanted, rows) : wanted.getIpv6(), draft));
    var inside =
        virtual.map(VirtualIp::address).orElseGet(() -> port.address(outside.isIpv6())).toString();
    draft.save(
        old,
        rule(old, router.uuid(), "dnat_and_snat", outside, inside, draft)
            .putExternalIds(Mark.PORT.key(), name)
            .putExternalIds(Mark.NETWORK.key(), port.network()));
    Consent.checkPorts(ports.stream().map(Port::name).toList(), draft);
    if (!present.equals(Optional.of(outside))) {
      draft.note(called(name) + " has the floating IP " + outside);
    }
  }

  private static String called(String name) {
    return (name.contains("/") ? "virtual IP " : "port ") + name;
  }

  /** The ports that have the virtual IP of a floating IP. */
  private static List<Port> sharing(VirtualIp shared, FloatingResource wanted, Rows rows) {
    Network.read(rows, shared.network());
    var ports = shared.ports(rows);
    if (ports.isEmpty()) {
      throw CommandFailure.refused(
          Reason.NOT_FOUND,
          "no port of network %s has the virtual IP %s"
              .formatted(shared.network(), shared.address()));
    } else if (address(wanted)
            .map(Address::isIpv6)
            .orElse(wanted.getIpv6() || shared.address().isIpv6())
        != shared.address().isIpv6()) {
      throw CommandFailure.invalid("the floating IP needs the IP version of " + shared.address());
    }
    return ports;
  }

  /** Removes the floating IPs of the virtual IPs that a port had, if no port keeps them. */
  public static void releaseVirtual(Port former, Draft draft) {
    VirtualIp.of(former)
        .forEach(
            shared ->
                draft.later(
                    Phase.GROUPS,
                    () -> {
                      for (var nat : shared.translations(draft.rows())) {
                        if (shared.ports(draft.rows()).isEmpty()) {
                          draft.deleteOther("the floating IP " + nat.row().getExternalIp(), nat);
                        }
                      }
                    }));
  }

  /** Lets an update move the address away from a port whose floating IP the change leaves out. */
  private void release(Address address, String port, Draft draft) {
    var request = draft.whole();
    var action = request.change().getAction();
    if (action == Action.CREATE || action == Action.CREATE_IF_MISSING) {
      return;
    }
    for (var nat : draft.rows().having(Nat.class, address)) {
      if (!nat.id(Mark.PORT).isEmpty() && !request.writes("floating " + name(key(nat)))) {
        draft.deleteOther("the floating IP " + address, nat);
        draft.note(
            "the floating IP %s moves from %s to %s"
                .formatted(address, called(nat.id(Mark.PORT)), port));
      }
    }
  }

  /** Returns a NAT rule as it should be. Its options stay, and without pruning its restrictions. */
  public static Nat.Builder rule(
      Stored<Nat> old, String router, String type, Address outside, String inside, Draft draft) {
    var nat = old.row().toBuilder();
    if (draft.rights().exact()) {
      nat.clearMatch().clearAllowedExtIps().clearExemptedExtIps().clearExternalPortRange();
    }
    return nat.clearRouters()
        .addRouters(router)
        .setType(type)
        .setExternalIp(outside.toString())
        .setLogicalIp(inside);
  }

  /** The outside addresses of other clients' rules for a port, which the next port would get. */
  public static Stream<String> foreign(Port port, Rows rows) {
    var router =
        rows.first(LogicalRouterPort.getDefaultInstance(), Mark.NETWORK, port.network())
            .row()
            .getLogicalRouter();
    var rules =
        rows.cached(
            Foreign.class,
            router,
            () -> {
              SetMultimap<Prefix, String> outside = HashMultimap.create();
              for (var nat : rows.where(Nat.class, "routers", router)) {
                Prefix.parseNetwork(nat.row().getLogicalIp())
                    .filter(any -> nat.id(Mark.NETWORK).isEmpty() && nat.id(Mark.PORT).isEmpty())
                    .ifPresent(inside -> outside.put(inside, nat.row().getExternalIp()));
              }
              return new Foreign(outside);
            });
    return port.addresses().stream().flatMap(own -> rules.byInside.get(Prefix.host(own)).stream());
  }

  private record Foreign(SetMultimap<Prefix, String> byInside) {}

  @Override
  public List<FloatingResource> selected(FloatingResource wanted, Rows rows) {
    return Stream.concat(
            matching(wanted, rows).map(FloatingIps::key), Reservations.find(wanted, rows).stream())
        .toList();
  }

  @Override
  public void delete(FloatingResource wanted, Draft draft) {
    mainRows(wanted, draft.rows()).forEach(draft::delete);
  }
}
