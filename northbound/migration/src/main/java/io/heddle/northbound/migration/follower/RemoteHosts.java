package io.heddle.northbound.migration.follower;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TransportZones;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Lists all hosts in the migration, and makes those that OVN serves remote chassis of Heddle. */
final class RemoteHosts extends WholeStep {
  /** The settings in {@code other_config} that both controllers take from a host. */
  static final List<String> HOST_SETTINGS =
      List.of(
          "ovn-bridge-mappings",
          "ovn-chassis-mac-mappings",
          "ovn-cms-options",
          "datapath-type",
          "iface-types");

  private final OvnNetwork network;

  RemoteHosts(OvnNetwork network) {
    super(Set.of(OvnNetwork.CHASSIS, OvnNetwork.ENCAP), Set.of(Chassis.class, Encap.class));
    this.network = network;
  }

  @Override
  void compareAll(Round round) {
    var hosts = new TreeMap<>(round.migration().getHostsMap());
    for (var chassis : network.chassis()) {
      var arrived =
          OvnNetwork.isOfOtherZone(chassis) ? Migrations.OTHER_ZONE : HostController.OVN.text();
      hosts.merge(chassis.text("name"), arrived, (was, is) -> isFollowed(was) ? is : was);
    }
    for (var row : round.snapshot().rows(Chassis.class).values()) {
      if (!row.as(Chassis.class).containsOtherConfig(RemoteChassis.KEY)) {
        hosts.putIfAbsent(row.name(), HostController.HEDDLE.text());
      }
    }
    for (var name : List.copyOf(hosts.keySet())) {
      var copy = round.find(Chassis.class, "name", name);
      var original = network.southbound().find(OvnNetwork.CHASSIS, name);
      if (HostController.named(hosts.get(name)).filter(HostController::isHeddle).isPresent()) {
        // OwnHosts removes a deleted chassis from OVN first.
        copy.ifPresent(row -> keepDialect(round, row));
        if (copy.isEmpty() && original.isEmpty()) {
          hosts.remove(name);
        }
      } else if (original.isPresent()) {
        copy(round, original.get(), copy);
      } else if (isFollowed(hosts.get(name))) {
        copy.ifPresent(row -> round.edit(Edit.delete(Chassis.class, row.uuid())));
        hosts.remove(name);
      }
    }
    round.replace(round.migration().toBuilder().clearHosts().putAllHosts(hosts).build());
  }

  /** Returns whether an entry only repeats what OVN has, so that it ends with OVN's chassis. */
  private static boolean isFollowed(String entry) {
    return entry.equals(HostController.OVN.text()) || entry.equals(Migrations.OTHER_ZONE);
  }

  /** All hosts speak OVN's dialect until the end, so a move changes no flows of other hosts. */
  private static void keepDialect(Round round, Row row) {
    var chassis = row.as(Chassis.class);
    var next = chassis.toBuilder().putExternalIds(RemoteChassis.DIALECT, RemoteChassis.OVN).build();
    if (!next.equals(chassis)) {
      round.edit(Edit.update(row.uuid(), next, "external_ids"));
    }
  }

  private void copy(Round round, DatabaseRow original, Optional<Row> copy) {
    var held = copy.map(row -> row.as(Chassis.class)).orElse(Chassis.getDefaultInstance());
    var settings = new TreeMap<>(original.map("other_config"));
    settings.keySet().retainAll(HOST_SETTINGS);
    settings.put(
        TransportZones.KEY, String.join(",", new TreeSet<>(original.texts("transport_zones"))));
    settings.values().removeIf(String::isEmpty);
    var wanted =
        held.toBuilder()
            .setName(original.text("name"))
            .setHostname(original.text("hostname"))
            .putExternalIds(RemoteChassis.DIALECT, RemoteChassis.OVN)
            .clearOtherConfig()
            .putAllOtherConfig(settings)
            .putOtherConfig(RemoteChassis.KEY, "true")
            .build();
    boolean free = round.snapshot().row(Chassis.class, original.uuid()).isEmpty();
    var uuid = copy.map(Row::uuid).orElse(free ? original.uuid() : UUID.randomUUID());
    if (!wanted.equals(held)) {
      round.edit(Edit.put(uuid, wanted));
    }
    var endpoint =
        network.geneve(original).stream().findFirst().flatMap(encap -> endpoint(uuid, encap));
    var stored = round.find(Encap.class, "chassis,type", uuid + "," + OvnNetwork.GENEVE);
    if (endpoint.isEmpty()) {
      stored.ifPresent(row -> round.edit(Edit.delete(Encap.class, row.uuid())));
    } else if (stored.isEmpty()) {
      round.edit(Edit.put(endpoint.get()));
    } else if (!stored.get().as(Encap.class).getIp().equals(endpoint.get().getIp())) {
      round.edit(Edit.put(stored.get().uuid(), endpoint.get()));
    }
  }

  private static Optional<Encap> endpoint(UUID chassis, DatabaseRow encap) {
    var checksums = !encap.entry("options", "csum").equals("false");
    return AddressText.address(encap.text("ip"))
        .map(
            ip ->
                Encap.newBuilder()
                    .setChassis(chassis.toString())
                    .setType(OvnNetwork.GENEVE)
                    .setIp(ip.toString())
                    .putOptions("csum", String.valueOf(checksums))
                    .build());
  }
}
