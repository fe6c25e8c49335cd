package io.heddle.feature.announcement;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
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

  private final LiveQuery<UUID, Set<Announcement>> byPort =
      new LiveQuery<>(Domain.portsOf(UPLINKS), AnnouncedPorts::ofPort);
  private final SetMultimap<UUID, Announcement> byChassis = LinkedHashMultimap.create();
  private Snapshot snapshot = Snapshot.empty();

  void begin(Snapshot from) {
    follow(from, List.of());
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
      return AnnouncedVms.of(uuid, port, rows).map(Set::of);
    }
    return AnnouncedAddresses.end(port)
        .flatMap(name -> rows.rowByName(LogicalRouterPort.class, name))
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
                    .collect(Collectors.toUnmodifiableSet()));
  }

  private static boolean isDisabled(Map<String, String> options) {
    return "true".equalsIgnoreCase(options.get(DISABLED));
  }
}
