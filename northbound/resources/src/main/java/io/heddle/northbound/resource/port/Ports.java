package io.heddle.northbound.resource.port;

import io.heddle.model.net.Address;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.draft.Settings;
import io.heddle.northbound.resource.nat.FloatingIps;
import io.heddle.northbound.resource.nat.Services;
import io.heddle.northbound.resource.network.Routes;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.rule.Groups;
import io.heddle.northbound.resource.rule.Party;
import io.heddle.northbound.resource.rule.Rules;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.stored.VirtualIp;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.GroupResource;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortBinding;
import io.heddle.v1.PortGroup;
import io.heddle.v1.PortResource;
import io.heddle.v1.ServiceResource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The ports of VMs. */
public final class Ports implements ResourceKind<PortResource> {
  /** Traces and ovn-nbctl know this as the second name of a port. */
  private static final String ALIAS = "neutron:port_name";

  /** Keys of external_ids, with the settings that were written last. */
  private static final String ADDRESSES = "heddle-addresses";

  private static final String SECURITY = "heddle-port-security";

  @Override
  public Phase phase() {
    return Phase.PORTS;
  }

  @Override
  public String name(PortResource wanted) {
    return wanted.getName();
  }

  @Override
  public Stream<PortResource> all(PortResource selection, Rows rows) {
    return Fields.given(selection.getNetwork())
        .map(
            name ->
                rows.where(
                    LogicalSwitchPort.class, "logical_switch", Network.read(rows, name).uuid()))
        .orElseGet(() -> rows.all(LogicalSwitchPort.class))
        .stream()
        .filter(one -> one.row().containsExternalIds(Mark.PORT.key()))
        .map(one -> describe(one, rows));
  }

  @Override
  public Optional<PortResource> find(PortResource wanted, Rows rows) {
    return rows.marked(LogicalSwitchPort.class, Mark.PORT, wanted.getName()).stream()
        .findFirst()
        .map(one -> describe(one, rows));
  }

  @Override
  public CommandFailure absent(PortResource wanted, Rows rows) {
    return rows.absent(LogicalSwitchPort.class, Mark.PORT, wanted.getName());
  }

  private static PortResource describe(Stored<LogicalSwitchPort> stored, Rows rows) {
    var port = new Port(stored);
    var described =
        PortResource.newBuilder()
            .setName(port.name())
            .setNetwork(port.network())
            .addAllAddresses(Addresses.texts(port.mainAddresses()))
            .addAllFurtherAddresses(stored.words(Port.FURTHER))
            .addAllVirtualIps(stored.words(Port.VIRTUAL))
            .setMac(port.mac().map(Address::toString).orElse(""))
            .setLibvirt(!port.ifaceId().equals(port.name()))
            .setPortSecurity(stored.row().getPortSecurityCount() > 0)
            .setIfaceId(port.ifaceId())
            .addAllSharedWith(Consent.sharedWith(stored.row()))
            .setUp(stored.row().getUp());
    Optional.of(stored.number(Port.EGRESS))
        .filter(rate -> rate != 0)
        .ifPresent(described::setEgressKbps);
    Optional.of(stored.number(Port.INGRESS))
        .filter(rate -> rate != 0)
        .ifPresent(described::setIngressKbps);
    rows.snapshot()
        .values(PortBinding.class, "logical_port", port.ifaceId())
        .flatMap(
            binding ->
                rows.snapshot().get(Chassis.class, UUID.fromString(binding.getChassis())).stream())
        .map(Chassis::getName)
        .distinct()
        .sorted()
        .forEach(described::addHosts);
    return described.build();
  }

  @Override
  public List<Stored<LogicalSwitchPort>> mainRows(PortResource wanted, Rows rows) {
    return rows.marked(LogicalSwitchPort.class, Mark.PORT, wanted.getName());
  }

  @Override
  public CommandFailure taken(PortResource wanted) {
    return Rows.taken("port", wanted.getName());
  }

  @Override
  public void claim(PortResource wanted, Rows rows, Claims claims) {
    var network = Fields.given(wanted.getNetwork()).orElse(Claims.ANYWHERE);
    Stream.of(
            wanted.getAddressesList(), wanted.getFurtherAddressesList(), wanted.getVirtualIpsList())
        .forEach(addresses -> claims.add(network, addresses));
    for (var old : mainRows(wanted, rows)) {
      if (!old.row().getAddressesList().contains(old.id(ADDRESSES))) {
        claims.add(old.id(Mark.NETWORK), List.of(old.id(ADDRESSES).split(" ", -1)));
      }
    }
  }

  @Override
  public void write(PortResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var old =
        rows.only(LogicalSwitchPort.class, LogicalSwitchPort.getDefaultInstance(), Mark.PORT, name);
    var present = new Port(old);
    boolean exact = draft.rights().exact();
    var networkName = Fields.given(wanted.getNetwork()).orElse(present.network());
    if (old.exists()) {
      draft.keep("port " + name, "network", present.network(), networkName);
    } else {
      Mark.PORT.checkName(name);
      rows.checkUnused(LogicalSwitch.class, name);
      rows.checkUnused(LogicalSwitchPort.class, name);
      rows.checkUnused(LogicalRouterPort.class, name);
      Party.checkUnused(rows, name);
    }
    if (draft.rights().follows()
        && rows.marked(LogicalSwitch.class, Mark.NETWORK, networkName).isEmpty()) {
      return;
    }
    var network = Network.read(rows, networkName);
    var plain = FurtherAddresses.without(present);
    var security = plain.stored().row().getPortSecurityList();
    var leased = new PortAddressing(name, plain, network, old.id(ADDRESSES), draft);
    var lease = leased.choose(wanted);
    var port =
        old.row().toBuilder()
            .setLogicalSwitch(network.uuid())
            .putExternalIds(Mark.PORT.key(), name)
            .putExternalIds(Mark.NETWORK.key(), networkName)
            .clearAddresses()
            .addAllAddresses(leased.entries(plain.stored().row().getAddressesList(), lease))
            .clearPortSecurity();
    boolean secure =
        wanted.hasPortSecurity()
            ? wanted.getPortSecurity()
            : exact
                || !old.exists()
                || old.id(SECURITY).equals("true")
                || old.row().getPortSecurityCount() > 0;
    if (secure) {
      port.addAllPortSecurity(
          security.isEmpty() ? port.getAddressesList() : leased.entries(security, lease));
      leased
          .forVirtualIps()
          .filter(entry -> !port.getPortSecurityList().contains(entry))
          .forEach(port::addPortSecurity);
    }
    var settings = new Settings(old, draft);
    FurtherAddresses.take(wanted, present, network, lease, settings, draft)
        .addTo(port, lease.getFirst());
    settings.number(Port.EGRESS, wanted.hasEgressKbps(), wanted.getEgressKbps());
    settings.number(Port.INGRESS, wanted.hasIngressKbps(), wanted.getIngressKbps());
    settings.writeTo(port::putExternalIds, port::removeExternalIds);
    if (draft.records(old, ADDRESSES)) {
      port.putExternalIds(ADDRESSES, Addresses.text(lease)).putExternalIds(SECURITY, "" + secure);
    }
    if (exact) {
      port.clearType();
      if (!port.getEnabled()) {
        port.clearEnabled();
      }
    } else if (port.hasEnabled() && !port.getEnabled()) {
      draft.note("port " + name + " stays disabled");
    }
    Consent.write(wanted.getSharedWithList(), port::putExternalIds, port::removeExternalIds, draft);
    setIfaceId(wanted, present, network, port, draft);
    join(network, present, port, draft);
    if (new Port(new Stored<>(draft.save(old, port), port.build())).impliesRows()) {
      draft.whole().implyPorts(networkName);
    }
    FloatingIps.releaseVirtual(present, draft);
    boolean readdressed = !port.getAddressesList().equals(old.row().getAddressesList());
    if (readdressed) {
      draft.note("port " + name + " has " + Addresses.text(lease));
    }
    if (readdressed
        || !port.getName().equals(present.ifaceId())
        || !port.getLogicalSwitch().equals(old.row().getLogicalSwitch())
        || !Network.router(draft.base(), networkName).equals(network.router())) {
      followDependents(name, present, draft);
      Routes.follow(name, old.exists() ? present.network() : networkName, draft);
    }
  }

  private static void setIfaceId(
      PortResource wanted,
      Port present,
      Network network,
      LogicalSwitchPort.Builder port,
      Draft draft) {
    var name = wanted.getName();
    boolean exists = present.stored().exists();
    boolean was = exists && !present.ifaceId().equals(name);
    boolean libvirt = wanted.hasLibvirt() ? wanted.getLibvirt() : was && !draft.rights().exact();
    if (exists) {
      draft.keep("port " + name, "libvirt", was, libvirt);
    }
    if (!libvirt) {
      port.setName(name);
      if (was) {
        port.removeExternalIds(ALIAS);
      }
      return;
    }
    if (!was) {
      var seed = (network.uuid() + name).getBytes(StandardCharsets.UTF_8);
      port.setName(UUID.nameUUIDFromBytes(seed).toString()).putExternalIds(ALIAS, name);
    }
    var asked = wanted.getIfaceId().toLowerCase(Locale.ROOT);
    if (asked.isEmpty() || asked.equalsIgnoreCase(name) || asked.equalsIgnoreCase(port.getName())) {
      return;
    }
    boolean valid = asked.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    if (!draft.rights().owner().isEmpty()) {
      if (!valid) {
        throw CommandFailure.invalid("iface_id: libvirt needs a UUID, not \"" + asked + "\"");
      } else if (was) {
        draft.keep("port " + name, "iface_id", present.ifaceId(), asked);
      }
    } else if (was
        || !valid
        || !draft.rows().where(LogicalSwitchPort.class, "name", asked).isEmpty()) {
      draft.note("port " + name + " does not get the iface-id " + asked);
      return;
    }
    port.setName(asked);
  }

  /** Sets the port group and the DHCP options of the network. */
  private static void join(
      Network network, Port present, LogicalSwitchPort.Builder port, Draft draft) {
    var rows = draft.rows();
    var group = network.group(rows).uuid();
    if (!port.getPortGroupsList().contains(group)) {
      var former =
          rows.first(PortGroup.getDefaultInstance(), Mark.NETWORK, present.network()).uuid();
      var others = port.getPortGroupsList().stream().filter(one -> !one.equals(former)).toList();
      port.clearPortGroups().addAllPortGroups(others).addPortGroups(group);
    }
    boolean moved = !present.network().equals(network.name());
    if (moved) {
      port.clearDhcpv4Options().clearDhcpv6Options();
    }
    boolean exact = draft.rights().exact();
    var own = Addresses.in(port.getAddressesList());
    // Other clients may have given the port options of its own.
    for (var dhcp : rows.marked(DhcpOptions.class, Mark.NETWORK, network.name())) {
      if (!dhcp.row().getCidr().contains(":")) {
        port.setDhcpv4Options(
            port.hasDhcpv4Options() && !exact ? port.getDhcpv4Options() : dhcp.uuid());
      } else if (Addresses.ofVersion(own, true).isPresent()) {
        port.setDhcpv6Options(
            port.hasDhcpv6Options() && !exact ? port.getDhcpv6Options() : dhcp.uuid());
      }
    }
  }

  /** Rules, floating IPs and services contain the port's addresses, also if it was lost. */
  private static void followDependents(String name, Port present, Draft draft) {
    var rows = present.stored().exists() ? draft.rows() : draft.rows().unrecorded();
    Rules.follow(draft, rows.marked(Acl.class, Mark.PORT, name));
    Rules.follow(draft, Rules.naming(rows, name));
    rows.marked(Nat.class, Mark.PORT, name).forEach(nat -> draft.follow(FloatingIps.key(nat)));
    VirtualIp.of(present)
        .flatMap(shared -> shared.translations(rows).stream())
        .forEach(nat -> draft.follow(FloatingIps.key(nat)));
    Services.using(present, draft.base())
        .forEach(service -> draft.follow(ServiceResource.newBuilder().setName(service).build()));
    Groups.of(present.stored().row(), rows)
        .forEach(group -> draft.follow(GroupResource.newBuilder().setName(group).build()));
  }

  @Override
  public void checkPlace(PortResource wanted, PortResource present, Rows rows) {
    Fields.checkPlace(
        "port " + wanted.getName(), "network", wanted.getNetwork(), present.getNetwork());
  }

  @Override
  public void delete(PortResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var port = Port.read(rows, name);
    Rules.refuseNaming(draft, Mark.PORT, name);
    Routes.follow(name, port.network(), draft);
    var request = draft.whole();
    var services =
        Services.using(port, draft.base()).stream()
            .filter(service -> !rows.marked(LoadBalancer.class, Mark.SERVICE, service).isEmpty())
            .filter(
                service ->
                    request
                        .wanted("service " + service)
                        .filter(own -> ((ServiceResource) own).getBackendsCount() > 0)
                        .isEmpty());
    Dependents.refuse(
        "port " + name + " is a back end of services",
        services,
        "change them with heddlectl service set, or remove them");
    Dependents.refuse(
        "other clients translate addresses to port " + name,
        FloatingIps.foreign(port, draft.base()),
        "delete these Nat rows first");
    Rules.deleteWithTarget(draft, rows.marked(Acl.class, Mark.PORT, name));
    rows.marked(Nat.class, Mark.PORT, name)
        .forEach(nat -> draft.deleteOther("the floating IP " + nat.row().getExternalIp(), nat));
    FloatingIps.releaseVirtual(port, draft);
    draft.delete(port.stored());
  }
}
