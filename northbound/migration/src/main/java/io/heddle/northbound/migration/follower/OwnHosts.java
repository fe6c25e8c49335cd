package io.heddle.northbound.migration.follower;

import io.heddle.model.host.TransportZones;
import io.heddle.model.net.AddressText;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.schema.Row;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.Encap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Keeps the chassis of Heddle's hosts in OVN's southbound database, as ovn-controller would. OVN's
 * hosts need them for their tunnels, and Neutron takes {@code nb_cfg} as their heartbeat.
 */
final class OwnHosts extends WholeStep {
  private final OvnNetwork network;

  OwnHosts(OvnNetwork network) {
    super(
        Set.of(OvnNetwork.CHASSIS, OvnNetwork.ENCAP, OvnNetwork.CHASSIS_PRIVATE),
        Set.of(Chassis.class, Encap.class, ChassisPrivate.class));
    this.network = network;
  }

  @Override
  void compareAll(Round round) {
    for (var name : round.migration().getHostsMap().keySet()) {
      if (!round.isOfHeddle(name)) {
        continue;
      }
      var own = round.find(Chassis.class, "name", name);
      var registered = network.southbound().find(OvnNetwork.CHASSIS, name);
      var state = network.southbound().find(OvnNetwork.CHASSIS_PRIVATE, name);
      if (own.isEmpty()) {
        registered.ifPresent(round::delete);
        state.ifPresent(round::delete);
      } else {
        round
            .find(Encap.class, "chassis,type", own.get().uuid() + "," + OvnNetwork.GENEVE)
            .map(encap -> register(round, own.get().as(Chassis.class), encap.as(Encap.class)))
            .ifPresent(uuid -> report(round, own.get(), uuid, state));
      }
    }
  }

  /** Returns the UUID of OVN's row. */
  private UUID register(Round round, Chassis own, Encap encap) {
    var registered = network.southbound().find(OvnNetwork.CHASSIS, own.getName());
    var settings =
        new HashMap<>(registered.map(row -> row.map("other_config")).orElseGet(this::features));
    for (var key : RemoteHosts.HOST_SETTINGS) {
      if (own.containsOtherConfig(key) || settings.containsKey(key)) {
        settings.put(key, own.getOtherConfigOrDefault(key, ""));
      }
    }
    var values = new HashMap<String, Datum>();
    values.put("name", Values.text(own.getName()));
    values.put("hostname", Values.text(own.getHostname()));
    values.put("other_config", Values.pairs(settings));
    var ip = AddressText.address(encap.getIp());
    if (registered.stream()
        .flatMap(row -> network.geneve(row).stream())
        .noneMatch(row -> AddressText.address(row.text("ip")).equals(ip))) {
      var endpoint =
          Map.of(
              "type", Values.text(OvnNetwork.GENEVE),
              "ip", Values.text(encap.getIp()),
              "chassis_name", Values.text(own.getName()),
              "options", Values.pairs(Map.of("csum", encap.getOptionsOrDefault("csum", "true"))));
      values.put("encaps", Values.row(round.insert(OvnNetwork.ENCAP, endpoint)));
    }
    values.put("transport_zones", transportZones(own));
    registered.ifPresent(row -> round.update(row, values));
    return registered
        .map(DatabaseRow::uuid)
        .orElseGet(() -> round.insert(OvnNetwork.CHASSIS, values));
  }

  private static Datum transportZones(Chassis own) {
    Datum zones = Datum.Atoms.EMPTY;
    for (var zone : TransportZones.of(own).names()) {
      zones = zones.with(Atom.of(zone));
    }
    return zones;
  }

  /**
   * Returns the features that all chassis announce. ovn-northd would change its flows for all hosts
   * if a new chassis lacked one.
   */
  private Map<String, String> features() {
    var all =
        network.chassis().stream()
            .filter(chassis -> !OvnNetwork.isOfOtherZone(chassis))
            .map(chassis -> chassis.map("other_config"))
            .toList();
    var common = new TreeMap<String, String>(all.isEmpty() ? Map.of() : all.get(0));
    all.forEach(settings -> common.keySet().removeIf(key -> !"true".equals(settings.get(key))));
    common.put("port-up-notif", "true");
    return common;
  }

  private static void report(Round round, Row own, UUID chassis, Optional<DatabaseRow> state) {
    var values =
        new HashMap<>(Map.of("name", Values.text(own.name()), "chassis", Values.row(chassis)));
    round
        .find(ChassisPrivate.class, "chassis", own.uuid().toString())
        .map(row -> row.as(ChassisPrivate.class))
        .filter(
            installed ->
                installed.getNbCfg() > state.map(s -> s.number("nb_cfg").orElse(0)).orElse(0L))
        .ifPresent(
            installed -> {
              values.put("nb_cfg", Values.number(installed.getNbCfg()));
              values.put("nb_cfg_timestamp", Values.number(installed.getNbCfgTimestamp()));
            });
    state.ifPresentOrElse(
        row -> round.update(row, values), () -> round.insert(OvnNetwork.CHASSIS_PRIVATE, values));
  }
}
