package io.heddle.ovsdb.host;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.v1.PortBinding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Computes the part of a host's configuration that follows its logical ports: the marks of working
 * interfaces, queues, limits of zones and the tunnels of mirrors. It keeps what each interface
 * needs, so a port that needs none of the last three causes no work for other ports.
 */
final class PortSettings {
  /** What the port of one interface needs on its host. */
  private record Needs(
      Optional<HostQueues.Wanted> queue, ZoneLimits.Wanted limits, Set<String> mirrors) {
    static final Needs NONE = new Needs(Optional.empty(), ZoneLimits.Wanted.NONE, Set.of());

    static Needs of(Row claim, Snapshot snapshot) {
      var binding = claim.as(PortBinding.class);
      return new Needs(
          HostQueues.wanted(claim, snapshot),
          ZoneLimits.wanted(binding, snapshot),
          MirrorTunnels.mirrors(binding, snapshot));
    }
  }

  /**
   * The conntrack zones of a host that get the default limit. They come in blocks, so that few new
   * ports change the host's limits, and most have their limit before their first packet.
   */
  private static final class PortZones {
    private static final int BLOCK = 32;

    private final Map<String, Integer> blockOfInterface = new HashMap<>();
    private final Multiset<Integer> blocks = TreeMultiset.create();

    /**
     * Returns whether {@link #all} has changed.
     *
     * @param zone 0 if the interface has none
     */
    boolean set(String name, int zone) {
      boolean begun = zone != 0 && blocks.add(zone / BLOCK, 1) == 0;
      var before =
          zone == 0 ? blockOfInterface.remove(name) : blockOfInterface.put(name, zone / BLOCK);
      boolean ended = before != null && blocks.remove(before, 1) == 1;
      return begun || ended;
    }

    /** Without the zone 0, which is the host's own. */
    LongStream all() {
      return blocks.elementSet().stream()
          .flatMapToLong(block -> LongStream.range((long) block * BLOCK, (block + 1L) * BLOCK))
          .filter(zone -> zone != 0);
    }
  }

  /** The comparison of all needs with the host. */
  private record Provision(HostQueues queues, ZoneLimits limits, MirrorTunnels mirrors) {}

  /** By the name of the interface; without those that need nothing. */
  private final Map<String, Needs> needs = new TreeMap<>();

  /** The edits that interfaces lack, by name. */
  private final Map<String, List<HostEdit>> marks = new TreeMap<>();

  private final PortZones zones = new PortZones();
  private final StrayInterfaces strays = new StrayInterfaces();
  private Optional<Provision> provision = Optional.empty();

  /**
   * Adds the settings of all ports to a configuration.
   *
   * @param outdated what may have changed since the last call
   */
  HostConfiguration addTo(
      HostConfiguration configuration,
      Outdated outdated,
      Row chassis,
      JoinRequest request,
      HostState host,
      Bridge bridge,
      Snapshot snapshot) {
    boolean stale = outdated.infrastructure() || outdated.limits();
    for (var name : outdated.interfaces()) {
      strays.update(name, host, bridge);
      var edits =
          host.interfaceOf(bridge, name).map(row -> WorkingPorts.edits(chassis, row, snapshot));
      marks.compute(name, (key, old) -> edits.filter(some -> !some.isEmpty()).orElse(null));
      var claim = Bindings.stored(chassis.uuid(), name, snapshot);
      stale |= setNeeds(name, claim.map(row -> Needs.of(row, snapshot)).orElse(Needs.NONE));
      stale |= zones.set(name, claim.map(row -> row.as(PortBinding.class).getCtZone()).orElse(0));
    }
    if (stale || provision.isEmpty()) {
      provision = Optional.of(provide(chassis, request, host, bridge, snapshot));
    }
    var queues = provision.get().queues();
    var limits = provision.get().limits();
    var mirrors = provision.get().mirrors();
    var interfaces = HostInterfaces.of(chassis, host, bridge, snapshot);
    return configuration
        .and(queues.edits(), List.of(), queues.faults())
        .and(limits.edits(), List.of(), limits.faults())
        .and(interfaces.edits(), interfaces.unsettled(), interfaces.faults())
        .and(mirrors.edits(), mirrors.unsettled(), List.of())
        .and(
            marks.values().stream().flatMap(List::stream).toList(),
            strays.messages(snapshot),
            List.of());
  }

  /** Returns whether the needs have changed. */
  private boolean setNeeds(String name, Needs now) {
    var before = now.equals(Needs.NONE) ? needs.remove(name) : needs.put(name, now);
    return !now.equals(before == null ? Needs.NONE : before);
  }

  private Provision provide(
      Row chassis, JoinRequest request, HostState host, Bridge bridge, Snapshot snapshot) {
    var queues = needs.values().stream().flatMap(one -> one.queue().stream()).toList();
    var limits = needs.values().stream().map(Needs::limits).toList();
    var mirrors =
        needs.values().stream().flatMap(one -> one.mirrors().stream()).collect(Collectors.toSet());
    return new Provision(
        HostQueues.of(queues, request, host, snapshot),
        ZoneLimits.of(limits, zones.all(), chassis, host, bridge, snapshot),
        MirrorTunnels.of(mirrors, host, bridge, snapshot));
  }
}
