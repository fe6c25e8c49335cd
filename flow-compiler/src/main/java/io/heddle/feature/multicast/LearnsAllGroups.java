package io.heddle.feature.multicast;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.model.schema.FormatVersion;
import io.heddle.v1.ClusterVersion;

/**
 * Whether the cluster has {@link FormatVersion#ALL_MEMBERSHIPS}. Until then, such groups may have
 * receivers that no row names.
 */
record LearnsAllGroups() implements Query<Boolean> {
  @Override
  public Boolean answer(Reads network) {
    return network
        .values(ClusterVersion.class)
        .anyMatch(row -> row.getVersion() >= FormatVersion.ALL_MEMBERSHIPS);
  }
}
