package io.heddle.northbound.resource;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ServiceResource;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Load balancers. */
final class Services implements ResourceKind<ServiceResource> {
  private enum Protocol {
    TCP,
    UDP
  }

  @Override
  public Stream<ServiceResource> all(ServiceResource selection, Rows rows) {
    var names = new HashMap<String, Map<Address, String>>();
    return rows.all(LoadBalancer.class).stream()
        .filter(one -> one.row().containsExternalIds(Mark.SERVICE.key()))
        .map(
            one ->
                describe(one, router -> names.computeIfAbsent(router, any -> ports(router, rows))));
  }

  @Override
  public Optional<ServiceResource> find(ServiceResource wanted, Rows rows) {
    return rows.marked(LoadBalancer.class, Mark.SERVICE, wanted.getName()).stream()
        .findFirst()
        .map(one -> describe(one, router -> ports(router, rows.unrecorded())));
  }

  @Override
  public CommandFailure absent(ServiceResource wanted, Rows rows) {
    return rows.absent(LoadBalancer.class, Mark.SERVICE, wanted.getName());
  }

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

  private static ServiceResource describe(
      Stored<LoadBalancer> stored, Function<String, Map<Address, String>> ports) {
    var row = stored.row();
    var service =
        ServiceResource.newBuilder()
            .setName(row.getExternalIdsOrThrow(Mark.SERVICE.key()))
            .setRouter(row.getExternalIdsOrDefault(Mark.ROUTER.key(), ""))
            .setProtocol(row.getProtocol())
            .putAllVips(row.getVipsMap());
    var vip = row.getVipsMap().keySet().stream().sorted().findFirst().orElse("");
    service
        .setAddress(AddressText.withoutPort(vip))
        .setIpv6(vip.startsWith("["))
        .setPort(number(vip));
    var names = ports.apply(service.getRouter());
    for (var backend : Splitter.on(',').omitEmptyStrings().split(row.getVipsOrDefault(vip, ""))) {
      var suffix = number(backend) == service.getPort() ? "" : ":" + number(backend);
      service.addBackends(
          AddressText.address(AddressText.withoutPort(backend))
              .map(names::get)
              .map(name -> name + suffix)
              .orElse(backend));
    }
    return service.build();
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

  @Override
  public void create(ServiceResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
    Mark.SERVICE.checkName(name);
    int port = Addresses.portNumber("" + wanted.getPort());
    var backends = Backends.read(rows, wanted.getBackendsList());
    var router = Router.read(rows, backends.router());
    var others =
        rows.marked(LoadBalancer.class, Mark.ROUTER, router.name()).stream()
            .map(Stored::row)
            .toList();
    var address =
        Fields.given(wanted.getAddress())
            .map(Addresses::parse)
            .orElseGet(
                () ->
                    pool(rows, router)
                        .free(wanted.getIpv6() || backends.all().get(0).port().lacksIpv4()));
    // Services of one router may share an address.
    if (!wanted.getAddress().isEmpty()
        && others.stream()
            .noneMatch(other -> Addresses.in(other.getVipsMap().keySet()).contains(address))) {
      book(rows, router, address).check(address);
    }
    var vip = Backends.endpoint(address, port);
    var protocol = protocol(wanted).orElse("tcp");
    var rivals =
        others.stream()
            .filter(other -> other.containsVips(vip) && other.getProtocol().equals(protocol));
    Dependents.refuse(
        vip + " belongs to another service",
        rivals.map(LoadBalancer::getName),
        "choose another address or number");
    var uuid =
        draft.create(
            LoadBalancer.newBuilder()
                .setName(name)
                .setProtocol(protocol)
                .putVips(vip, backends.of(vip))
                .putExternalIds(Mark.SERVICE.key(), name)
                .putExternalIds(Mark.ROUTER.key(), router.name()));
    draft.update(router.services(), router.services().row().toBuilder().addLoadBalancer(uuid));
    draft.note("service " + name + " is at " + vip);
  }

  @Override
  public void update(ServiceResource wanted, ServiceResource present, Rows rows, Draft draft) {
    var name = wanted.getName();
    var spelled = wanted.toBuilder().setProtocol(protocol(wanted).orElse(""));
    Fields.given(wanted.getAddress())
        .ifPresent(text -> spelled.setAddress("" + Addresses.parse(text)).clearIpv6());
    Fields.keep("service " + name, spelled.build(), present, "port", "address", "ipv6", "protocol");
    if (wanted.getBackendsCount() == 0) {
      return;
    }
    var service = rows.named(LoadBalancer.class, Mark.SERVICE, name);
    var backends = Backends.read(rows, wanted.getBackendsList());
    var router = service.row().getExternalIdsOrDefault(Mark.ROUTER.key(), "");
    if (!backends.router().equals(router)) {
      throw CommandFailure.refused(
          "service %s belongs to router %s, but the back ends to %s"
              .formatted(name, router, backends.router()));
    }
    var changed = service.row().toBuilder();
    service.row().getVipsMap().keySet().forEach(vip -> changed.putVips(vip, backends.of(vip)));
    draft.update(service, changed);
  }

  @Override
  public void delete(ServiceResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
    draft.delete(rows.named(LoadBalancer.class, Mark.SERVICE, name));
  }

  private static AddressBook book(Rows rows, Router router, Address address) {
    for (var own : router.networks().entrySet()) {
      if (own.getValue().stream().anyMatch(gateway -> gateway.subnet().contains(address))) {
        var network = Network.read(rows, own.getKey());
        return network.book(rows, network.ports(rows));
      }
    }
    return pool(rows, router);
  }

  private static AddressBook pool(Rows rows, Router router) {
    if (router.outside().isEmpty()) {
      throw CommandFailure.refused(
          "router " + router.name() + " has no uplink; give an --address in one of its networks");
    }
    return router.uplink(rows).book(rows);
  }
}
