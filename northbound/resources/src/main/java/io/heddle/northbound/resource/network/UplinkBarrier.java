package io.heddle.northbound.resource.network;

import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.rule.Rule;
import io.heddle.northbound.resource.rule.Rules;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NetworkResource;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Keeps the machines of an uplink from routing packets to the subnets that leave with SNAT. The ACL
 * is in the uplink's switch, where replies and packets for floating IPs and services still have
 * their public addresses.
 */
public final class UplinkBarrier {
  /** The key of a network's external_ids that says whether it does without the barrier. */
  public static final String REACHABLE = "heddle-reachable";

  private static final String PURPOSE = "uplink-barrier";
  private static final int PRIORITY = 4000;

  private UplinkBarrier() {}

  public static boolean is(Acl acl) {
    return acl.getExternalIdsOrDefault(Implied.KEY, "").equals(PURPOSE);
  }

  /** Lets a network do without the barrier. */
  static void open(String name, Draft draft) {
    var own = draft.rows().named(LogicalSwitch.class, Mark.NETWORK, name);
    draft.saveShared(own, own.row().toBuilder().putExternalIds(REACHABLE, "true"));
  }

  public static void write(String name, Draft draft) {
    var rows = draft.rows();
    if (!Implied.areWritten(rows)) {
      return;
    }
    for (var own : rows.marked(LogicalSwitch.class, Mark.NETWORK, name)) {
      if (!own.row().containsExternalIds(REACHABLE)) {
        draft.saveShared(own, own.row().toBuilder().putExternalIds(REACHABLE, "false"));
      }
    }
    var stored = new ArrayList<>(rows.marked(Acl.class, Mark.NETWORK, name));
    stored.removeIf(acl -> !is(acl.row()));
    var old = Stored.first(stored, Acl.getDefaultInstance());
    StoredNetworks.find(name, rows)
        .filter(network -> !network.getRouter().isEmpty())
        .flatMap(network -> acl(network, rows))
        .ifPresent(
            acl -> {
              stored.remove(old);
              draft.saveShared(old, Rule.onto(old.row(), acl));
            });
    stored.forEach(draft::delete);
  }

  private static Optional<Acl.Builder> acl(NetworkResource network, Rows rows) {
    var uplink = rows.first(LogicalSwitch.getDefaultInstance(), Mark.UPLINK, network.getUplink());
    var closed =
        Gateway.in(network.getSubnetsList()).stream()
            .filter(own -> !network.getRoutedList().contains(own.isIpv6() ? "ipv6" : "ipv4"))
            .map(own -> (own.isIpv6() ? "ip6" : "ip4") + ".dst == " + own.subnet())
            .toList();
    if (!uplink.exists() || closed.isEmpty() || network.getReachable()) {
      return Optional.empty();
    }
    var link = RouterPlan.linkName(network.getUplink(), network.getRouter());
    return Optional.of(
        Acl.newBuilder()
            .setName(Rules.shortened(network.getName() + "-is-private"))
            .addSwitches(uplink.uuid())
            .setDirection("to-lport")
            .setPriority(PRIORITY)
            .setMatch("outport == \"%s\" && (%s)".formatted(link, String.join(" || ", closed)))
            .setAction("drop")
            .putExternalIds(Mark.NETWORK.key(), network.getName())
            .putExternalIds(Implied.KEY, PURPOSE));
  }
}
