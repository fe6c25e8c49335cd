package io.heddle.northbound.resource.network;

import com.google.common.collect.Sets;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.nat.FloatingIps;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.northbound.resource.value.IpVersion;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import io.heddle.v1.NetworkResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The way out of a network: with SNAT, or routed. */
final class Snat {
  /**
   * The key of the switch's external_ids with the routed IP versions, which lost rows would hide.
   */
  static final String ROUTED = "heddle-routed";

  private Snat() {}

  /** Writes the SNAT rules. */
  static void write(NetworkResource wanted, Network network, RouterPlan router, Draft draft) {
    var rows = draft.rows();
    var name = network.name();
    var outside = router.outside();
    var uplink = outside.id(Mark.UPLINK);
    if (!wanted.getUplink().isEmpty() && !wanted.getUplink().equals(uplink)) {
      throw CommandFailure.refused(
          "router %s has the uplink %s; leave out the network's uplink, or give it another router"
              .formatted(router.name(), uplink));
    }
    if (!outside.exists() && !routed(wanted.getRoutedList()).isEmpty()) {
      throw CommandFailure.invalid("a routed network needs an uplink");
    }
    var before = draft.base().first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    var routed = routed(outside.exists() ? routed(wanted, before, router, draft) : List.of());
    if (draft.records(before, ROUTED)) {
      var own = rows.named(LogicalSwitch.class, Mark.NETWORK, name);
      draft.save(
          own,
          own.row().toBuilder()
              .putExternalIds(ROUTED, Addresses.text(routed).toLowerCase(Locale.ROOT)));
    }
    if (draft.rights().follows()
        && router.connector().filter(NetworkResource::getReachable).isPresent()) {
      draft.later(Phase.SNAT, () -> UplinkBarrier.open(name, draft));
    }
    var rules = translations(name, rows);
    for (var version : IpVersion.values()) {
      boolean ipv6 = version == IpVersion.IPV6;
      var old = new ArrayList<>(rules);
      old.removeIf(nat -> nat.row().getLogicalIp().contains(":") != ipv6);
      var subnet = Gateway.ofVersion(network.gateways(), ipv6).map(Gateway::subnet);
      var source = Addresses.ofVersion(Addresses.in(outside.row().getNetworksList()), ipv6);
      if (subnet.isPresent() && source.isPresent() && !routed.contains(version)) {
        var nat = Stored.first(old, Nat.getDefaultInstance());
        old.remove(nat);
        draft.save(
            nat,
            FloatingIps.rule(
                    nat, router.uuid(), "snat", source.get(), subnet.get().toString(), draft)
                .putExternalIds(Mark.NETWORK.key(), name));
      }
      old.forEach(draft::delete);
      if (subnet.isPresent() && outside.exists() && draft.changed()) {
        draft.note(
            source.isEmpty()
                ? subnet.get()
                    + " has no way out, because the uplink has no "
                    + Addresses.version(ipv6)
                : routed.contains(version)
                    ? "the outside needs a route to " + subnet.get() + " via " + source.get()
                    : subnet.get() + " reaches the outside as " + source.get());
      }
    }
  }

  private static List<String> routed(
      NetworkResource wanted, Stored<LogicalSwitch> before, RouterPlan router, Draft draft) {
    if (wanted.getRoutedCount() > 0 || draft.rights().exact() || !before.exists()) {
      return wanted.getRoutedList();
    }
    var present = StoredNetworks.find(wanted.getName(), draft.base()).orElse(wanted);
    if (present.getUplink().isEmpty()
        && router.connector().filter(one -> one.getRoutedCount() > 0).isPresent()) {
      return router.connector().get().getRoutedList();
    }
    return before.row().containsExternalIds(ROUTED)
        ? List.of(before.id(ROUTED).split(" ", -1))
        : present.getRoutedList();
  }

  private static Set<IpVersion> routed(List<String> texts) {
    return Fields.nonEmpty("routed", texts).stream()
        .map(text -> Fields.choice(IpVersion.class, "routed", text))
        .collect(Sets.toImmutableEnumSet());
  }

  /** Floating IPs have the network's mark too. */
  static List<Stored<Nat>> translations(String name, Rows rows) {
    return rows.marked(Nat.class, Mark.NETWORK, name).stream()
        .filter(nat -> nat.id(Mark.PORT).isEmpty())
        .toList();
  }
}
