package io.heddle.northbound.resource.network;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.draft.Settings;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Uplink;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * How a network is connected: to a router of Heddle, to a VLAN of an uplink, or not at all.
 *
 * @param vlan 0 for none
 * @param uplink that of the VLAN
 * @param changesMedium whether an existing network moves between tunnels and a VLAN
 */
record Attachment(boolean hasRouter, int vlan, String uplink, boolean changesMedium) {
  /** Keys of the switch's external_ids. */
  static final String VLAN = "heddle-vlan";

  static final String UPLINK = "heddle-vlan-uplink";

  private static final String PURPOSE = "vlan";
  private static final int LAST_TAG = 4094;

  static Attachment of(
      NetworkResource wanted, Stored<LogicalSwitch> old, Settings settings, Draft draft) {
    long vlan = settings.number(VLAN, wanted.hasVlan(), wanted.getVlan());
    if (vlan > LAST_TAG) {
      throw CommandFailure.invalid("vlan: " + vlan + " is not between 1 and " + LAST_TAG);
    }
    boolean hadRouter = old.id(Network.NO_ROUTER).isEmpty();
    boolean router =
        wanted.hasWithRouter()
            ? wanted.getWithRouter()
            : vlan == 0 && (hadRouter || draft.rights().exact());
    settings.set(Network.NO_ROUTER, router ? "" : "true");
    var uplink =
        vlan == 0
            ? settings.set(UPLINK, "")
            : settings.text(UPLINK, Fields.given(wanted.getUplink()));
    if (vlan != 0 && (router || uplink.isEmpty())) {
      throw CommandFailure.invalid(
          "a network in a VLAN needs an uplink, and has no router of Heddle");
    }
    if (!router) {
      refuseFieldsOfRouter(wanted, vlan != 0);
    }
    if (old.exists()) {
      var subject = "network " + wanted.getName();
      draft.keep(subject, "vlan", old.number(VLAN), (int) vlan);
      draft.keep(subject, "with_router", hadRouter, router);
      draft.keep(subject, "uplink", old.id(UPLINK), uplink);
    }
    return new Attachment(router, (int) vlan, uplink, (old.number(VLAN) == 0) != (vlan == 0));
  }

  private static void refuseFieldsOfRouter(NetworkResource wanted, boolean inVlan) {
    var given =
        new TreeMap<>(
            Map.of(
                "router", !wanted.getRouter().isEmpty(),
                "uplink", !inVlan && !wanted.getUplink().isEmpty(),
                "routed", !Fields.nonEmpty("routed", wanted.getRoutedList()).isEmpty(),
                "outside", !Fields.nonEmpty("outside", wanted.getOutsideList()).isEmpty(),
                "reachable", wanted.getReachable()));
    given.values().removeIf(present -> !present);
    if (!given.isEmpty()) {
      throw CommandFailure.invalid(
          "the network has no router of Heddle; leave out " + String.join(" and ", given.keySet()));
    }
  }

  /** Whether VMs get a default route. */
  boolean hasGateway() {
    return hasRouter || vlan != 0;
  }

  /** The localnet ports that Heddle has given a switch. */
  static List<Stored<LogicalSwitchPort>> stored(String logicalSwitch, Rows rows) {
    return Implied.among(rows.portsOfType(logicalSwitch, "localnet"), PURPOSE);
  }

  /** The names of the networks in the VLANs of an uplink. */
  static Stream<String> networks(String uplink, Rows rows) {
    return rows.withKey(LogicalSwitch.class, UPLINK).stream()
        .filter(own -> own.id(UPLINK).equals(uplink))
        .map(own -> own.id(Mark.NETWORK));
  }

  /** The name is unique, so two simultaneous changes cannot take the same VLAN. */
  private static String portName(String physical, int vlan) {
    return "vlan:" + physical + ":" + vlan;
  }

  void write(Network network, Draft draft) {
    var rows = draft.rows();
    var physical = vlan == 0 ? "" : physical(rows);
    var name = portName(physical, vlan);
    var kept = new ArrayList<Stored<LogicalSwitchPort>>();
    for (var old : stored(network.uuid(), rows)) {
      if (old.row().getName().equals(name)) {
        kept.add(old);
      } else {
        draft.delete(old);
      }
    }
    if (vlan == 0) {
      return;
    }
    // By then, all networks have left their former VLANs.
    draft.later(
        Phase.ROUTERS,
        () -> {
          var old = Stored.first(kept, LogicalSwitchPort.getDefaultInstance());
          if (!old.exists()) {
            refuseUsers(physical, rows);
          }
          var port =
              old.row().toBuilder()
                  .setName(name)
                  .setLogicalSwitch(network.uuid())
                  .setType("localnet")
                  .setTag(vlan)
                  .clearAddresses()
                  .addAddresses("unknown")
                  .putOptions("network_name", physical)
                  .putExternalIds(Implied.KEY, PURPOSE);
          draft.saveShared(
              old, draft.rights().exact() && !port.getEnabled() ? port.clearEnabled() : port);
          if (!old.exists()) {
            Consent.checkSwitches(Mark.UPLINK, () -> Stream.of(uplink), draft);
            draft.note(
                "network %s is VLAN %d of %s; each host of its VMs needs that provider network"
                    .formatted(network.name(), vlan, physical));
          }
        });
  }

  private String physical(Rows rows) {
    Uplink.read(rows, uplink);
    return rows.part(LogicalSwitchPort.class, Mark.UPLINK, uplink)
        .row()
        .getOptionsOrDefault("network_name", "");
  }

  /** Two switches in one VLAN would be one network. */
  private void refuseUsers(String physical, Rows rows) {
    var users =
        rows.snapshot()
            .values(LogicalSwitchPort.class, "type", "localnet")
            .filter(
                port ->
                    port.getTag() == vlan
                        && port.getOptionsOrDefault("network_name", "").equals(physical))
            .map(
                port ->
                    rows.snapshot()
                        .get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
                        .orElseThrow()
                        .getName());
    Dependents.refuse(
        Reason.EXISTS,
        "VLAN " + vlan + " of " + physical + " is in use",
        users,
        "choose another one");
  }

  /** Refuses an uplink in the VLAN of a network. */
  static void refuseNetworks(String physical, int vlan, Rows rows) {
    if (!rows.where(LogicalSwitchPort.class, "name", portName(physical, vlan)).isEmpty()) {
      throw CommandFailure.refused(
          Reason.EXISTS,
          "a network is in VLAN " + vlan + " of " + physical + "; choose another one");
    }
  }
}
