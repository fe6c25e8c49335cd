package io.heddle.ovsdb.host;

import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.gateway.AnnouncementPeriod;
import io.heddle.model.host.Encryption;
import io.heddle.model.host.HostSoftware;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TransportZones;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Facts about a host for other programs, which ovn-controller writes to Chassis.other_config in
 * OVN's southbound database. Facts that the host does not report or a row cannot hold are left out.
 *
 * @param entries by the keys of ovn-sb(5)
 * @param faults problems of the values, worded for operators
 */
record OtherConfig(Map<String, String> entries, List<String> faults) {
  /** Keys of Open_vSwitch.external_ids that are copied unchanged. */
  private static final List<String> PASSED_ON =
      List.of(
          "ovn-bridge-mappings",
          "ovn-chassis-mac-mappings",
          "ovn-cms-options",
          TransportZones.KEY,
          EvpnHost.LOCAL_IP,
          EvpnHost.UDP_PORTS,
          AnnouncementPeriod.KEY);

  static OtherConfig of(JoinRequest request, HostState host) {
    var told = new TreeMap<String, String>();
    host.root()
        .ifPresent(
            root -> {
              told.putAll(root.externalIds());
              told.keySet().retainAll(PASSED_ON);
              if (Boolean.parseBoolean(root.externalIds().get("ovn-is-interconn"))) {
                told.put("is-interconn", "true");
              }
              if (Ipsec.hasCertificate(root)) {
                told.put(Encryption.CERTIFICATE, "true");
              }
              if (!root.interfaceTypes().isEmpty()) {
                told.put("iface-types", String.join(",", new TreeSet<>(root.interfaceTypes())));
              }
            });
    told.putAll(software(host));
    told.put("datapath-type", datapathType(request, host));
    // Declares that Port_Binding.up is set only once the flows are installed.
    told.put("port-up-notif", "true");
    var faults = new TreeMap<String, String>();
    var column = Schema.rows().kind(Chassis.class).column("other_config");
    told.forEach(
        (key, value) -> HostText.fault(column, value).ifPresent(why -> faults.put(key, why)));
    if (!AnnouncementPeriod.isValid(told.getOrDefault(AnnouncementPeriod.KEY, "0"))) {
      faults.put(AnnouncementPeriod.KEY, "is not a number of seconds");
    }
    var ids = host.root().map(HostRows.OpenVSwitch::externalIds).orElse(Map.of());
    if (JoinRequest.truth(ids.getOrDefault(DatapathCapabilities.CHECK_LENGTH, "true")).isEmpty()) {
      faults.put(DatapathCapabilities.CHECK_LENGTH, "is neither true nor false");
    }
    told.keySet().removeAll(faults.keySet());
    faults.replaceAll((key, why) -> why + "; correct it");
    return new OtherConfig(
        told,
        faults.entrySet().stream().map(f -> "its " + f.getKey() + " " + f.getValue()).toList());
  }

  private static Map<String, String> software(HostState host) {
    var told = new TreeMap<String, String>();
    host.root().ifPresent(root -> told.putAll(root.externalIds()));
    told.keySet()
        .retainAll(
            List.of(
                HostSoftware.VERSION, HostSoftware.KEPT_FLOWS, HostSoftware.CONNTRACK_SETTINGS));
    return told;
  }

  /**
   * The requested datapath type, which the bridge has or will get, or else the bridge's current
   * one.
   */
  private static String datapathType(JoinRequest request, HostState host) {
    return request
        .datapathType()
        .or(() -> request.bridge().flatMap(host::bridge).map(Bridge::datapathType))
        .filter(type -> !type.isEmpty())
        .orElse("system");
  }

  /**
   * Whether the change of a chassis is limited to columns that do not concern other hosts, so that
   * those need not be compared. With a thousand hosts, comparing one takes milliseconds and
   * comparing all takes seconds.
   */
  static boolean isAllOf(Change change) {
    return change.before().map(OtherConfig::beside).equals(change.after().map(OtherConfig::beside));
  }

  private static List<Object> beside(Row chassis) {
    var row = chassis.as(Chassis.class);
    var rest =
        row.toBuilder()
            .clearOtherConfig()
            .clearExternalIds()
            .clearDatapathCapabilities()
            .clearDatapathId()
            .clearSourceAddress()
            .build();
    return List.of(
        rest, RemoteChassis.is(row), RemoteChassis.speaksOvn(row), TransportZones.of(row));
  }
}
