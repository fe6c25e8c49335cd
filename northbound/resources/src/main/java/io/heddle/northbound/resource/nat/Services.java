package io.heddle.northbound.resource.nat;

import com.google.common.base.Splitter;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.primitives.Ints;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.AddressBook;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ServiceMonitor;
import io.heddle.v1.ServiceResource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Load balancers. */
public final class Services implements ResourceKind<ServiceResource> {
  /** The key of external_ids with the service's own VIP. Other clients may add further ones. */
  private static final String VIP = "heddle-vip";

  private enum Protocol {
    TCP,
    UDP
  }

  @Override
  public Phase phase() {
    return Phase.ADDRESSES;
  }

  @Override
  public String name(ServiceResource wanted) {
    return wanted.getName();
  }

  @Override
  public Stream<ServiceResource> all(ServiceResource selection, Rows rows) {
    return rows.all(LoadBalancer.class).stream()
        .filter(one -> one.row().containsExternalIds(Mark.SERVICE.key()))
        .map(one -> describe(one, rows));
  }

  @Override
  public Optional<ServiceResource> find(ServiceResource wanted, Rows rows) {
    return rows.marked(LoadBalancer.class, Mark.SERVICE, wanted.getName()).stream()
        .findFirst()
        .map(one -> describe(one, rows));
  }

  @Override
  public CommandFailure absent(ServiceResource wanted, Rows rows) {
    return rows.absent(LoadBalancer.class, Mark.SERVICE, wanted.getName());
  }

  private record Names(Map<Address, String> ofPorts) {}

  /** The names of the ports behind a router. */
  private static Map<Address, String> ports(String router, Rows rows) {
    var names = new HashMap<Address, String>();
    for (var gateway : rows.marked(LogicalRouterPort.class, Mark.ROUTER, router)) {
      var network = gateway.row().getExternalIdsOrDefault(Mark.NETWORK.key(), "");
      rows.marked(LogicalSwitchPort.class, Mark.NETWORK, network).stream()
          .map(Port::new)
          .forEach(port -> port.addresses().forEach(address -> names.put(address, port.name())));
    }
    return names;
  }

  private static ServiceResource describe(Stored<LoadBalancer> stored, Rows rows) {
    var row = stored.row();
    var service =
        ServiceResource.newBuilder()
            .setName(row.getExternalIdsOrThrow(Mark.SERVICE.key()))
            .setRouter(row.getExternalIdsOrDefault(Mark.ROUTER.key(), ""))
            .setProtocol(row.getProtocol())
            .putAllVips(row.getVipsMap());
    if (checks(stored, rows).anyMatch(Services::isOwn)) {
      service.setHealthCheck(true);
    }
    var vip = vip(stored);
    service
        .setAddress(AddressText.withoutPort(vip))
        .setIpv6(vip.startsWith("["))
        .setPort(number(vip));
    var names =
        rows.cached(
                Names.class,
                service.getRouter(),
                () -> new Names(ports(service.getRouter(), rows.unrecorded())))
            .ofPorts;
    for (var backend : Splitter.on(',').omitEmptyStrings().split(row.getVipsOrDefault(vip, ""))) {
      var suffix = number(backend) == service.getPort() ? "" : ":" + number(backend);
      service.addBackends(
          AddressText.address(AddressText.withoutPort(backend))
              .map(names::get)
              .map(name -> name + suffix)
              .orElse(backend));
      health(stored, backend, rows)
          .ifPresent(
              state ->
                  service.putHealth(service.getBackends(service.getBackendsCount() - 1), state));
    }
    return service.build();
  }

  /** Empty unless probes check the backend. */
  private static Optional<String> health(Stored<LoadBalancer> service, String backend, Rows rows) {
    var mapping = service.row().getIpPortMappingsOrDefault(backend.replaceFirst(":\\d+$", ""), "");
    if (mapping.isEmpty() || checks(service, rows).findAny().isEmpty()) {
      return Optional.empty();
    }
    var address = AddressText.address(AddressText.withoutPort(backend));
    return rows.snapshot()
        .values(ServiceMonitor.class, "logical_port", mapping.split(":", 2)[0])
        .filter(
            probe ->
                probe.getPort() == number(backend)
                    && probe.getProtocol().equals(service.row().getProtocol())
                    && AddressText.address(probe.getIp()).equals(address))
        .flatMap(probe -> Fields.given(probe.getStatus()).stream())
        .findFirst()
        .or(() -> Optional.of("unknown"));
  }

  private static int number(String endpoint) {
    return Objects.requireNonNullElse(Ints.tryParse(endpoint.replaceFirst(".*:", "")), 0);
  }

  private static Optional<String> protocol(ServiceResource wanted) {
    return Fields.given(wanted.getProtocol())
        .map(
            text ->
                Fields.choice(Protocol.class, "protocol", text).name().toLowerCase(Locale.ROOT));
  }

  private static String vip(Stored<LoadBalancer> service) {
    var vips = service.row().getVipsMap().keySet();
    var recorded = service.id(VIP);
    return vips.contains(recorded) ? recorded : vips.stream().sorted().findFirst().orElse(recorded);
  }

  private static Stream<Stored<LoadBalancerHealthCheck>> checks(
      Stored<LoadBalancer> service, Rows rows) {
    return rows.where(LoadBalancerHealthCheck.class, "load_balancers", service.uuid()).stream();
  }

  private static boolean isOwn(Stored<LoadBalancerHealthCheck> check) {
    return !check.id(Mark.SERVICE).isEmpty();
  }

  /** The names of the services that have a port as a back end. */
  public static List<String> using(Port port, Rows rows) {
    var router = Network.router(rows, port.network());
    var users =
        rows.cached(
            Users.class,
            router,
            () -> {
              SetMultimap<Address, String> names = HashMultimap.create();
              for (var service : rows.marked(LoadBalancer.class, Mark.ROUTER, router)) {
                Addresses.in(service.row().getVipsMap().values())
                    .forEach(address -> names.put(address, service.id(Mark.SERVICE)));
              }
              return new Users(names);
            });
    return port.addresses().stream()
        .flatMap(own -> users.byAddress.get(own).stream())
        .sorted()
        .toList();
  }

  private record Users(SetMultimap<Address, String> byAddress) {}

  @Override
  public List<Stored<LoadBalancer>> mainRows(ServiceResource wanted, Rows rows) {
    return rows.marked(LoadBalancer.class, Mark.SERVICE, wanted.getName());
  }

  @Override
  public CommandFailure taken(ServiceResource wanted) {
    return Rows.taken("service", wanted.getName());
  }

  @Override
  public void claim(ServiceResource wanted, Rows rows, Claims claims) {
    claims.add(Claims.ANYWHERE, List.of(wanted.getAddress()));
    for (var old : mainRows(wanted, rows)) {
      if (!old.row().containsVips(old.id(VIP))) {
        claims.add(Claims.ANYWHERE, List.of(AddressText.withoutPort(old.id(VIP))));
      }
    }
  }

  @Override
  public void write(ServiceResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var subject = "service " + name;
    var old = rows.only(LoadBalancer.class, LoadBalancer.getDefaultInstance(), Mark.SERVICE, name);
    var present = find(wanted, draft.base()).orElse(ServiceResource.getDefaultInstance());
    boolean exact = draft.rights().exact();
    if (!old.exists()) {
      Mark.SERVICE.checkName(name);
    }
    var formerVip =
        Fields.given(old.id(VIP)).filter(any -> exact || wanted.getPort() != 0).orElse(vip(old));
    int port =
        Addresses.portNumber("" + (wanted.getPort() == 0 ? number(formerVip) : wanted.getPort()));
    var backends = Backends.of(rows, wanted, present);
    if (old.exists()
        && !backends.router().equals(present.getRouter())
        && !draft.rights().rebuilds()) {
      throw CommandFailure.refused(
          "service %s belongs to router %s, but the back ends to %s"
              .formatted(name, present.getRouter(), backends.router()));
    }
    var router = Router.read(rows, backends.router());
    var protocol =
        protocol(wanted).orElse(exact ? "tcp" : Fields.given(present.getProtocol()).orElse("tcp"));
    var address = address(wanted, formerVip, backends, router, draft);
    var vip = Backends.endpoint(address, port);
    if (!formerVip.isEmpty() && !old.row().containsVips(vip)) {
      draft.keep(subject, "port", number(formerVip), port);
      draft.keep(subject, "address", AddressText.withoutPort(formerVip), address.toString());
    }
    if (!present.getProtocol().isEmpty()) {
      draft.keep(subject, "protocol", present.getProtocol(), protocol);
    }
    var row =
        old.row().toBuilder()
            .setName(name)
            .setProtocol(protocol)
            .putExternalIds(Mark.SERVICE.key(), name)
            .putExternalIds(Mark.ROUTER.key(), router.name());
    if (exact) {
      row.clearVips();
    } else if (!old.row().containsVips(vip)) {
      row.removeVips(formerVip).removeVips(vip(old));
    }
    if (wanted.getBackendsCount() > 0) {
      List.copyOf(row.getVipsMap().keySet())
          .forEach(other -> row.putVips(other, backends.of(other)));
    }
    row.putVips(vip, backends.of(vip));
    if (draft.records(old, VIP)) {
      row.putExternalIds(VIP, vip);
    }
    boolean checked = (wanted.hasHealthCheck() || exact ? wanted : present).getHealthCheck();
    var checks = checks(old, rows).toList();
    boolean foreign = !checks.stream().allMatch(Services::isOwn);
    boolean unused = exact && !row.containsOptions("distributed");
    if (!foreign && (checked || !checks.isEmpty() || unused)) {
      row.clearIpPortMappings();
    }
    if (checked || foreign) {
      // A back end without a mapping would get no connections.
      var mapped =
          Addresses.in(
              row.getIpPortMappingsMap().keySet().stream()
                  .map(key -> key.replaceAll("[\\[\\]]", ""))
                  .toList());
      backends.probes(rows, address.isIpv6(), Set.copyOf(mapped)).forEach(row::putIpPortMappings);
    }
    var uuid = draft.save(old, row);
    var own = new ArrayList<>(checks.stream().filter(Services::isOwn).toList());
    if (checked) {
      var check = Stored.first(own, LoadBalancerHealthCheck.getDefaultInstance());
      own.remove(check);
      draft.save(
          check,
          check.row().toBuilder()
              .clearLoadBalancers()
              .addLoadBalancers(uuid)
              .setVip(vip)
              .putExternalIds(Mark.SERVICE.key(), name));
    }
    own.forEach(draft::delete);
    attach(uuid, present.getRouter(), router.name(), draft);
    Consent.checkPorts(
        wanted.getBackendsList().stream().map(one -> one.split(":", 2)[0].strip()).toList(), draft);
    if (!old.row().containsVips(vip)) {
      draft.note("service " + name + " is at " + vip);
    }
    if (backends.isEmpty()) {
      draft.note("warning: service " + name + " has no back ends");
    }
    if (draft.changed()) {
      draft.later(
          Phase.CHECKS, () -> refuseRivals(new Stored<>(uuid, row.build()), address, vip, rows));
    }
  }

  private static Address address(
      ServiceResource wanted, String formerVip, Backends backends, Router router, Draft draft) {
    var rows = draft.rows();
    var holder = AddressBook.User.services(router.name());
    var former = AddressText.address(AddressText.withoutPort(formerVip));
    var asked = Fields.given(wanted.getAddress()).map(Addresses::parse);
    boolean exact = draft.rights().exact();
    boolean ipv6 =
        wanted.getIpv6()
            || backends.lacksIpv4()
            || (!wanted.hasIpv6()
                && (!exact || backends.isEmpty())
                && former.filter(Address::isIpv6).isPresent());
    // Left out, the address is by default one of the pool.
    var kept =
        former
            .filter(own -> asked.isEmpty() ? own.isIpv6() == ipv6 : own.equals(asked.get()))
            .filter(
                own -> {
                  if (!exact && !draft.rights().follows() && !draft.rights().rebuilds()) {
                    return true;
                  } else if (network(rows, router, own).isPresent()) {
                    return asked.isPresent() || !exact;
                  }
                  return !router.uplinkName().isEmpty() && pool(rows, router).fits(own);
                });
    var address = asked.or(() -> kept);
    if (address.isEmpty()) {
      return pool(rows, router).free(ipv6, draft);
    }
    boolean holds =
        rows.unrecorded().having(LoadBalancer.class, address.get()).stream()
            .anyMatch(
                other ->
                    other.id(Mark.SERVICE).equals(wanted.getName())
                        && other.id(Mark.ROUTER).equals(router.name()));
    if (kept.isEmpty() || !holds) {
      network(rows, router, address.get())
          .map(network -> network.book(rows))
          .orElseGet(() -> pool(rows, router))
          .take(address.get(), holder, draft);
    }
    return address.get();
  }

  /** Puts the service into the group of its router, and out of that of the former one. */
  private static void attach(String uuid, String former, String router, Draft draft) {
    var rows = draft.rows();
    var group = rows.part(LoadBalancerGroup.class, Mark.ROUTER, router);
    if (!group.row().getLoadBalancerList().contains(uuid)) {
      draft.saveShared(group, group.row().toBuilder().addLoadBalancer(uuid));
    }
    if (!former.equals(router)) {
      for (var old : rows.marked(LoadBalancerGroup.class, Mark.ROUTER, former)) {
        var others =
            old.row().getLoadBalancerList().stream().filter(one -> !one.equals(uuid)).toList();
        draft.saveShared(old, old.row().toBuilder().clearLoadBalancer().addAllLoadBalancer(others));
      }
    }
  }

  private static void refuseRivals(
      Stored<LoadBalancer> own, Address address, String vip, Rows rows) {
    var rivals =
        rows.having(LoadBalancer.class, address).stream()
            .filter(
                other ->
                    !other.uuid().equals(own.uuid())
                        && other.id(Mark.ROUTER).equals(own.id(Mark.ROUTER)))
            .map(Stored::row)
            .filter(
                other ->
                    other.containsVips(vip) && other.getProtocol().equals(own.row().getProtocol()));
    Dependents.refuse(
        Reason.EXISTS,
        vip + " belongs to another service",
        rivals.map(LoadBalancer::getName),
        "choose another address or number");
  }

  @Override
  public void checkPlace(ServiceResource wanted, ServiceResource present, Rows rows) {
    var subject = "service " + wanted.getName();
    var address = Fields.given(wanted.getAddress()).map(text -> Addresses.parse(text).toString());
    Fields.checkPlace(subject, "address", address.orElse(""), present.getAddress());
    for (var backend : wanted.getBackendsList()) {
      var port =
          rows.first(LogicalSwitchPort.getDefaultInstance(), Mark.PORT, backend.split(":", 2)[0]);
      Fields.checkPlace(
          subject, "router", Network.router(rows, port.id(Mark.NETWORK)), present.getRouter());
    }
  }

  @Override
  public void delete(ServiceResource wanted, Draft draft) {
    draft.delete(draft.rows().named(LoadBalancer.class, Mark.SERVICE, wanted.getName()));
  }

  private static Optional<Network> network(Rows rows, Router router, Address address) {
    return router
        .networks()
        .map(name -> Network.read(rows, name))
        .filter(one -> one.gateways().stream().anyMatch(own -> own.subnet().contains(address)))
        .findFirst();
  }

  private static AddressBook pool(Rows rows, Router router) {
    if (router.uplinkName().isEmpty()) {
      throw CommandFailure.refused(
          "router "
              + router.name()
              + " has no uplink; give the service an address in one of its networks");
    }
    return router.uplink(rows).book(rows);
  }
}
