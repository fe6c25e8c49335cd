package io.heddle.model.host;

import io.heddle.model.schema.RowSource;
import io.heddle.v1.Chassis;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The transport zones of a chassis. Two chassis have a tunnel only if they share a zone, or if both
 * have none (ovn-controller(8)).
 */
public record TransportZones(Set<String> names) {
  /** The key in the host's {@code external_ids}, and in {@code other_config} of its chassis. */
  public static final String KEY = "ovn-transport-zones";

  public static final TransportZones NONE = new TransportZones(Set.of());

  public static TransportZones of(Chassis chassis) {
    return chassis.containsOtherConfig(KEY)
        ? new TransportZones(
            Stream.of(chassis.getOtherConfigOrThrow(KEY).split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new)))
        : NONE;
  }

  public static TransportZones of(UUID chassis, RowSource rows) {
    return rows.get(Chassis.class, chassis).map(TransportZones::of).orElse(NONE);
  }

  /** Whether two chassis may have a tunnel. */
  public static boolean connect(UUID one, UUID other, RowSource rows) {
    return of(one, rows).reach(of(other, rows));
  }

  public boolean reach(TransportZones other) {
    return equals(other) || !Collections.disjoint(names, other.names);
  }
}
