package io.heddle.northbound.resource.network;

import com.google.common.base.Splitter;
import io.heddle.model.net.BridgeMappings;
import io.heddle.model.net.SimilarNames;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Reservation;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.topology.Uplink;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.northbound.resource.value.Range;
import io.heddle.v1.Chassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.UplinkResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Provider networks. */
public final class Uplinks implements ResourceKind<UplinkResource> {
  /** Maximum number of gateway chassis if a request names none. All hosts watch each of them. */
  public static final int CHOSEN_HOSTS = 3;

  @Override
  public Phase phase() {
    return Phase.UPLINKS;
  }

  @Override
  public String name(UplinkResource wanted) {
    return wanted.getName();
  }

  @Override
  public Stream<UplinkResource> all(UplinkResource selection, Rows rows) {
    return rows.all(LogicalSwitch.class).stream()
        .filter(one -> one.row().containsExternalIds(Mark.UPLINK.key()))
        .map(one -> describe(one, rows));
  }

  @Override
  public Optional<UplinkResource> find(UplinkResource wanted, Rows rows) {
    return rows.marked(LogicalSwitch.class, Mark.UPLINK, wanted.getName()).stream()
        .findFirst()
        .map(one -> describe(one, rows));
  }

  @Override
  public CommandFailure absent(UplinkResource wanted, Rows rows) {
    return rows.absent(LogicalSwitch.class, Mark.UPLINK, wanted.getName());
  }

  private static UplinkResource describe(Stored<LogicalSwitch> stored, Rows rows) {
    var ids = stored.row().getExternalIdsMap();
    var name = ids.get(Mark.UPLINK.key());
    var words = Splitter.on(' ').omitEmptyStrings();
    var uplink =
        UplinkResource.newBuilder()
            .setName(name)
            .addAllNextHops(words.split(ids.getOrDefault(Uplink.GATEWAYS, "")))
            .addAllPool(words.split(ids.getOrDefault(Uplink.POOL, "")));
    rows.marked(LogicalSwitchPort.class, Mark.UPLINK, name)
        .forEach(
            port ->
                uplink
                    .setPhysical(port.row().getOptionsOrDefault("network_name", ""))
                    .setVlan(port.row().getTag()));
    members(name, rows)
        .map(Stored::row)
        .sorted(Comparator.comparingInt(HaChassis::getPriority).reversed())
        .forEach(host -> uplink.addHosts(host.getChassisName()));
    rows.unrecorded().marked(LogicalRouterPort.class, Mark.UPLINK, name).stream()
        .flatMap(
            port -> Fields.given(port.row().getStatusOrDefault("hosting-chassis", "")).stream())
        .distinct()
        .sorted()
        .forEach(uplink::addActiveHosts);
    return uplink.addAllSharedWith(Consent.sharedWith(stored.row())).build();
  }

  private static Stream<Stored<HaChassis>> members(String name, Rows rows) {
    return rows.marked(HaChassisGroup.class, Mark.UPLINK, name).stream()
        .flatMap(group -> rows.where(HaChassis.class, "groups", group.uuid()).stream());
  }

  @Override
  public List<Stored<LogicalSwitch>> mainRows(UplinkResource wanted, Rows rows) {
    return rows.marked(LogicalSwitch.class, Mark.UPLINK, wanted.getName());
  }

  @Override
  public CommandFailure taken(UplinkResource wanted) {
    return Rows.taken("uplink", wanted.getName());
  }

  @Override
  public void write(UplinkResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var old = rows.only(LogicalSwitch.class, LogicalSwitch.getDefaultInstance(), Mark.UPLINK, name);
    if (!old.exists()) {
      Mark.UPLINK.checkName(name);
    }
    var present = old.exists() ? describe(old, rows) : UplinkResource.getDefaultInstance();
    var kept = draft.rights().exact() ? UplinkResource.getDefaultInstance() : present;
    var former = Gateway.in(present.getNextHopsList());
    var gateways =
        Gateway.parse((wanted.getNextHopsCount() > 0 ? wanted : present).getNextHopsList(), former);
    if (!Gateway.extend(gateways, former)) {
      draft.keep("uplink " + name, "next_hops", former, gateways);
    }
    var pool = ranges((wanted.getPoolCount() > 0 ? wanted : present).getPoolList(), gateways);
    var row =
        old.row().toBuilder()
            .setName(name)
            .putExternalIds(Mark.UPLINK.key(), name)
            .putExternalIds(Uplink.GATEWAYS, Addresses.text(gateways))
            .putExternalIds(Uplink.POOL, Addresses.text(pool));
    Consent.write(wanted.getSharedWithList(), row::putExternalIds, row::removeExternalIds, draft);
    var uuid = draft.save(old, row);
    var network =
        Fields.given(wanted.getPhysical()).or(() -> Fields.given(kept.getPhysical())).orElse(name);
    int vlan = (wanted.hasVlan() ? wanted : kept).getVlan();
    writePort(name, uuid, network, vlan, draft);
    draft.later(Phase.CHECKS, () -> Attachment.refuseNetworks(network, vlan, rows));
    if (old.exists() && !network.equals(present.getPhysical())) {
      Attachment.networks(name, rows)
          .forEach(own -> draft.follow(NetworkResource.newBuilder().setName(own).build()));
    }
    var hosts = writeHosts(wanted, present, network, draft);
    if (!old.exists()) {
      draft.note(
          "uplink %s leads to %s through %s"
              .formatted(name, Addresses.text(gateways), String.join(", ", hosts)));
    } else if (!old.id(Uplink.POOL).equals(Addresses.text(pool))) {
      draft.later(Phase.CHECKS, () -> noteUsedAddresses(name, pool, draft));
    }
    if (old.exists() && !gateways.equals(former)) {
      followRouters(name, draft);
    }
  }

  private static void writePort(String name, String uuid, String network, int vlan, Draft draft) {
    var old = draft.rows().first(LogicalSwitchPort.getDefaultInstance(), Mark.UPLINK, name);
    var port =
        old.row().toBuilder()
            .setName(name + "-localnet")
            .setLogicalSwitch(uuid)
            .setType("localnet")
            .clearAddresses()
            .addAddresses("unknown")
            .putOptions("network_name", network)
            .putExternalIds(Mark.UPLINK.key(), name);
    if (draft.rights().exact() && !port.getEnabled()) {
      port.clearEnabled();
    }
    draft.save(old, vlan == 0 ? port.clearTag() : port.setTag(vlan));
  }

  private static List<String> writeHosts(
      UplinkResource wanted, UplinkResource present, String network, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var old = rows.first(HaChassisGroup.getDefaultInstance(), Mark.UPLINK, name);
    var group =
        draft.save(
            old, old.row().toBuilder().setName(name).putExternalIds(Mark.UPLINK.key(), name));
    var asked = wanted.getHostsList().stream().distinct().toList();
    if (present.getHostsCount() > 0 && (asked.isEmpty() || asked.equals(present.getHostsList()))) {
      return present.getHostsList();
    }
    members(name, rows).forEach(draft::delete);
    var hosts = chassis(asked, rows, draft, network);
    for (int i = 0; i < hosts.size(); i++) {
      draft.saveShared(
          new Stored<>("", HaChassis.getDefaultInstance()),
          HaChassis.newBuilder()
              .addGroups(group)
              .setChassisName(hosts.get(i))
              .setPriority(10 * (hosts.size() - i)));
    }
    return hosts;
  }

  private static List<Router> routers(String uplink, Rows rows) {
    return rows.marked(LogicalRouterPort.class, Mark.UPLINK, uplink).stream()
        .map(port -> Router.read(rows, port.id(Mark.ROUTER)))
        .toList();
  }

  private static void followRouters(String uplink, Draft draft) {
    routers(uplink, draft.rows()).stream()
        .flatMap(Router::networks)
        .forEach(network -> draft.follow(NetworkResource.newBuilder().setName(network).build()));
  }

  private static void noteUsedAddresses(String uplink, List<Range> pool, Draft draft) {
    var rows = draft.rows();
    var gateways = Uplink.read(rows, uplink).gateways();
    var used = new ArrayList<String>();
    for (var router : routers(uplink, rows)) {
      router.ports().forEach(port -> used.addAll(port.getNetworksList()));
      rows.where(Nat.class, "routers", router.uuid())
          .forEach(nat -> used.add(nat.row().getExternalIp()));
      rows.marked(LoadBalancer.class, Mark.ROUTER, router.name())
          .forEach(service -> used.addAll(service.row().getVipsMap().keySet()));
    }
    var outside =
        Addresses.in(used).stream()
            .distinct()
            .filter(one -> gateways.stream().anyMatch(next -> next.subnet().contains(one)))
            .filter(one -> pool.stream().noneMatch(range -> range.contains(one)))
            .toList();
    if (!outside.isEmpty()) {
      draft.note(
          "uplink %s still uses addresses outside its pool: %s"
              .formatted(uplink, Addresses.text(outside)));
    }
  }

  @Override
  public void checkPlace(UplinkResource wanted, UplinkResource present, Rows rows) {
    var subject = "uplink " + wanted.getName();
    Fields.checkPlace(subject, "physical network", wanted.getPhysical(), present.getPhysical());
    Networks.checkSubnets(subject, wanted.getNextHopsList(), present.getNextHopsList());
  }

  @Override
  public void delete(UplinkResource wanted, Draft draft) {
    var rows = draft.rows();
    var name = wanted.getName();
    var own = rows.named(LogicalSwitch.class, Mark.UPLINK, name);
    // By then, all routers that leave it are gone.
    draft.later(
        Phase.CHECKS,
        () -> {
          var users =
              rows.where(LogicalSwitchPort.class, "logical_switch", own.uuid()).stream()
                  .map(Stored::row)
                  .filter(port -> !port.containsExternalIds(Mark.UPLINK.key()))
                  .map(port -> port.getExternalIdsOrDefault(Mark.ROUTER.key(), port.getName()));
          Dependents.refuse(
              "routers or ports use uplink " + name,
              users,
              "remove these ports and the routers' networks first");
          Dependents.refuse(
              "networks are in VLANs of uplink " + name,
              Attachment.networks(name, rows),
              "remove them first");
          Dependents.refuse(
              "addresses of uplink " + name + " are reserved",
              Reservation.all(rows).stream()
                  .filter(set -> set.id(Mark.RESERVATION).equals(name))
                  .flatMap(set -> set.row().getAddressesList().stream()),
              "remove them first");
          draft.delete(own);
          rows.marked(HaChassisGroup.class, Mark.UPLINK, name).forEach(draft::delete);
        });
  }

  private static List<Range> ranges(List<String> pool, List<Gateway> gateways) {
    var ranges = pool.stream().map(Range::parse).toList();
    var outside = new ArrayList<>(ranges);
    for (var gateway : gateways) {
      var usable = Range.hosts(gateway.subnet());
      if (!outside.removeIf(
          range -> usable.contains(range.first()) && usable.contains(range.last()))) {
        throw CommandFailure.invalid("--pool needs a range within " + usable);
      }
    }
    if (!outside.isEmpty()) {
      throw CommandFailure.invalid("--pool " + outside.get(0) + " is outside the uplink's subnets");
    }
    return ranges;
  }

  private static List<String> chassis(List<String> hosts, Rows rows, Draft draft, String network) {
    var setting = "external_ids:" + BridgeMappings.KEY + "=" + network + ":BRIDGE";
    var all = rows.all(Chassis.class).stream().map(Stored::row).toList();
    var connected =
        all.stream()
            .filter(
                host ->
                    BridgeMappings.parse(host.getOtherConfigOrDefault(BridgeMappings.KEY, ""))
                        .bridge(network)
                        .isPresent())
            .map(Chassis::getName)
            .toList();
    if (hosts.isEmpty() && connected.isEmpty()) {
      throw CommandFailure.refused(
          "no host has the provider network %s; set %s on a host, or give the uplink its name as \"physical\""
              .formatted(network, setting));
    }
    var names = all.stream().map(Chassis::getName).toList();
    for (var host : hosts) {
      if (!names.contains(host)) {
        throw CommandFailure.refused("there is no host " + host + SimilarNames.hint(host, names));
      }
      if (!connected.contains(host)) {
        draft.note(host + " still needs " + setting);
      }
    }
    return (hosts.isEmpty() ? connected.stream().limit(CHOSEN_HOSTS) : hosts.stream().distinct())
        .toList();
  }
}
