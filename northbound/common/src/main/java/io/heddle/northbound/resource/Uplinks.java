package io.heddle.northbound.resource;

import com.google.common.base.Splitter;
import io.heddle.model.net.BridgeMappings;
import io.heddle.model.net.SimilarNames;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Chassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.UplinkResource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Provider networks. */
public final class Uplinks implements ResourceKind<UplinkResource> {
  /** Maximum number of gateway chassis if a request names none. All hosts watch each of them. */
  public static final int CHOSEN_HOSTS = 3;

  Uplinks() {}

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
    return uplink.build();
  }

  private static Stream<Stored<HaChassis>> members(String name, Rows rows) {
    return rows.marked(HaChassisGroup.class, Mark.UPLINK, name).stream()
        .flatMap(group -> rows.where(HaChassis.class, "groups", group.uuid()).stream());
  }

  @Override
  public void create(UplinkResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
    Mark.UPLINK.checkName(name);
    var gateways = Gateway.parse(wanted.getNextHopsList());
    var network = Fields.given(wanted.getPhysical()).orElse(name);
    var mark = Map.of(Mark.UPLINK.key(), name);
    var uuid =
        draft.create(
            LogicalSwitch.newBuilder()
                .setName(name)
                .putAllExternalIds(mark)
                .putExternalIds(Uplink.GATEWAYS, Addresses.text(gateways))
                .putExternalIds(
                    Uplink.POOL, Addresses.text(ranges(wanted.getPoolList(), gateways))));
    var port =
        LogicalSwitchPort.newBuilder()
            .setName(name + "-localnet")
            .setLogicalSwitch(uuid)
            .setType("localnet")
            .addAddresses("unknown")
            .putOptions("network_name", network)
            .putAllExternalIds(mark);
    if (wanted.getVlan() != 0) {
      port.setTag(wanted.getVlan());
    }
    draft.create(port);
    var group = draft.create(HaChassisGroup.newBuilder().setName(name).putAllExternalIds(mark));
    var chosen = chassis(wanted.getHostsList(), rows, draft, network);
    addHosts(group, chosen, draft);
    draft.note(
        "uplink %s leads to %s through %s"
            .formatted(name, Addresses.text(gateways), String.join(", ", chosen)));
  }

  @Override
  public void update(UplinkResource wanted, UplinkResource present, Rows rows, Draft draft) {
    var name = wanted.getName();
    var gateways =
        Gateway.parse((wanted.getNextHopsCount() > 0 ? wanted : present).getNextHopsList());
    Fields.keep(
        "uplink " + name,
        UplinkResource.newBuilder().addAllNextHops(Addresses.texts(gateways)).build(),
        present,
        "next_hops");
    if (wanted.getPoolCount() > 0) {
      var own = rows.named(LogicalSwitch.class, Mark.UPLINK, name);
      draft.update(
          own,
          own.row().toBuilder()
              .putExternalIds(Uplink.POOL, Addresses.text(ranges(wanted.getPoolList(), gateways))));
    }
    var network = Fields.given(wanted.getPhysical()).orElse(present.getPhysical());
    var port = rows.part(LogicalSwitchPort.class, Mark.UPLINK, name);
    var changed = port.row().toBuilder().putOptions("network_name", network);
    int vlan = (wanted.hasVlan() ? wanted : present).getVlan();
    draft.update(port, vlan == 0 ? changed.clearTag() : changed.setTag(vlan));
    var hosts = wanted.getHostsList().stream().distinct().toList();
    if (!hosts.isEmpty() && !hosts.equals(present.getHostsList())) {
      members(name, rows).forEach(draft::delete);
      addHosts(
          rows.part(HaChassisGroup.class, Mark.UPLINK, name).uuid(),
          chassis(hosts, rows, draft, network),
          draft);
    }
  }

  @Override
  public void delete(UplinkResource wanted, Rows rows, Draft draft) {
    var name = wanted.getName();
    var own = rows.named(LogicalSwitch.class, Mark.UPLINK, name);
    var users =
        rows.where(LogicalSwitchPort.class, "logical_switch", own.uuid()).stream()
            .map(Stored::row)
            .filter(port -> !port.containsExternalIds(Mark.UPLINK.key()))
            .map(port -> port.getExternalIdsOrDefault(Mark.ROUTER.key(), port.getName()));
    Dependents.refuse(
        "routers or ports use uplink " + name,
        users,
        "remove these ports and the routers' networks first");
    draft.delete(own);
    rows.marked(HaChassisGroup.class, Mark.UPLINK, name).forEach(draft::delete);
  }

  private static void addHosts(String group, List<String> hosts, Draft draft) {
    for (int i = 0; i < hosts.size(); i++) {
      draft.create(
          HaChassis.newBuilder()
              .addGroups(group)
              .setChassisName(hosts.get(i))
              .setPriority(10 * (hosts.size() - i)));
    }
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
          "no host has the provider network %s; set %s on a host, or give --physical"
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
