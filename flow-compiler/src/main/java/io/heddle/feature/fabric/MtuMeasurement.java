package io.heddle.feature.fabric;

import io.heddle.model.host.Mtu;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Encap;
import io.heddle.v1.Operation;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The MTU that follows for a chassis from the probes to some of its peers. A tunnel has the smaller
 * MTU of its ends, so the chassis gets that of its widest path, unless a path is narrower than the
 * MTU of its other end: long packets would vanish there.
 *
 * @param paths the largest packet that each peer has returned by all probed paths of its tunnel, in
 *     bytes; not empty
 * @param complete whether all probed peers have answered
 */
record MtuMeasurement(UUID chassis, Map<UUID, Integer> paths, boolean complete) {
  /** The Encap rows of a chassis if probes decide their MTU, and otherwise none. */
  static List<Row> encaps(UUID chassis, Snapshot rows) {
    return rows.streamRows(Encap.class, "chassis", chassis.toString())
        .filter(row -> Mtu.isProbed(row.as(Encap.class)))
        .toList();
  }

  /** The MTU inside the tunnels of a chassis; 0 if it has none. */
  static int carried(UUID chassis, Snapshot rows) {
    return Mtu.carried(rows, chassis, rows.derived(MtuMeasurement::headers)).orElse(0);
  }

  private static Mtu.Headers headers(Snapshot rows) {
    return TunnelPlan.of(rows).headers();
  }

  /** The bytes that tunnels add to a packet of a chassis with {@link #encaps}. */
  static int overhead(UUID chassis, Snapshot rows) {
    return Mtu.underlay(encaps(chassis, rows).get(0).as(Encap.class)) - carried(chassis, rows);
  }

  int widest() {
    return Collections.max(paths.values());
  }

  /** Whether the paths differ by enough to be worth a report. */
  boolean isUneven() {
    return widest() - Collections.min(paths.values()) >= TunnelCheckLimits.LEAST_GAIN;
  }

  /** Whether all paths were alike, and the rows have that result. */
  boolean isSettled(Snapshot rows) {
    return complete
        && !isUneven()
        && limiting(rows).isEmpty()
        && !encaps(chassis, rows).isEmpty()
        && edits(rows).isEmpty();
  }

  /** The peer with the narrowest of the paths that carry less than the peer's MTU. */
  Optional<UUID> limiting(Snapshot rows) {
    return limitingPeers(rows).stream().min(Comparator.comparing(paths::get));
  }

  /** All peers whose tunnels carry less than their MTU, ordered by UUID. */
  List<UUID> limitingPeers(Snapshot rows) {
    return paths.keySet().stream()
        .filter(peer -> paths.get(peer) < carried(peer, rows))
        .sorted()
        .toList();
  }

  /** Whether the narrow link is probably the chassis' own, because most of its tunnels have it. */
  boolean isOwnFault(Snapshot rows) {
    return widest() < carried(chassis, rows) || 2 * limitingPeers(rows).size() > paths.size();
  }

  /** Whether the chassis would get a smaller MTU than it has. */
  boolean lowers(Snapshot rows) {
    return fits(rows) < carried(chassis, rows);
  }

  private int fits(Snapshot rows) {
    // A silent peer may be the one with the widest path.
    int proven = complete ? widest() : Math.max(widest(), carried(chassis, rows));
    return Math.min(proven, limiting(rows).map(paths::get).orElse(proven));
  }

  /** The edits that store the result. They depend on the present MTUs of the peers. */
  List<Operation> edits(Snapshot rows) {
    var encaps = encaps(chassis, rows);
    if (encaps.isEmpty()) {
      return List.of();
    }
    int underlay = fits(rows) + overhead(chassis, rows);
    return encaps.stream().flatMap(row -> edit(row, underlay).stream()).toList();
  }

  private static Optional<Operation> edit(Row row, int underlay) {
    var encap = row.as(Encap.class).toBuilder().removeOptions(Mtu.PROBED);
    if (underlay >= Mtu.USUAL_UNDERLAY + TunnelCheckLimits.LEAST_GAIN) {
      encap.putOptions(Mtu.PROBED, String.valueOf(underlay));
    }
    return Optional.of(encap.build())
        .filter(next -> !next.equals(row.value()))
        .map(next -> Edit.update(row.uuid(), next, "options"));
  }
}
