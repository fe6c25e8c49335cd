package io.heddle.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.schema.FormatVersion;
import io.heddle.v1.ClusterVersion;

/**
 * Whether the cluster has {@link FormatVersion#STRICT_FILTERS}. Until then, all members pass the
 * packets that the older ones pass, so a result does not depend on the owner of a host.
 */
public record StrictFilters() implements Query<Boolean> {
  public static boolean in(Reads network) {
    return network.ask(new StrictFilters());
  }

  @Override
  public Boolean answer(Reads network) {
    return network.all(ClusterVersion.class).stream()
        .flatMap(uuid -> network.get(ClusterVersion.class, uuid).stream())
        .anyMatch(row -> row.getVersion() >= FormatVersion.STRICT_FILTERS);
  }
}
