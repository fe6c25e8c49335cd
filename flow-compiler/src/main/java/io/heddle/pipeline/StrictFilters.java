package io.heddle.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.topology.GlobalOptions;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.NbGlobal;
import java.util.Optional;

/**
 * Whether the cluster has {@link FormatVersion#STRICT_FILTERS}. Until then, all members pass the
 * packets that the older ones pass, so a result does not depend on the owner of a host. An upgraded
 * cluster keeps passing them until its operator sets the option.
 */
public record StrictFilters() implements Query<Boolean> {
  private static final String OPTION = "strict_filters";

  /** For handlers of packets, which have no queries. */
  public static boolean of(Snapshot snapshot) {
    var option =
        snapshot.rows(NbGlobal.class).values().stream()
            .findFirst()
            .map(row -> row.as(NbGlobal.class).getOptionsMap().get(OPTION));
    return snapshot.rows(ClusterVersion.class).values().stream()
        .anyMatch(row -> apply(row.as(ClusterVersion.class), option));
  }

  public static boolean in(Reads network) {
    return network.ask(new StrictFilters());
  }

  @Override
  public Boolean answer(Reads network) {
    return network.all(ClusterVersion.class).stream()
        .flatMap(uuid -> network.get(ClusterVersion.class, uuid).stream())
        .anyMatch(
            row -> apply(row, network.related(GlobalOptions.OPTIONS, OPTION).stream().findFirst()));
  }

  private static boolean apply(ClusterVersion cluster, Optional<String> option) {
    return cluster.getVersion() >= FormatVersion.STRICT_FILTERS
        && option
            .filter(value -> value.matches("(?i)true|false"))
            .map(Boolean::parseBoolean)
            .orElse(!cluster.getLenient());
  }
}
