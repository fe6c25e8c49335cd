package io.heddle.feature.announcement;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.pipeline.SharedNetworks;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.model.allocation.AddressClaims;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The announcements that follow from the rows, by the switch port of the VM or the one that leads
 * to the router. For one thread at a time.
 */
final class AnnouncedPorts {
  /** What changed with some commits. */
  record Difference(Set<Announcement> begun, Set<Announcement> ended) {}

  /** The option of a router or a switch port that ends its announcements. */
  private static final String DISABLED = "disable_garp_rarp";

  private static final Relation<String, UUID> UPLINKS =
      Relation.toSubjects(
          "UPLINKS_OF_SWITCHES",
          Domain.rows(LogicalSwitchPort.class, ProviderPort::is),
          (uuid, rows) ->
              rows
                  .get(LogicalSwitchPort.class, uuid)
                  .map(LogicalSwitchPort::getLogicalSwitch)
                  .stream());

  /** Enabled ports by the addresses in their rows: a {@link SwitchAddress} or a {@link Mac}. */
  private static final Relation<Record, Claim> LISTED =
      Relation.inOrder(
          new Relation<Record, Claim>("LISTED", Domain.portsOf(UPLINKS), AnnouncedPorts::listed));

  private final LiveQuery<UUID, Set<Announcement>> byPort =
      new LiveQuery<>(
          "address announcements",
          Domain.portsOf(UPLINKS),
          AnnouncedPorts::ofPort,
          Relation.all(List.of(LISTED), SharedNetworks.RELATIONS).toArray(Relation<?, ?>[]::new));
  private final SetMultimap<UUID, Announcement> byChassis = LinkedHashMultimap.create();
  private Snapshot snapshot = Snapshot.empty();

  void begin(Snapshot from, Problems problems) {
    byPort.reportTo(problems);
    follow(from, List.of());
  }

  void end() {
    byPort.endReports();
  }

  Snapshot snapshot() {
    return snapshot;
  }

  Stream<Announcement> of(UUID chassis) {
    return byChassis.get(chassis).stream();
  }

  Difference follow(Snapshot after, List<Change> changes) {
    snapshot = after;
    var begun = new HashSet<Announcement>();
    var ended = new HashSet<Announcement>();
    for (var port : byPort.update(after, changes)) {
      var before = port.before().orElse(Set.of());
      var now = port.after().orElse(Set.of());
      begun.addAll(Sets.difference(now, before));
      ended.addAll(Sets.difference(before, now));
    }
    ended.forEach(one -> byChassis.remove(one.chassis(), one));
    begun.forEach(one -> byChassis.put(one.chassis(), one));
    return new Difference(begun, ended);
  }

  private static Optional<Set<Announcement>> ofPort(UUID uuid, Reads rows) {
    var port = rows.get(LogicalSwitchPort.class, uuid).orElseThrow();
    if ((port.hasEnabled() && !port.getEnabled()) || isDisabled(port.getOptionsMap())) {
      return Optional.empty();
    } else if (port.getType().isEmpty()) {
      return AnnouncedVms.of(uuid, port, rows).filter(one -> isOwn(one, port, rows)).map(Set::of);
    }
    return AnnouncedAddresses.end(port)
        .flatMap(name -> rows.rowByName(LogicalRouterPort.class, name))
        .filter(end -> RouterClaims.link(end.uuid(), rows).map(Row::uuid).equals(Optional.of(uuid)))
        .filter(
            end ->
                !isDisabled(
                    rows.require(
                            LogicalRouter.class, end.as(LogicalRouterPort.class).getLogicalRouter())
                        .getOptionsMap()))
        .map(
            end ->
                new AnnouncedRouter(uuid, port, end, rows)
                    .all()
                    .filter(one -> isOwn(one, port, rows))
                    .collect(Collectors.toUnmodifiableSet()));
  }

  /** Whether the announced addresses come from valid rows, and no older row has them. */
  private static boolean isOwn(Announcement one, LogicalSwitchPort port, Reads rows) {
    var in = UUID.fromString(port.getLogicalSwitch());
    var mac = new Mac(in, one.mac());
    var self = one.switchPort();
    var listed = rows.first(LISTED, mac);
    var ip = one.ip().filter(address -> !address.isIpv6LinkLocal());
    var listedIp = ip.flatMap(address -> rows.first(LISTED, new SwitchAddress(in, address)));
    if (!one.ofVm() && ip.filter(own -> RouterClaims.isInvalid(in, self, own, rows)).isPresent()) {
      return false;
    }
    if (Stream.concat(Stream.of(Address.mac(one.mac())), ip.stream())
        .anyMatch(address -> SharedNetworks.rival(self, in, address, rows).isPresent())) {
      return false;
    }
    if (listed.isEmpty()
        && listedIp.isEmpty()
        && !rows.shared(AnnouncedPorts::hasSeveralRouters, in)) {
      // The only router of a switch has no rival.
      return true;
    }
    var held = ip.map(address -> RouterClaims.of(in, address, rows)).orElse(List.of());
    return ProviderAddresses.rival(self, listed, RouterClaims.of(in, one.mac(), rows), rows)
            .isEmpty()
        && ProviderAddresses.rival(self, listedIp, held, rows).isEmpty();
  }

  private static boolean hasSeveralRouters(UUID logicalSwitch, AllRows rows) {
    return SwitchPorts.ofType(logicalSwitch.toString(), "router", rows).size() > 1;
  }

  private static Collection<Pair<Record, Claim>> listed(UUID uuid, Reads rows) {
    var row = rows.row(LogicalSwitchPort.class, uuid).orElseThrow();
    var port = row.as(LogicalSwitchPort.class);
    var pairs = new HashSet<Pair<Record, Claim>>();
    if ((!port.hasEnabled() || port.getEnabled()) && AnnouncedAddresses.end(port).isEmpty()) {
      var in = UUID.fromString(port.getLogicalSwitch());
      Function<Address, Claim> claim =
          address -> new Claim(AddressClaims.since(row, address), uuid);
      for (var known : PortAddresses.known(port).toList()) {
        pairs.add(new Pair<>(new Mac(in, known.mac()), claim.apply(Address.mac(known.mac()))));
        known
            .ips()
            .forEach(ip -> pairs.add(new Pair<>(new SwitchAddress(in, ip), claim.apply(ip))));
      }
    }
    return pairs;
  }

  private static boolean isDisabled(Map<String, String> options) {
    return "true".equalsIgnoreCase(options.get(DISABLED));
  }
}
